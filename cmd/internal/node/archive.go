package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/clock"
)

// While more than pressurePercent of memory_limit is in use, chat channels are evicted after
// pressureIdle.
const (
	pressurePercent = 70
	pressureIdle    = time.Second
)

// indexRetry is the pause between attempts to index the senders of archived messages.
const indexRetry = 5 * time.Second

// evictAfter returns the function for host.Options.EvictAfter.
func (n *Node) evictAfter() func() time.Duration {
	configured := n.config.Resources.ChatEvictAfter
	return func() time.Duration {
		if m := n.memory.Stats(); m.UsedBytes > m.LimitBytes/100*pressurePercent {
			return min(configured, pressureIdle)
		}
		return configured
	}
}

// indexSenders adds the messages that earlier releases archived to the index by sender. Otherwise
// the first deletion or export of a player would have to. Only one node at a time does the work.
func (n *Node) indexSenders(ctx context.Context, archive grid.Archive) {
	a, ok := archive.(*history.Archive)
	for warned := false; ok && clock.Wait(n.clock, indexRetry, ctx.Done()); {
		if !n.core.LeadsSlot(0) {
			continue
		}
		switch complete, err := a.IndexSenders(ctx); {
		case complete:
			return
		case err != nil && ctx.Err() == nil && !warned:
			warned = true
			n.log.Warn("cannot index the senders of archived messages; retrying", "error", err)
		}
	}
}
