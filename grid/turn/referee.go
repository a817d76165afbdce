package turn

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/match"
)

// referee serves requests for turn-based matches. It calls the game's Rules and commits the outcome
// that they return.
type referee struct{ *grid.Services }

// Read returns the complete state of a match, or ErrNone. It is for server-side code only.
func Read(ctx context.Context, calls grid.Calls, id grid.ID) (*Match, error) {
	m, err := call.Query[Match](ctx, calls, slotOf(id), kindRead, Request{Match: id})
	if err != nil {
		return nil, err
	}
	return &m, nil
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
	if errors.Is(err, errRace) {
		was, err = Read(ctx, r.Calls, id)
	}
	if err == nil && (was.Game != q.Game || !slices.EqualFunc(was.Players, q.Players,
		func(p Player, user grid.ID) bool { return p.User == user })) {
		err = fault.New(fault.AlreadyExists, "another match was created with this key")
	}
	return CreateReply{id}, err
}

// mayMeet returns an error if any of the players has blocked another or has too many matches.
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
	move := step{moveTurn: q.Turn, moveHash: xxhash.Sum64(q.Data)}
	err = r.retryRaces(ctx, q.Match, func(m *Match) (err error) {
		switch p := m.player(user); {
		case p == nil:
			return ErrNone
		// The move is a retry and was already played, so just return the player's view of the
		// match.
		case p.moveTurn == move.moveTurn && p.moveHash == move.moveHash:
		case m.ended():
			return fault.New(fault.FailedPrecondition, "the match has ended")
		case p.since == 0:
			return fault.New(fault.FailedPrecondition, "it is not this player's turn")
		case q.Turn < p.since || q.Turn > m.Turn:
			return fault.New(fault.FailedPrecondition,
				"the move is for turn %d, and the match is at turn %d", q.Turn, m.Turn)
		case m.late:
			_ = r.timeOut(ctx, m) // on failure, a job handles the timeout
			return errLate
		default:
			if m, err = r.decide(ctx, m, Event{Moved, user, string(q.Data)}, move); err != nil {
				return err
			}
		}
		if p := m.player(user); p != nil { // nil if the account was just deleted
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
	err = r.retryRaces(ctx, q.Match, func(m *Match) (err error) {
		switch {
		case m.player(user) == nil:
		case m.ended():
			_, err = r.Calls.Repeat(ctx, slotOf(m.ID), kindDismiss, playerBody(m.ID, user))
		// Apply an overdue timeout first and then retry, so that leaving cannot avoid the timeout.
		case m.late && r.timeOut(ctx, m):
			err = errRace
		default:
			_, err = r.decide(ctx, m, Event{Cause: Left, User: user}, step{})
		}
		return err
	})
	return none, ignoreNotFound(err)
}

// timeOut ends a turn whose deadline has passed, without waiting for the background job to do so.
// It reports whether the match has advanced.
func (r referee) timeOut(ctx context.Context, m *Match) bool {
	_, err := r.decide(ctx, m, Event{Cause: TimedOut}, step{})
	return err == nil || errors.Is(err, errRace)
}

// settle reports a match's pending timeout and deleted accounts to the game's Rules, and sends any
// unsent notifications.
func (r referee) settle(ctx context.Context, _ *grid.Caller, q *Request) (none struct{}, _ error) {
	return none, ignoreNotFound(r.retryRaces(ctx, q.Match, func(m *Match) error {
		var failed error // a failure for one event must not block the others
		for _, e := range m.due() {
			_, err := r.decide(ctx, m, e, step{})
			if err == nil || errors.Is(err, errRace) {
				return errRace // reread the match, since more events may be pending
			}
			failed = cmp.Or(failed, err)
		}
		return cmp.Or(failed, r.notify(ctx, m))
	}))
}

func ignoreNotFound(err error) error {
	if errors.Is(err, ErrNone) {
		return nil
	}
	return err
}

// retryRaces reads a match and calls f, and retries if a concurrent request changed the match
// first.
func (r referee) retryRaces(ctx context.Context, id grid.ID, f func(*Match) error) error {
	for range racesMax {
		m, err := Read(ctx, r.Calls, id)
		if err == nil {
			err = f(m)
		}
		if !errors.Is(err, errRace) {
			return err
		}
	}
	return errRace
}

// decide passes an event, such as a move, to the game's Rules and commits the resulting turn. It
// returns the updated match.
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
	reply, err := call.Reply[stepReply](r.Calls.Command(ctx, slotOf(m.ID), kindStep, x.append(nil)))
	if err != nil {
		return nil, err
	}
	m.Deadline = reply.deadline
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	_ = r.notify(ctx, m) // the turn is committed; a job retries failed notifications
	return m, nil
}
