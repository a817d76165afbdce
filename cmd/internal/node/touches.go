package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/touch"
)

// touchesWait is how long a search waits for the nodes to store their touches.
const touchesWait = 10 * time.Second

// touchesReport answers topicTouches. If flush is set, it also starts to store all touches.
func (n *Node) touchesReport(flush bool) touch.Progress {
	if n.touches == nil {
		return touch.Progress{}
	}
	if flush {
		n.touches.FlushSoon()
	}
	return n.touches.Progress()
}

// flushTouches implements game.FlushTouches.
func (n *Node) flushTouches(ctx context.Context) int64 {
	start := n.clock.Micros()
	ctx, cancel := clock.WithTimeout(ctx, n.clock, touchesWait)
	defer cancel()
	waiting, _ := gather[touch.Progress](ctx, n, topicTouches, true)
	for _, asked := range waiting {
		start = min(start, asked.Now)
	}
	for len(waiting) > 0 && clock.Wait(n.clock, 100*time.Millisecond, ctx.Done()) {
		reports, _ := gather[touch.Progress](ctx, n, topicTouches, false)
		for node, p := range reports {
			if p.Flushed >= waiting[node].Now {
				delete(waiting, node)
			}
		}
	}
	return start
}
