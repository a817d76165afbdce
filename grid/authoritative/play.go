package authoritative

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/push"
	"github.com/thronggrid/throng/grid/core/rate"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
)

// PlayRequest finds an open match or creates one, and reserves seats in it for 15 seconds. Players
// who have a seat get that match again. Join it next.
//
//codec:generate request read=readPlay required=1
type PlayRequest struct {
	Module string `sdk:"required"` // name of the handler
	// players who give the same code meet; case, width, spaces and hyphens do not count
	Code   string  `input:"nonempty"`
	Params string  `sdk:"json"`  // a JSON object for the handler, if the match is created
	Party  grid.ID `codec:"nil"` // seats all members of the caller's party together
	// for backends: the players to seat together
	Users []grid.ID `codec:"max=PlayersMax,of=users"`
	// for backends: a match not to choose, even if the players have seats there
	Except grid.ID `codec:"nil"`
	// fails unless a match has the code, instead of creating one
	Existing bool `codec:"omitempty" sdk:"late"`
	// creates a match with an unused code, which the reply has
	NewCode bool `codec:"omitempty" sdk:"late"`
}

func (r *PlayRequest) validate() error {
	isObject := strings.HasPrefix(strings.TrimSpace(r.Params), "{") && json.Valid([]byte(r.Params))
	if r.Params != "" && !isObject {
		return fault.New(fault.InvalidArgument, "the params must be a JSON object")
	}
	wantsGivenCode := r.Code != "" || r.Existing
	if r.NewCode && wantsGivenCode {
		return fault.New(fault.InvalidArgument, "ask for either a new code or a given one")
	}
	return checkSize("a module's name", len(r.Module), ModuleBytesMax)
}

// PlayReply holds the id of the match in which the players have seats.
//
//codec:generate append=appendPlayReply decode=decodePlayReply
type PlayReply struct {
	ID   grid.ID
	Code string `codec:"omitempty"` // the match's code, in upper case, without spaces or hyphens
}

// SeatedEvent is pushed to a party whose members have seats in a match.
//
//codec:generate append=.append decode=DecodeSeatedEvent
type SeatedEvent struct {
	Key    string `is:"stream"`
	Match  grid.ID
	Module string
	Code   string
	Params string
}

// A player may create this many matches at once, and then one at each interval.
const (
	createBurstMax = 20
	createInterval = 3 * time.Second
)

const (
	// refusalsMax is how many matches may refuse the players before they get a new one. It is high,
	// because running games that are not locked come before the match in which somebody waits.
	refusalsMax = 32
	// failedStartsMax is how many new matches may end before they have seated the players. One may
	// have been lost with its node, but a handler that fails at once would do so each time.
	failedStartsMax = 3
)

// creation determines whether a seeker creates a match.
type creation uint8

const (
	createIfNeeded creation = iota
	createNever
	createAlways // or fail with lobby.ErrCodeTaken
)

// seeker is a PlayRequest in progress.
type seeker struct {
	gateway
	request      lobby.Request
	create       CreateRequest
	creator      rate.Key // the player who is charged for a new match
	creates      creation
	cannotCreate error   // why the params do not suffice for a new match
	newMatch     grid.ID // the latest one that it has offered to the lobby
	failedStarts int
	isOffered    bool // the active version has the handler, and lets the caller play it

	applicant *Applicant // the join attempt that will follow, if it is known
	asksFirst bool       // a match must accept the applicant before it gives out seats
	move      *move      // set if the applicant is a lone player in another match
}

func (g gateway) play(ctx context.Context, c *grid.Caller, r *PlayRequest) (PlayReply, error) {
	s, err := g.newSeeker(ctx, c, r)
	if err != nil {
		return PlayReply{}, err
	}
	var id grid.ID
	switch {
	case !s.isOffered:
		id, err = s.findOwnSeats(ctx, r)
	case r.NewCode:
		id, err = s.createWithNewCode(ctx)
	case r.Code != "":
		err = lobby.Guess(&g.Services, c, func() (err error) {
			s.request.Lobby, err = g.keyOfCode(ctx, r.Module, r.Code)
			if err == nil {
				id, err = s.find(ctx)
			}
			return err
		})
	default:
		id, err = s.find(ctx)
	}
	if err != nil {
		return PlayReply{}, err
	}
	code := lobby.Code(s.request.Lobby)
	if r.Party != (grid.ID{}) && g.Gateways != nil {
		key := party.Key(r.Party)
		e := SeatedEvent{Key: key, Match: id, Module: r.Module, Code: cmp.Or(r.Code, code),
			Params: r.Params}
		push.Sender{Gateways: g.Gateways}.Stream([]byte(key), KindSeated, e.append(nil))
	}
	return PlayReply{id, code}, nil
}

// Offer implements grid.Matches.
func (h *Host) Offer(module string) grid.Offer {
	if h.Rules == nil {
		return grid.Offer{}
	}
	rules, found := h.Rules(module)
	if !found {
		return grid.Offer{}
	}
	return grid.Offer{Seats: rules.size(), ToPlayers: rules.Offered, By: rules.MatchBy}
}

// newSeeker checks a request.
func (g gateway) newSeeker(ctx context.Context, c *grid.Caller, r *PlayRequest) (*seeker, error) {
	if g.Matches == nil {
		return nil, errNoHosts
	}
	_, err := lobby.NormalCode(r.Code)
	err = cmp.Or(lobby.CheckModule(r.Module), err, c.Limits.CheckData(len(r.Params)))
	if err != nil {
		return nil, err
	}
	offer := g.Matches.Offer(r.Module)
	seats := offer.Seats
	isAllowed := offer.ToPlayers || c.Server
	isOffered := seats > 0 && isAllowed
	users, err := g.usersOf(ctx, c, r)
	if err != nil {
		return nil, err
	}
	if isOffered && len(users) > seats {
		return nil, fault.New(fault.InvalidArgument, "%d players do not fit into a match for %d",
			len(users), seats)
	}
	creator := c.User
	if c.Server {
		creator = users[0]
	}
	s := &seeker{gateway: g, creator: rate.Key(creator), isOffered: isOffered,
		request: lobby.Request{Users: users, Skip: []grid.ID{r.Except},
			Size: seats, Node: g.Matches.PlayersNode(ctx)},
		create: CreateRequest{Module: r.Module, Params: cmp.Or(r.Params, "{}")}}
	if !isOffered {
		return s, nil
	}
	s.chooseApplicant(ctx, c, r)
	s.chooseLobby(r, offer.By)
	return s, s.chooseCreation(r)
}

// chooseLobby selects a public lobby by the request's params. A code selects a match by itself, so
// the params are then needed only to create one. A player who has a seat from before a deploy may
// not know the options that select matches now, and needs none of them either.
func (s *seeker) chooseLobby(r *PlayRequest, by []string) {
	if s.move != nil {
		s.request.Lobby = s.move.lobby
		return
	}
	options, err := selection(s.create.Params, by)
	s.cannotCreate = err
	if r.Code == "" && !r.NewCode {
		s.request.Lobby = lobby.PublicKey(r.Module, options)
	}
}

// selection returns the params by which a handler's matches differ, and an error for the first one
// that is missing or invalid. The value of such a param is empty.
func selection(params string, by []string) (options map[string]string, first error) {
	if len(by) == 0 {
		return nil, nil
	}
	var all map[string]any
	if err := json.Unmarshal([]byte(params), &all); err != nil {
		first = fault.New(fault.InvalidArgument, "decode the options: %v", err)
	}
	options = make(map[string]string, len(by))
	for _, name := range by {
		value, err := selectingValue(name, all[name])
		options[name] = value
		first = cmp.Or(first, err)
	}
	return options, first
}

func selectingValue(name string, given any) (string, error) {
	var value string
	switch given.(type) {
	case string, float64, bool: // server code may give a number where a client gives its text
		value = fmt.Sprint(given)
	}
	if value == "" {
		return "", fault.New(fault.InvalidArgument,
			"the option %q selects the match, so give it as a string that is not empty", name)
	}
	what := fmt.Sprintf("the option %q", name)
	if err := checkSize(what, len(value), MatchByValueBytesMax); err != nil {
		return "", err
	}
	return value, nil
}

// keyOfCode returns the key of the lobby that has a code, or will have it.
func (g gateway) keyOfCode(ctx context.Context, module, code string) (string, error) {
	stored, err := lobby.StoredCode(&g.Services, code, func(form string) error {
		_, err := lobby.Find(ctx, g.Calls, lobby.CodeKey(module, form))
		return err
	})
	return lobby.CodeKey(module, stored), err
}

// chooseApplicant finds out who will join a public match; see admit.go.
func (s *seeker) chooseApplicant(ctx context.Context, c *grid.Caller, r *PlayRequest) {
	if m, is := ctx.Value(moveKey{}).(*move); is {
		s.move = m
		s.applicant = &m.who
		s.asksFirst = true
		s.request.Skip = append(s.request.Skip, m.refusers...)
		return
	}
	isPlayerSession := !c.Server && c.Session != 0
	isPublic := r.Code == "" && !r.NewCode
	if !isPlayerSession || !isPublic {
		return
	}
	s.applicant = &Applicant{Player: playerOf(c), party: r.Party}
	if c.Peer != nil {
		s.applicant.Peer = *c.Peer
	}
	s.asksFirst = len(s.request.Users) > 1
}

func (s *seeker) chooseCreation(r *PlayRequest) error {
	switch {
	case s.move != nil:
		s.creates = createNever
	case r.Existing && r.Code == "":
		return lobby.ErrUnknownCode
	case r.Existing:
		s.creates = createNever
	case r.NewCode:
		s.creates = createAlways
	}
	return nil
}

// usersOf returns the users who need seats, in order.
func (g gateway) usersOf(ctx context.Context, c *grid.Caller, r *PlayRequest) ([]grid.ID, error) {
	users := slices.Clone(r.Users)
	if !c.Server {
		if len(users) > 0 || r.Except != (grid.ID{}) {
			return nil, fault.New(fault.PermissionDenied, "only backends may set users and except")
		}
		users = append(users, c.User)
	}
	if r.Party != (grid.ID{}) {
		p, err := call.Do(ctx, g.Calls, *c, party.Get, &party.Request{Party: r.Party})
		if err != nil {
			return nil, err
		}
		for _, m := range p.Members {
			users = append(users, m.User)
		}
	}
	if len(users) == 0 || slices.Contains(users, grid.ID{}) {
		return nil, fault.New(fault.InvalidArgument, "name the users or the party to seat")
	}
	slices.SortFunc(users, func(a, b grid.ID) int { return bytes.Compare(a[:], b[:]) })
	return slices.Compact(users), nil
}

// createWithNewCode tries random codes until one is unused.
func (s *seeker) createWithNewCode(ctx context.Context) (id grid.ID, err error) {
	if request := grid.StepRequest(ctx); request.Seq != 0 {
		return s.createWithCodeOnce(ctx, request)
	}
	for range lobby.CodeTries {
		s.request.Lobby = lobby.CodeKey(s.create.Module, lobby.NewCode(s.Calls.Random))
		id, err = s.find(ctx)
		if !errors.Is(err, lobby.ErrCodeTaken) {
			break
		}
	}
	return id, err
}

// find asks the lobby for a match until one confirms the seats.
func (s *seeker) find(ctx context.Context) (grid.ID, error) {
	for refusals := 0; ; refusals++ {
		s.request.Fresh = refusals >= refusalsMax
		a, err := s.assign(ctx)
		if err != nil {
			return grid.ID{}, err
		}
		err = s.confirm(ctx, a)
		if err == nil {
			return a.Match, nil
		}
		mayHaveSeats := fault.Of(err).Unknown || ctx.Err() != nil
		if mayHaveSeats {
			return a.Match, err // without a release, a retry gets the same seats
		}
		ended := errors.Is(err, errEnded)
		refused := errors.Is(err, lobby.ErrFull) || errors.Is(err, friend.ErrApart)
		releaseErr := lobby.Release(ctx, s.Calls, lobby.Refusal{
			Lobby: cmp.Or(a.Lobby, s.request.Lobby),
			Match: a.Match, Users: s.request.Users, Ended: ended})
		if releaseErr != nil {
			return grid.ID{}, releaseErr
		}
		if ended && a.Match == s.newMatch {
			s.failedStarts++
		}
		if s.failedStarts == failedStartsMax {
			return grid.ID{}, session.Failed.Err()
		}
		anotherMayAccept := ended || refused
		wasLastAttempt := s.request.Fresh
		if !anotherMayAccept || wasLastAttempt {
			return grid.ID{}, hideBlock(err)
		}
		s.noteRefusal(a.Match, err)
	}
}

func (s *seeker) noteRefusal(id grid.ID, err error) {
	s.request.Skip = append(s.request.Skip, id)
	unwanted := isUnwanted(err)
	if unwanted && s.applicant != nil {
		s.asksFirst = true
	}
	// A full match may have room at the next search, but these refusals would be repeated.
	isLasting := unwanted || errors.Is(err, friend.ErrApart)
	if isLasting && s.move != nil {
		s.move.refusers = append(s.move.refusers, id)
	}
}

// assign gets seats from the lobby. Most players join a match that exists, so a place for a new
// one is chosen only when it is needed.
func (s *seeker) assign(ctx context.Context) (lobby.Assignment, error) {
	if s.creates == createAlways {
		return s.assignNew(ctx)
	}
	a, err := s.askLobby(ctx, s.request)
	switch {
	case err != nil || a.Match != grid.ID{}:
		return a, err
	case s.creates == createNever:
		return a, lobby.ErrUnknownCode
	}
	return s.assignNew(ctx)
}

// assignNew offers the lobby a new match. The lobby prefers one that exists by now.
func (s *seeker) assignNew(ctx context.Context) (lobby.Assignment, error) {
	if s.cannotCreate != nil {
		return lobby.Assignment{}, s.cannotCreate
	}
	if err := s.admitCreation(); err != nil {
		return lobby.Assignment{}, err
	}
	r := s.request
	r.Candidate = s.Matches.Place(ctx, s.create.Module)
	s.newMatch = r.Candidate
	a, err := lobby.Assign(ctx, s.Calls, r)
	choseAnother := err == nil && a.Match != r.Candidate
	exists := choseAnother || errors.Is(err, lobby.ErrFull)
	if !exists {
		return a, err
	}
	s.creations.Refund(s.creator, s.creationLimit)
	if s.creates != createAlways {
		return a, err
	}
	releaseErr := lobby.Release(ctx, s.Calls,
		lobby.Refusal{Lobby: r.Lobby, Match: a.Match, Users: r.Users})
	return lobby.Assignment{}, cmp.Or(releaseErr, error(lobby.ErrCodeTaken))
}

// askLobby repeats a refused request a few times, because a lobby learns only a moment later that a
// player has left.
func (s *seeker) askLobby(ctx context.Context, r lobby.Request) (lobby.Assignment, error) {
	for try := 0; ; try++ {
		a, err := lobby.Assign(ctx, s.Calls, r)
		refused := errors.Is(err, lobby.ErrFull) || errors.Is(err, lobby.ErrApart)
		if !refused || try == leaveRetries {
			return a, err
		}
		if !s.pause(ctx, retryDelay<<try) {
			return a, err
		}
	}
}

func (s *seeker) admitCreation() error {
	now := s.Clock.Micros() * int64(time.Microsecond)
	err := s.creations.Take(s.creator, s.creationLimit, now)
	if err == nil {
		return nil
	}
	e := fault.New(fault.ResourceExhausted, "a player may create %d matches at once, and then "+
		"one every %v", createBurstMax, createInterval)
	e.Retry = createInterval
	return e
}

var errEnded = fault.New(fault.Unavailable, "the match has ended; retry later")

// confirm starts the assigned match if necessary, and has it reserve the seats.
func (s *seeker) confirm(ctx context.Context, a lobby.Assignment) error {
	if err := s.start(ctx, a); err != nil {
		return err
	}
	if err := s.checkBlocks(ctx, a); err != nil {
		return err
	}
	_, err := s.Matches.Ask(ctx, a.Match, s.seatsMessage(a.Match))
	if fault.CodeOf(err) == fault.NotFound {
		return errEnded
	}
	return err
}

// seatsMessage returns the message that asks a match for the seats.
func (s *seeker) seatsMessage(id grid.ID) []byte {
	users := s.request.Users
	if !s.prepareAdmission() {
		return appendIDs(newMessage(askSeats, id, len(users)), users)
	}
	a := admission{Applicant: *s.applicant, moves: s.move != nil, users: users}
	return a.message(id)
}

// prepareAdmission reports whether the handler must be asked first, and can be. It needs the
// applicant's metadata, which a moving player has from an earlier join.
func (s *seeker) prepareAdmission() bool {
	if !s.asksFirst {
		return false
	}
	return s.move != nil || s.readMetadata()
}

// readMetadata takes the applicant's metadata from the params, because the SDKs send a player's
// options as both. It reports whether the params are valid metadata.
func (s *seeker) readMetadata() bool {
	params := []byte(s.create.Params)
	return len(params) <= MetadataBytesMax && json.Unmarshal(params, &s.applicant.Metadata) == nil
}

// start creates a match that has not reported yet. All of its first players do so, in case the
// node of one of them fails.
func (s *seeker) start(ctx context.Context, a lobby.Assignment) error {
	if a.Started {
		return nil
	}
	if s.move != nil { // it has no params, and the match has no players yet
		return lobby.ErrFull
	}
	message := s.create.Append(newMessage(askCreateIn, a.Match, s.create.Fields()+1))
	_, err := s.Matches.Ask(ctx, a.Match, pack.AppendString(message, s.request.Lobby))
	// errNotFound means that the match has ended before its first report.
	if errors.Is(err, errNotFound) || errors.Is(err, errStartLost) {
		return errEnded
	}
	return err
}

func (s *seeker) checkBlocks(ctx context.Context, a lobby.Assignment) error {
	if len(a.Others) == 0 {
		return nil
	}
	return call.Each(len(s.request.Users), func(i int) error {
		return friend.MayJoinWith(ctx, &s.Services, s.request.Users[i], match.Key(a.Match),
			a.Others)
	})
}

// hideBlock does not reveal that a player has blocked the caller.
func hideBlock(err error) error {
	if errors.Is(err, friend.ErrApart) {
		return lobby.ErrFull
	}
	return err
}
