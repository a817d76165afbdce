package callback

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/turn"
)

// deciding is the context key that marks calls made from a turn-based game's rule functions.
type deciding struct{}

var errPaysInRules = fault.New(fault.FailedPrecondition, "a turn-based game's rules cannot pay, "+
	"because they can run twice: note the amount in the state, and pay in ended")

// Decide runs a turn-based game's script rules for one event, such as a move. It implements
// turn.Rules.
func (s *Set) Decide(ctx context.Context, m *turn.Match, e turn.Event) (o turn.Outcome, err error) {
	k := nk.Key{Mode: nk.TurnView, Name: m.Game}
	if !s.Registered[k] {
		return o, turn.ErrNoGame(m.Game)
	}
	if ctx.Value(deciding{}) != nil {
		return o, fault.New(fault.FailedPrecondition,
			"rules cannot change matches while they decide: do that in their function ended")
	}
	// The job for the match's end cannot be refused, so a full queue refuses the match.
	if e.Cause == turn.Begun && s.Registered[nk.Key{Mode: nk.TurnEnded, Name: m.Game}] {
		if err := s.Host.JobRoom.Load().Refusal(); err != nil {
			return o, err
		}
	}
	// When a job makes a move, only the move belongs in the job's history. Do not record the calls
	// that the game's rule functions make while handling it.
	ctx = context.WithValue(job.WithoutHistory(ctx), deciding{}, true)
	ctx = backend.WithoutPayments(ctx, errPaysInRules)
	err = s.Runtime.Enter(ctx, k, func(vm nk.VM, run Run) error {
		o, err = s.decide(vm, m, e, func(rule nk.Key, n int, args ...any) ([]nk.Value, error) {
			k = rule // an error is attributed to the last rule that ran
			return run(rule, n, args...)
		})
		if err != nil {
			return s.Runtime.Fail(k.Mode+" of "+m.Game, err)
		}
		return nil
	})
	return o, err
}

// decide calls the game's rule function for an event, such as a move. It then calls the game's view
// function to compute what each remaining player sees.
func (s *Set) decide(vm nk.VM, m *turn.Match, e turn.Event, run Run) (o turn.Outcome, _ error) {
	fields, err := nk.TurnMatch(vm, m)
	if err != nil {
		return o, err
	}
	t, _ := vm.Convert(fields) // cannot fail, because a match contains no JSON
	k, args := nk.Key{Mode: nk.TurnTimeout, Name: m.Game}, []any{t.Native}
	switch user := e.User.String(); e.Cause {
	case turn.Begun:
		k.Mode, args = nk.TurnInit, append(args, nk.JSON(e.Data))
	case turn.Moved:
		k.Mode, args = nk.TurnMove, append(args, user, e.Data)
	case turn.Left:
		vm.SetField(t.Table.Field("left"), user, true)
		k.Mode, args = nk.TurnLeave, append(args, user)
	}
	out := []nk.Value{t.Table.Field("state"), {}, {}} // without a rule function, the match ends
	if s.Registered[k] {
		if out, err = run(k, 3, args...); err != nil {
			return o, err
		}
	}
	if o, err = readOutcome(vm, out[0], out[1], out[2]); err != nil {
		return o, err
	}
	vm.SetField(t, "state", out[0].Native)
	vm.SetField(t, "turn", int64(m.Turn+1))
	vm.SetField(t, "next", nk.UserIDs(o.Next))
	vm.SetField(t, "deadline", nil) // the slot sets the new deadline later, from its own clock
	o.Views, k.Mode = make([]string, len(m.Players)), nk.TurnView
	for i, p := range m.Players {
		if p.Left || e.Cause == turn.Left && p.User == e.User {
			continue
		}
		if out, err = run(k, 1, t.Native, p.User.String()); err != nil {
			return o, err
		}
		view, err := vm.EncodeJSON(out[0], turn.DataBytesMax, true)
		if err != nil {
			return o, fmt.Errorf("the view cannot be shown: %w", err)
		}
		o.Views[i] = string(view)
	}
	return o, nil
}

// readOutcome converts the values that a turn-based game's rule function returned: the new match
// state, the players to move next, and their time limit.
func readOutcome(vm nk.VM, state, next, seconds nk.Value) (o turn.Outcome, err error) {
	if state.Kind == nk.KindNil {
		return o, errors.New("the rules have returned no state")
	}
	if o.State, err = vm.Save(state, turn.StateBytesMax); err != nil {
		return o, fmt.Errorf("the state cannot be kept: %w", err)
	}
	var users []nk.Value
	if next.Kind == nk.KindTable {
		users = next.Table.AppendValues(nil)
	} else if next.Kind != nk.KindNil {
		users = append(users, next)
	}
	for _, user := range users {
		id, err := grid.ParseID(user.Text())
		if err != nil {
			return o, errors.New("the rules gave the turn to an invalid user id")
		}
		o.Next = append(o.Next, id)
	}
	if seconds.Kind == nk.KindNumber && seconds.Number <= turn.TimeMax.Seconds() {
		// The script may return zero or a negative number, for example the time left until a
		// deadline that has passed. The turn must then time out immediately. A Time of 0 would mean
		// no limit, so use at least 1 ms.
		o.Time = max(time.Duration(max(seconds.Number, 0)*float64(time.Second)), time.Millisecond)
	} else if seconds.Kind != nk.KindNil {
		return o, fmt.Errorf("the rules may give a turn up to %.0f seconds", turn.TimeMax.Seconds())
	}
	return o, nil
}

// settleMax is the time limit of a job that processes a turn-based match's pending events.
const settleMax = 30 * time.Second

// settle processes a turn-based match's pending events. It is idempotent, so its calls need not be
// recorded in the job's history.
func (s *Set) settle(ctx context.Context, subject string) error {
	id, err := grid.ParseID(subject)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(job.WithoutHistory(ctx), settleMax)
	defer cancel()
	_, err = backend.Do(ctx, s.backend(), turn.Settle, &turn.Request{Match: id})
	if fault.CodeOf(err) == fault.Unavailable && !fault.Of(err).Thrown {
		// An outage needs no operator, because the match's slot queues another job.
		s.Host.Log.Warn("a turn-based match's timeout or notification is delayed",
			"match", subject, "error", err)
		return nil
	}
	return err
}

// ended calls the script's "ended" callback for a finished turn-based match.
func (s *Set) ended(ctx context.Context, j job.Job) error {
	m, err := turn.EndedMatch(ctx, s.Host.Calls, j)
	if err != nil {
		return fmt.Errorf("read the match: %w", err)
	}
	if !s.Registered[nk.Key{Mode: nk.TurnView, Name: m.Game}] {
		return turn.ErrNoGame(m.Game) // the missing game may have had prizes
	}
	return s.runJob(ctx, j, m.Game, func(vm nk.VM) ([]any, error) {
		fields, err := nk.TurnMatch(vm, m)
		return []any{fields}, err
	})
}
