package leaderboard

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// The root queues a callback by its own logical time. Another stripe may be behind, and still store
// scores that the callback must see. So the job first sends a command to each stripe. Logical time
// only rises, so once that command is applied at or after the callback's due time, every earlier
// score has been applied and no later one counts for the period.
//
// The root could instead close the stripes with its holds. But then one wrong clock would move all
// of them to a future period, and the root would have to store which of them have confirmed.

// closingLevel is the feature level from which a callback waits for its board's stripes.
const closingLevel = 8

// StripesClosed reports whether all stripes of a board have stopped taking scores for the period or
// round that ended at the given Unix second. It returns true for a board that has no stripes or
// does not exist.
func StripesClosed(ctx context.Context, calls grid.Calls, board string, at int64) (bool, error) {
	if !calls.AtLevel(closingLevel) {
		return true, nil
	}
	others, err := call.Query[stripeKeys](ctx, calls, grid.SlotOf(board), kindStripeKeys,
		stripeKeysQuery{board})
	if err != nil {
		return false, err
	}
	if len(others.keys) == 0 {
		return true, nil
	}
	isClosed := func(key string) (bool, error) {
		body := appendConfirmCloseCommand(nil, confirmCloseCommand{key, at, others.end})
		reply, err := call.Reply[call.BoolReply](
			calls.Repeat(ctx, grid.SlotOf(key), kindConfirmClose, body))
		return reply.Yes, err
	}
	rootClosed, err := isClosed(board)
	if err != nil {
		return false, err
	}
	if !rootClosed {
		// The root had closed the period when it queued the job, so its time has been set back
		// since. It will queue another job. Waiting could keep this one for years.
		return true, nil
	}
	for _, key := range others.keys {
		closed, err := isClosed(key)
		if !closed || err != nil {
			return false, err
		}
	}
	return true, nil
}

//codec:generate command
type stripeKeysQuery struct {
	board string `codec:"boardName"`
}

// stripeKeys lists a board's stripes, except the root.
//
//codec:generate reply
type stripeKeys struct {
	keys []string
	end  int64 // a tournament's Rules.End
}

func (b *Boards) listStripes(q stripeKeysQuery) (reply stripeKeys, _ error) {
	x, found := b.get(q.board)
	if found && x.rules != nil {
		reply.end = x.rules.End
	}
	for i := 1; found && i < x.stripes; i++ {
		s := x.stripe(i)
		reply.keys = append(reply.keys, s.key())
	}
	return reply, nil
}

//codec:generate command
type confirmCloseCommand struct {
	key string `codec:"boardName"`
	at  int64  // when the callback was due, in Unix seconds
	end int64  // the Rules.End of the root, or 0
}

// confirmClose reports whether the slot has reached a callback's time. The stripe need not
// exist, because one that is created later can only receive later scores.
func (b *Boards) confirmClose(t *grid.Turn, c confirmCloseCommand) (call.BoolReply, error) {
	if t.Stamp/second < c.at {
		return call.BoolReply{}, nil
	}
	if x, found := b.get(c.key); found {
		x = b.rankEntrantsLast(x) // the root's hold, which also does this, may not have arrived yet
		hasEnded := c.end > 0 && c.end <= c.at
		if hasEnded && x.part.of != 0 {
			// The last edit may still be on its way. A refusal must not block the callback.
			_, _ = b.editRules(t, EditRequest{Board: c.key, End: c.end})
		}
	}
	return call.BoolReply{Yes: true}, nil
}
