package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/turn"
	"github.com/thronggrid/throng/netio/client"
)

const turnName = "nemesis/duel"

// playsTwice names the planted bug that applies a move in a turn-based match twice.
const playsTwice = "play-twice"

// idleMatch names the planted bug that corrupts an idle match when it is loaded back from disk.
const idleMatch = "idle-match"

// turnUser is one of two players who move concurrently in a turn-based match, on different nodes.
type turnUser struct {
	client  *client.Client
	move    turn.PlayRequest // the latest move
	pending bool             // the latest move has no reply yet and must be resent
	made    int              // completed moves
	found   verdict
}

func startTurnMatch(ctx context.Context, w *world, by *client.Client) (all []*turnUser, err error) {
	r := turn.CreateRequest{Game: "nemesis"}
	for i := range 2 {
		c, err := w.Players.Dial(ctx, i+1, fmt.Sprintf("nemesis-duelist-%d", i))
		if err != nil {
			return all, err
		}
		all, r.Players = append(all, &turnUser{client: c}), append(r.Players, c.User())
	}
	id, err := by.CreateTurnMatch(ctx, r)
	for _, d := range all {
		d.move.Match = id
	}
	return all, err
}

// play sends the next move, or resends a move that got no reply. If lose is set, it simulates a
// lost reply, so that the next call resends the move.
func (d *turnUser) play(ctx context.Context, lose bool) error {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if !d.pending {
		v, err := d.client.TurnMatch(ctx, turn.Request{Match: d.move.Match})
		if err != nil {
			return err
		}
		d.checkView(&v, d.made)
		d.move.Turn, d.pending = v.Turn, true
	}
	switch v, err := d.client.PlayTurn(ctx, d.move); {
	case fault.CodeOf(err) == fault.FailedPrecondition: // the turn ended before the move
		d.pending = false
	case err != nil:
		return err
	default:
		if d.checkView(&v, d.made+1); !lose {
			d.made, d.pending = d.made+1, false
		}
	}
	return nil
}

func (d *turnUser) checkView(v *turn.View, want int) {
	shown, _ := strconv.Atoi(v.Data)
	if shown != want {
		d.found.lost += max(want-shown, 0)
		d.found.doubled += max(shown-want, 0)
		d.found.say("%s: a player made %d moves, but the match shows %s", turnName, want, v.Data)
		d.made += shown - want
	}
}

// check makes one more move and returns the violations found since the previous call.
func (d *turnUser) check(ctx context.Context) verdict {
	if err := d.play(ctx, false); err != nil {
		d.found.lose("%s: cannot move: %v", turnName, err)
	}
	return d.found.take()
}

func (d *turnUser) act(ctx context.Context, random *rand.Rand) error {
	return d.play(ctx, random.IntN(4) == 0)
}
