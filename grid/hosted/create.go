package hosted

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"time"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// CreateRequest creates a hosted match, with the caller's session as its host. Join the match by
// its id within 15 seconds.
//
//codec:generate request read=readCreate required=1
type CreateRequest struct {
	Limit    int    `codec:"size" sdk:"required"` // 1 to 256 players, including the host
	Code     string // case, spaces and hyphens do not count; empty for an unused one
	Label    string // text or JSON that listings show and search
	Public   bool   // the match is listed
	Handover bool   // a guest replaces a lost host; otherwise the match ends with its host
	// how many milliseconds to wait for an absent host; 0 means ten seconds
	WaitMs int     `codec:"size"`
	Nonce  grid.ID `codec:"nil"` // random; a retry with the same nonce gets the same match
	// until it has had a guest, the match waits ten minutes for a lost host, also without a session
	AwaitsGuest bool `codec:"omitempty" sdk:"late"`
}

func (r *CreateRequest) validate() error {
	err := cmp.Or(checkLimit(r.Limit), checkLabel(r.Label))
	if err != nil {
		return err
	}
	if int64(r.WaitMs) > WaitMax.Milliseconds() {
		return fault.OverLimit("a wait of %d ms: use up to %d", r.WaitMs, WaitMax.Milliseconds())
	}
	return nil
}

func checkLimit(limit int) error {
	if limit < 1 || limit > PlayersMax {
		return fault.InvalidOrOver(limit > 0, "a limit of %d players: use 1 to %d",
			limit, PlayersMax)
	}
	return nil
}

func checkLabel(label string) error {
	switch {
	case len(label) > LabelBytesMax:
		return fault.OverLimit("a label of %d bytes: use up to %d", len(label), LabelBytesMax)
	case !utf8.ValidString(label):
		return fault.New(fault.InvalidArgument, "the label is not UTF-8")
	}
	return nil
}

// startCommand stores a new match.
//
//codec:generate command
type startCommand struct {
	id       grid.ID
	settings settings
	user     grid.ID
	session  grid.SessionID
}

func (g *gateway) create(ctx context.Context, c *grid.Caller, r *CreateRequest) (Listing, error) {
	_, err := lobby.NormalCode(r.Code)
	err = cmp.Or(c.CheckSession(), err)
	if err != nil {
		return Listing{}, err
	}
	// Success and failure both tell the caller whether the code was in use, so each attempt counts.
	err = lobby.ChargeGuess(&g.Services, c)
	if err != nil {
		return Listing{}, err
	}
	err = session.MayEnterHosted(ctx, g.Calls, c.User)
	if err != nil {
		return Listing{}, err
	}
	code, err := g.storedCode(ctx, r.Code)
	if err != nil {
		return Listing{}, err
	}
	nonce := r.Nonce
	if nonce == (grid.ID{}) {
		g.Calls.Random(nonce[:])
	}
	wait := cmp.Or(time.Duration(r.WaitMs)*time.Millisecond, defaultWait)
	cmd := startCommand{user: c.User, session: c.Session, settings: settings{
		code: code, label: r.Label, limit: r.Limit, wait: wait.Microseconds(),
		handover: r.Handover}}
	cmd.settings.setPublic(r.Public, c.Shadowed)
	if !g.AtLevel(updateLevel) {
		cmd.settings.isShadowed = false // older nodes do not know the field
	}
	cmd.settings.awaitsGuest = r.AwaitsGuest && g.AtLevel(guestWaitLevel)
	if code == "" {
		return g.startWithNewCode(ctx, cmd, nonce)
	}
	return g.startWithCode(ctx, cmd, nonce)
}

// startWithCode waits for the code if the players of its match are just leaving.
func (g *gateway) startWithCode(
	ctx context.Context, cmd startCommand, nonce grid.ID,
) (created Listing, err error) {
	cmd.id = idFor(cmd.settings.code, cmd.user, nonce)
	start := func() error {
		created, err = g.start(ctx, cmd)
		return err
	}
	mayFreeCode := func() (bool, error) {
		v, err := inspectCode(ctx, g.Calls, cmd.settings.code)
		if errors.Is(err, lobby.ErrUnknownCode) {
			return true, nil
		}
		if err != nil {
			return false, err
		}
		return isAnyLeaving(ctx, g.Calls, match.Key(v.listing.ID), v.seats)
	}
	err = retryDuringLeaves(ctx, &g.Services, start, lobby.ErrCodeTaken, mayFreeCode)
	return created, err
}

// startWithNewCode tries codes until one is unused. A retry tries the same ones.
func (g *gateway) startWithNewCode(
	ctx context.Context, cmd startCommand, nonce grid.ID,
) (created Listing, err error) {
	for try := range byte(lobby.CodeTries) {
		seed := sha256.Sum256(slices.Concat([]byte{try}, cmd.user[:], nonce[:]))
		cmd.settings.code = lobby.NewCode(func(b []byte) { copy(b, seed[:]) })
		cmd.id = idFor(cmd.settings.code, cmd.user, nonce)
		created, err = g.start(ctx, cmd)
		if !errors.Is(err, lobby.ErrCodeTaken) {
			break
		}
	}
	return created, err
}

func (g *gateway) start(ctx context.Context, cmd startCommand) (Listing, error) {
	body := cmd.Codec().Append(nil, cmd)
	return call.Reply[Listing](g.Calls.Repeat(ctx, slotOf(cmd.settings.code), kindStart, body))
}

func slotOf(code string) grid.Slot { return grid.SlotOf(code) }

// idFor derives an id whose stream is in the slot of the code. Finding one takes 4,096 hashes of 17
// bytes on average.
func idFor(code string, user, nonce grid.ID) grid.ID {
	seed := sha256.Sum256(slices.Concat(user[:], nonce[:], []byte(code)))
	key := match.Key(match.NewID(match.Hosted, grid.ID(seed[:len(grid.ID{})])))
	counter := key[len(key)-4:]
	for want := slotOf(code); grid.SlotOf(key) != want; {
		binary.BigEndian.PutUint32(counter, binary.BigEndian.Uint32(counter)+1)
	}
	return grid.ID(key[1:])
}

var errMatches = fault.New(fault.ResourceExhausted,
	"this code's slot has %d hosted matches: choose another code", MatchesPerSlotMax)

func (s *Matches) start(t *grid.Turn, r startCommand) (Listing, error) {
	if t.FeatureLevel < guestWaitLevel {
		r.settings.awaitsGuest = false // as on a replica that does not know the field
	}
	other, isTaken := s.byCode.Get(r.settings.code)
	isInUse := isTaken && !other.isAbandonedBy(r.user, r.session)
	switch {
	case isTaken && other.id == r.id:
		return s.restart(t, other, &r), nil
	case isInUse && other.isAwaiting(r.user):
		return s.startAgain(t, other, &r), nil
	case isInUse:
		return Listing{}, lobby.ErrCodeTaken
	case s.get(match.Key(r.id)) != nil: // another code has led to the same id
		return Listing{}, lobby.ErrCodeTaken
	case isTaken:
		s.end(t, other, session.Superseded)
	case s.byKey.Len() >= MatchesPerSlotMax:
		return Listing{}, errMatches
	}
	m := &record{id: r.id, settings: r.settings, host: r.session, term: 1,
		seats: []seat{r.creatorSeat(t)}}
	if t.FeatureLevel >= updateLevel {
		m.revision = 1
	} else {
		m.settings.isShadowed = false // as on a replica that does not know the field
	}
	s.update(t, m)
	return m.listing(), nil
}

func (r *startCommand) creatorSeat(t *grid.Turn) seat {
	s := newReservation(t, r.user, r.session)
	s.isApproved = true
	return s
}

// restart answers a repeated start. If the creator has lost its session before it could enter, the
// new session takes the reservation.
func (s *Matches) restart(t *grid.Turn, m *record, r *startCommand) Listing {
	host := m.seatOf(m.host)
	// A user's session ids rise, so a delayed request of the lost session changes nothing.
	isNewSession := host != nil && host.user == r.user && r.session > host.session
	if !isNewSession || host.isOnStream() || m.seatOf(r.session) != nil {
		return m.listing()
	}
	m = m.clone()
	*m.seatOf(m.host) = r.creatorSeat(t)
	m.host = r.session
	m.term++
	s.update(t, m)
	return m.listing()
}

// isAbandonedBy reports whether only a user's absent sessions, or the given session's own
// reservation, keep a match alive. A game that has crashed can then use its code again at once.
func (m *record) isAbandonedBy(user grid.ID, id grid.SessionID) bool {
	isLeftOver := func(s seat) bool {
		isOwnAbsence := s.user == user && s.isAbsent()
		isOwnReservation := s.session == id && s.state == reserved
		return isOwnAbsence || isOwnReservation
	}
	return m.countSeats(isLeftOver) == len(m.seats)
}
