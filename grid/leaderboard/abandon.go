package leaderboard

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/closed"
)

// abandonLevel is the feature level from which Abandon is available.
const abandonLevel = 7

// Abandon deletes a past period on all replicas, whether or not they can read it. It is for a
// period of which no intact copy is left, and does nothing if the period does not exist.
func Abandon(ctx context.Context, calls grid.Calls, id PeriodID) error {
	body := appendAbandonCommand(nil, abandonCommand{id.Key, id.End})
	_, err := calls.Repeat(ctx, grid.SlotOf(id.Key), kindAbandon, body)
	return err
}

//codec:generate command
type abandonCommand struct {
	key string
	end int64
}

func (b *Boards) abandon(_ *grid.Turn, c abandonCommand) error {
	b.DropClosed(closed.ID{Key: c.key, End: c.end})
	return nil
}

// DropClosed deletes a past period, with its hidden records. It needs exclusive access to b.
func (b *Boards) DropClosed(id closed.ID) {
	x, found := b.byName.Get(id.Key)
	if !found || isShadow(id.Key) {
		return
	}
	if s := b.shadow(x); s != nil {
		b.replacePast(s, id.End, nil)
	}
	b.replacePast(x, id.End, nil)
}
