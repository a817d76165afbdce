package turn

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

var (
	// ErrNone means that the match does not exist, or that the player is not in it.
	ErrNone = fault.Define(fault.NotFound, "turn.not_found",
		"there is no such match, or the player is not in it")
	errRace = &fault.Error{Code: fault.Aborted, Retry: 1, Reason: "turn.race",
		Message: "the match has gone on meanwhile: ask again"}
	errLate = fault.New(fault.FailedPrecondition, "the deadline of the turn has passed")
)

var commands = grid.Handlers[*Matches]{
	kindStep:     grid.Command((*Matches).step),
	kindNotified: grid.Action((*Matches).markNotified),
	kindDismiss:  grid.Action((*Matches).dismiss),
	kindDeleted:  grid.Action((*Matches).deleted),
	kindSeat:     grid.Action((*Matches).applySeat),
	kindPause:    grid.Action((*Matches).pause),
	kindDiscard:  grid.Action((*Matches).discard),
}

var queries = grid.Handlers[*Matches]{
	KindGet:   grid.Query((*Matches).get),
	kindRead:  grid.Query((*Matches).read),
	kindKeys:  (*Matches).keys,
	kindSeats: grid.Query((*Matches).querySeats),
}

// Apply executes a command. On error it returns a *fault.Error and leaves the state unchanged.
func (s *Matches) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(s, unknownCommandPrefix, t, kind, body, out)
}

// step creates a match or advances it by one turn, and returns the new deadline.
func (s *Matches) step(t *grid.Turn, x step) (r stepReply, err error) {
	m := s.find(x.match)
	now := s.clock.at(t.Stamp)
	switch {
	case x.cause == Begun && m == nil && s.matches >= SlotMatchesMax:
		return r, fault.New(fault.ResourceExhausted, "this slot has %d matches", SlotMatchesMax)
	case x.cause == Begun && m == nil:
		if m, err = newMatch(x.match, x.game, x.players); err != nil {
			return r, err
		}
		m.Created = t.Stamp
	case x.cause == Begun || m == nil || m.Turn != x.turn || m.ended():
		return r, errRace
	case x.cause == Moved && m.Deadline <= now:
		return r, errLate
	}
	if m, err = m.after(&x); err != nil {
		return r, err
	}
	s.clock.catchUp(t.Stamp) // so that a tester is not shown a deadline in the past
	m.Deadline = now + cmp.Or(x.Time, TimeDefault).Microseconds()
	if m.ended() {
		m.Deadline = now + Kept.Microseconds()
		s.queueEnded(t, m)
	}
	for _, p := range m.Players {
		if x.cause == Begun || x.cause == Left && p.User == x.user {
			m.seat(t, p.User, !p.Left)
		}
	}
	s.store(t, m)
	m.addEvents(t.Events(), &x)
	shown := s.shown(m)
	if t.Effects != nil && t.Members != nil {
		shown.push(t, t.Members.Nodes(match.Key(m.ID), nil))
	}
	return stepReply{shown.Deadline}, nil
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

// notifiedCommand reports that a turn's notifications were sent.
//
//codec:generate command
type notifiedCommand struct {
	match grid.ID
	turn  uint64
}

func (s *Matches) markNotified(t *grid.Turn, c notifiedCommand) error {
	if m := s.find(c.match); m != nil && m.notified < c.turn && c.turn <= m.Turn {
		m = m.clone()
		m.notified = c.turn
		s.store(t, m)
	}
	return nil
}

// dismiss removes an ended match from a player's match list.
func (s *Matches) dismiss(t *grid.Turn, r Request) error {
	if m := s.find(r.Match); m != nil && m.ended() && m.player(r.User) != nil {
		m = m.clone()
		*m.player(r.User) = Player{User: r.User, dismissed: true}
		m.seat(t, r.User, false)
		s.store(t, m)
	}
	return nil
}

// deleted records that a player's account was deleted. If the match is still running, a job later
// reports the deletion to the game's Rules.
func (s *Matches) deleted(t *grid.Turn, r Request) error {
	m := s.find(r.Match)
	if m == nil || m.player(r.User) == nil {
		return nil
	}
	m = m.clone()
	if p := m.player(r.User); m.ended() {
		*p = Player{User: r.User, dismissed: true}
		m.seat(t, r.User, false)
	} else {
		p.deleted = true
		p.view = ""
		m.retry = s.clock.at(t.Stamp)
	}
	s.store(t, m)
	return nil
}

// Query answers a query for a match, a player's view or a user's match list. It changes no state.
func (s *Matches) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(s, "unknown turn query", nil, kind, body, out)
}

func (s *Matches) get(r Request) (View, error) {
	if m := s.find(r.Match); m != nil && m.player(r.User) != nil {
		return s.shown(m).viewOf(m.player(r.User)), nil
	}
	return View{}, ErrNone
}

func (s *Matches) read(r Request) (Match, error) {
	if m := s.find(r.Match); m != nil {
		return *s.shown(m), nil
	}
	return Match{}, ErrNone
}

// step is the command that commits a turn.
//
//codec:generate command append=.append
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

//codec:generate reply
type stepReply struct{ deadline int64 }

func readCause(in *pack.Cursor) (Cause, error) {
	cause := in.Uint()
	if cause > uint64(Left) {
		return 0, fault.New(fault.InvalidArgument, "a turn has no cause %d", cause)
	}
	return Cause(cause), nil
}

// playerBody encodes a message that identifies a player in a match.
func playerBody(id, user grid.ID) []byte { return appendRequest(nil, Request{id, user}) }
