package turn

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
)

var (
	// ErrNone means that the match does not exist, or that the player is not in it.
	ErrNone = fault.Define(fault.NotFound, "turn.not_found",
		"there is no such match, or the player is not in it")
	errRace = &fault.Error{Code: fault.Aborted, Retry: 1, Reason: "turn.race",
		Message: "the match has gone on meanwhile: ask again"}
	errLate = fault.New(fault.FailedPrecondition, "the deadline of the turn has passed")
)

// Apply executes a command. On error it returns a *fault.Error and leaves the state unchanged.
func (s *Matches) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	in, err := pack.NewCursor(body), error(nil)
	switch kind {
	case kindStep:
		var deadline int64
		if deadline, err = s.step(t, &in); err == nil {
			return pack.AppendInt(pack.AppendArray(out, 1), deadline), nil
		}
	case kindNotified:
		err = s.markNotified(t, &in)
	case kindDismiss:
		err = s.dismiss(t, &in)
	case kindDeleted:
		err = s.deleted(t, &in)
	case kindSeat:
		err = s.applySeat(&in)
	default:
		err = grid.NoCommand(unknownCommandPrefix, kind)
	}
	if err != nil {
		return out, fault.Of(err)
	}
	return pack.AppendArray(out, 0), nil
}

// step creates a match or advances it by one turn, and returns the new deadline.
func (s *Matches) step(t *grid.Turn, in *pack.Cursor) (deadline int64, _ error) {
	x, err := readStep(in)
	if err != nil {
		return 0, err
	}
	m := s.find(x.match)
	switch {
	case x.cause == Begun && m == nil && s.matches >= SlotMatchesMax:
		return 0, fault.New(fault.ResourceExhausted, "this slot has %d matches", SlotMatchesMax)
	case x.cause == Begun && m == nil:
		if m, err = newMatch(x.match, x.game, x.players); err != nil {
			return 0, err
		}
		m.Created = t.Stamp
	case x.cause == Begun || m == nil || m.Turn != x.turn || m.ended():
		return 0, errRace
	case x.cause == Moved && m.Deadline <= t.Stamp:
		return 0, errLate
	}
	if m, err = m.after(&x); err != nil {
		return 0, err
	}
	m.Deadline = t.Stamp + cmp.Or(x.Time, TimeDefault).Microseconds()
	if m.ended() {
		m.Deadline = t.Stamp + Kept.Microseconds()
		job.Add(t, job.Job{Handler: JobEnded, Subject: m.ID.String(), At: t.Stamp / 1e6})
	}
	for _, p := range m.Players {
		if x.cause == Begun || x.cause == Left && p.User == x.user {
			m.seat(t, p.User, !p.Left)
		}
	}
	s.store(t, m)
	m.addEvents(t.Events(), &x)
	if t.Effects != nil && t.Members != nil {
		m.push(t, t.Members.Nodes(match.Key(m.ID), nil))
	}
	return m.Deadline, nil
}

// addEvents reports the creation, move, timeout or resignation in x to the event stream. It also
// reports the end of the match.
func (m *Match) addEvents(to *event.Batch, x *step) {
	id := event.ID(m.ID)
	switch x.cause {
	case Begun:
		to.Add(turnCreated, id, event.Text(m.Game))
	case Moved:
		to.Add(turnPlayed, id, event.Int(x.turn), event.ID(x.user))
	case TimedOut:
		to.Add(turnMissed, id, event.Int(x.turn))
	case Left:
		to.Add(turnLeft, id, event.Int(x.turn), event.ID(x.user))
	}
	if m.ended() {
		to.Add(turnEnded, id, event.Text(m.Game))
	}
}

// newMatch validates its arguments and returns a match at turn 0.
func newMatch(id grid.ID, game string, players []grid.ID) (*Match, error) {
	switch {
	case match.SortOf(id) != match.TurnBased:
		return nil, fault.New(fault.InvalidArgument, "%v is no id of a turn-based match", id)
	case game == "" || len(game) > GameBytesMax:
		return nil, fault.New(fault.InvalidArgument,
			"the name of a game has 1 to %d bytes", GameBytesMax)
	case len(players) == 0:
		return nil, fault.New(fault.InvalidArgument, "a match has 1 to %d players", PlayersMax)
	}
	m := &Match{ID: id, Game: game}
	for i, user := range players {
		if user == (grid.ID{}) || slices.Contains(players[:i], user) {
			return nil, fault.New(fault.InvalidArgument, "%v is nobody, or is named twice", user)
		}
		m.Players = append(m.Players, Player{User: user})
	}
	return m, nil
}

// after returns a copy of the match, advanced by one turn with the outcome in x. The caller sets
// the new deadline.
func (m *Match) after(x *step) (*Match, error) {
	m = m.clone()
	switch p := m.player(x.user); {
	case x.cause != Moved && x.cause != Left:
	case p == nil:
		return nil, ErrNone
	case x.cause == Moved:
		p.moveTurn, p.moveHash = x.moveTurn, x.moveHash
	default:
		*p = Player{User: p.User, Left: true}
	}
	if err := x.check(m); err != nil {
		return nil, err
	}
	m.Turn, m.State, m.late, m.retry, m.tries = m.Turn+1, x.State, false, 0, 0
	for i := range m.Players {
		p := &m.Players[i]
		if !slices.Contains(x.Next, p.User) {
			p.since = 0
		} else if p.since == 0 || p.User == x.user || x.cause == TimedOut {
			p.since = m.Turn
		}
		// The match is over, so the rules need not be informed of the deleted account.
		if p.deleted && len(x.Next) == 0 {
			*p = Player{User: p.User, Left: true}
		}
		if p.present() {
			p.view = x.Views[i]
		}
	}
	return m, nil
}

// markNotified records that a turn's notifications were sent.
func (s *Matches) markNotified(t *grid.Turn, in *pack.Cursor) error {
	more := in.Fields(2)
	id, err := grid.ReadID(in)
	turn := in.Uint()
	if err = cmp.Or(err, in.End(more)); err != nil {
		return err
	}
	if m := s.find(id); m != nil && m.notified < turn && turn <= m.Turn {
		m = m.clone()
		m.notified = turn
		s.store(t, m)
	}
	return nil
}

// dismiss removes an ended match from a player's match list.
func (s *Matches) dismiss(t *grid.Turn, in *pack.Cursor) error {
	id, user, err := readPlayerBody(in)
	if m := s.find(id); err == nil && m != nil && m.ended() && m.player(user) != nil {
		m = m.clone()
		*m.player(user) = Player{User: user, dismissed: true}
		m.seat(t, user, false)
		s.store(t, m)
	}
	return err
}

// deleted records that a player's account was deleted. If the match is still running, a job later
// reports the deletion to the game's Rules.
func (s *Matches) deleted(t *grid.Turn, in *pack.Cursor) error {
	id, user, err := readPlayerBody(in)
	m := s.find(id)
	if err != nil || m == nil || m.player(user) == nil {
		return err
	}
	m = m.clone()
	if p := m.player(user); m.ended() {
		*p = Player{User: user, dismissed: true}
		m.seat(t, user, false)
	} else {
		p.deleted, p.view, m.retry = true, "", t.Stamp
	}
	s.store(t, m)
	return nil
}

// Query answers a query for a match, a player's view or a user's match list. It changes no state.
func (s *Matches) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	if kind == kindSeats {
		return s.querySeats(&in, out)
	}
	if kind != KindGet && kind != kindRead {
		return out, fault.New(fault.Unimplemented, "unknown turn query %#04x", uint16(kind))
	}
	id, user, err := readPlayerBody(&in)
	switch m := s.find(id); {
	case err != nil:
		return out, fault.Of(err)
	case m != nil && kind == kindRead:
		return m.append(out), nil
	case m == nil || m.player(user) == nil:
		return out, ErrNone
	default:
		return appendView(out, m.viewOf(m.player(user))), nil
	}
}

// step is the command that commits a turn. Encoding: [match, turn, cause, user or nil, move turn,
// move hash, game, [player, …]], followed by the fields of Outcome.
//
//codec:generate append=.append decode=readStep
type step struct {
	match grid.ID
	turn  uint64  // the match's turn number when this outcome was computed
	cause Cause   `codec:"cause"`
	user  grid.ID `codec:"user,nil"`
	// moveTurn and moveHash are the move's turn number and a hash of its data. They detect a
	// retried move.
	moveTurn, moveHash uint64
	// game and players are set only when creating a match.
	game    string
	players []grid.ID `codec:"ids=PlayersMax"`
	Outcome `codec:"inline"`
}

func readCause(in *pack.Cursor) (Cause, error) {
	cause := in.Uint()
	if cause > uint64(Left) {
		return 0, fault.New(fault.InvalidArgument, "a turn has no cause %d", cause)
	}
	return Cause(cause), nil
}

// playerBody encodes a message body that identifies a player in a match: [match, user or nil].
func playerBody(id, user grid.ID) []byte {
	return (&Request{id, user}).Append(pack.AppendArray(nil, 2))
}

func readPlayerBody(in *pack.Cursor) (id, user grid.ID, _ error) {
	more := in.Fields(2)
	r, err := readRequest(in, 2)
	return r.Match, r.User, cmp.Or(err, in.End(more))
}
