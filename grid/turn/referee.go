package turn

import (
	"cmp"
	"context"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// referee serves requests at an edge: it asks the rules, and commits what they decide.
type referee struct{ *grid.Services }

// Read returns all that there is of a match, for the studio's own code; or ErrNone.
func Read(ctx context.Context, calls grid.Calls, id grid.ID) (*Match, error) {
	reply, err := calls.Query(ctx, slotOf(id), kindRead, about(id, grid.ID{}))
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(reply)
	return readMatch(&in)
}

func (r referee) create(
	ctx context.Context, _ *grid.Caller, q *CreateRequest,
) (CreateReply, error) {
	id := match.NewID(match.TurnBased, q.Key)
	m, err := newMatch(id, q.Game, q.Players)
	if err != nil {
		return CreateReply{}, err
	}
	was, err := Read(ctx, r.Calls, id)
	if fault.CodeOf(err) == fault.NotFound {
		if err := r.mayMeet(ctx, q.Players); err != nil {
			return CreateReply{}, err
		}
		was, err = r.decide(ctx, m, Event{Cause: Begun, Data: q.Params},
			step{game: q.Game, players: q.Players})
	}
	if isRace(err) {
		was, err = Read(ctx, r.Calls, id)
	}
	if err == nil && (was.Game != q.Game || !slices.EqualFunc(was.Players, q.Players,
		func(p Player, user grid.ID) bool { return p.User == user })) {
		err = fault.New(fault.AlreadyExists, "another match was created with this key")
	}
	return CreateReply{id}, err
}

// mayMeet refuses players of whom one has blocked another, or has too many matches.
func (r referee) mayMeet(ctx context.Context, players []grid.ID) error {
	for i, user := range players {
		keys, err := r.seats(ctx, user, nil, MatchesMax)
		if len(keys) == MatchesMax {
			return fault.New(fault.ResourceExhausted,
				"%v has %d matches, and has to leave one first", user, MatchesMax)
		}
		if err == nil && i > 0 {
			err = friend.MayMeet(ctx, r.Services, user, players[:i]...)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r referee) play(ctx context.Context, c *grid.Caller, q *PlayRequest) (v View, _ error) {
	user, err := c.Whom(q.User)
	if err != nil {
		return v, err
	}
	move := step{named: q.Turn, mark: xxhash.Sum64(q.Data)}
	err = r.race(ctx, q.Match, func(m *Match) (err error) {
		switch p := m.player(user); {
		case p == nil:
			return ErrNone
		case p.named == move.named && p.mark == move.mark && !playTwice: // it was made
		case m.ended():
			return fault.New(fault.FailedPrecondition, "the match has ended")
		case p.since == 0:
			return fault.New(fault.FailedPrecondition, "it is not this player's turn")
		case q.Turn < p.since && !playTwice || q.Turn > m.Turn:
			return fault.New(fault.FailedPrecondition,
				"the move is for turn %d, and the match is at turn %d", q.Turn, m.Turn)
		case m.late:
			_ = r.timeOut(ctx, m) // else a job does it
			return errLate
		default:
			if m, err = r.decide(ctx, m, Event{Moved, user, string(q.Data)}, move); err != nil {
				return err
			}
		}
		if p := m.player(user); p != nil { // else the account was just deleted
			v = m.viewOf(p)
		}
		return nil
	})
	return v, err
}

func (r referee) leave(ctx context.Context, c *grid.Caller, q *Request) (none struct{}, _ error) {
	user, err := c.Whom(q.User)
	if err != nil {
		return none, err
	}
	err = r.race(ctx, q.Match, func(m *Match) (err error) {
		switch {
		case m.player(user) == nil:
		case m.ended():
			_, err = r.Calls.Repeat(ctx, slotOf(m.ID), kindDismiss, about(m.ID, user))
		case m.late && r.timeOut(ctx, m): // or leaving would take the timeout away
			err = errRace
		default:
			_, err = r.decide(ctx, m, Event{Cause: Left, User: user}, step{})
		}
		return err
	})
	return none, unlessNone(err)
}

// timeOut does not wait for the job of a deadline that has passed; true: the match has gone on.
func (r referee) timeOut(ctx context.Context, m *Match) bool {
	_, err := r.decide(ctx, m, Event{Cause: TimedOut}, step{})
	return err == nil || isRace(err)
}

// settle has the rules decide what is due, and sends the notifications that are.
func (r referee) settle(ctx context.Context, _ *grid.Caller, q *Request) (none struct{}, _ error) {
	return none, unlessNone(r.race(ctx, q.Match, func(m *Match) error {
		var failed error // rules that fail for one event hold up nothing else
		for _, e := range m.due() {
			_, err := r.decide(ctx, m, e, step{})
			if err == nil || isRace(err) {
				return errRace // more may be due
			}
			failed = cmp.Or(failed, err)
		}
		return cmp.Or(failed, r.tell(ctx, m))
	}))
}

func unlessNone(err error) error {
	if err != nil && fault.Of(err).Message == ErrNone.Message {
		return nil
	}
	return err
}

// isRace looks at the text, for errors come over the network, and rules may use any code.
func isRace(err error) bool { return err != nil && fault.Of(err).Message == errRace.Message }

// race calls a function with a match, and again while others get ahead of it.
func (r referee) race(ctx context.Context, id grid.ID, f func(*Match) error) error {
	for range racesMax {
		m, err := Read(ctx, r.Calls, id)
		if err == nil {
			err = f(m)
		}
		if !isRace(err) {
			return err
		}
	}
	return errRace
}

// decide asks the rules about an event, commits the outcome, and returns the match as it is then.
func (r referee) decide(ctx context.Context, m *Match, e Event, x step) (_ *Match, err error) {
	rules, has := r.Functions.(Rules)
	if !has {
		return nil, ErrNoGame(m.Game)
	}
	x.match, x.turn, x.cause, x.user = m.ID, m.Turn, e.Cause, e.User
	if x.Outcome, err = rules.Decide(ctx, m, e); err != nil {
		return nil, err
	}
	if m, err = m.after(&x); err != nil {
		return nil, err
	}
	reply, err := r.Calls.Command(ctx, slotOf(m.ID), kindStep, x.append(nil))
	if err != nil {
		return nil, err
	}
	in := pack.NewCursor(reply)
	in.Fields(1)
	m.Deadline = in.Int()
	ctx, cancel := context.WithTimeout(ctx, tellMax)
	defer cancel()
	_ = r.tell(ctx, m) // the turn is made; a job sends what this has not
	return m, nil
}
