package sim

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/turn"
)

// duel is the simulation's only turn-based match.
var duel = turn.CreateRequest{Key: grid.ID{0x7b}, Game: "count", Players: []grid.ID{{0x7b, 0}, {0x7b, 1}}}

// counting is a game in which both players may always move, and each sees their own move count. The rules accept any
// move, so only the turn number prevents a retry from counting twice.
type counting struct{ grid.Functions }

func (counting) Decide(_ context.Context, m *turn.Match, e turn.Event) (turn.Outcome, error) {
	var moves [2]int
	_, _ = fmt.Sscan(string(m.State), &moves[0], &moves[1])
	if e.Cause == turn.Moved {
		moves[slices.Index(duel.Players, e.User)]++
	}
	return turn.Outcome{State: fmt.Append(nil, moves[0], moves[1]), Next: duel.Players, Time: 2 * time.Second,
		Views: []string{fmt.Sprint(moves[0]), fmt.Sprint(moves[1])}}, nil
}

// duelist is a player in the turn-based match.
type duelist struct {
	*client
	move    turn.PlayRequest // the last move
	pending bool             // the last move is unanswered and must be resent
	made    int              // number of acknowledged moves
}

func (w *world) newDuelist(n int) *duelist {
	return &duelist{client: w.newClient(uint64(40+n), newNumbers(byte(40+n))),
		move: turn.PlayRequest{Match: match.NewID(match.TurnBased, duel.Key), User: duel.Players[n]}}
}

func (d *duelist) serve(kind grid.Kind, r request) ([]byte, error) {
	op, in := d.ops[kind], pack.NewCursor(r.Append(nil))
	d.w.count(op.Name, 1)
	return op.Serve(context.Background(), new(d.caller), &in, r.Fields(), nil)
}

// sees checks the player's view after the given number of moves.
func (d *duelist) sees(reply []byte, made int) turn.View {
	v, err := turn.DecodeView(new(pack.NewCursor(reply)))
	d.w.failIf(err != nil || v.Data != fmt.Sprint(made) || v.Turn < d.move.Turn,
		"a move is lost or made twice: after %d moves, the last for turn %d, the player sees %+v, %v",
		made, d.move.Turn, v, err)
	return v
}

// play sends a new move, or resends an unanswered one, and reports whether it got a reply.
func (d *duelist) play() bool {
	if !d.pending {
		about := &turn.Request{Match: d.move.Match, User: d.move.User}
		reply, ok := d.read(grid.Leader, turn.KindGet, about)
		if reply == nil {
			d.w.failIf(ok && d.made > 0, "the turn-based match is gone")
			_, err := d.serve(turn.KindCreate, &duel)
			d.w.failIf(err != nil && !transient(err), "create a turn-based match: %v", err)
			return false
		}
		d.move.Turn, d.pending = d.sees(reply, d.made).Turn, true
		if d.rand.IntN(4) == 0 {
			time.Sleep(between(d.rand, 0, 4*time.Second))
			_, _ = d.serve(turn.KindSettle, about) // apply turn timeouts, as a scheduled job would
		}
	}
	switch reply, err := d.serve(turn.KindPlay, &d.move); {
	case err == nil:
		if d.sees(reply, d.made+1); d.rand.IntN(4) > 0 { // otherwise pretend that the reply was lost
			d.made, d.pending = d.made+1, false
			d.w.count("moves in turn-based matches", 1)
		}
	case fault.CodeOf(err) == fault.FailedPrecondition:
		d.pending = false
		d.w.count("moves that came after a timeout", 1)
	default:
		d.w.failIf(!transient(err), "move: %v", err)
	}
	return !d.pending
}

// settleDuel checks that both players can still move and see the match in their match lists.
func (w *world) settleDuel() {
	for _, d := range w.duelists {
		d.patient = true
		w.await(settleWithin, func() string {
			if !d.play() {
				return "no move can be made"
			}
			reply, _ := d.serve(turn.KindList, &turn.ListRequest{User: d.move.User})
			if page, err := turn.List.Decode(new(pack.NewCursor(reply))); err != nil || len(page.Matches) != 1 {
				return fmt.Sprintf("a player's list of matches is %+v, %v", page, err)
			}
			return ""
		})
	}
}
