package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/clock"
)

// Under memory pressure, idle chat channels are evicted sooner. While more than pressurePercent of
// memory_limit is in use, a channel may stay idle for at most pressureIdle.
const (
	pressurePercent = 70
	pressureIdle    = time.Second
)

// indexRetry is the pause between attempts to index the senders of archived messages.
const indexRetry = 5 * time.Second

// evictAfter returns a function that reports how long an idle chat channel currently stays in
// memory. The time is shorter under memory pressure.
func (n *Node) evictAfter() func() time.Duration {
	configured := n.config.Resources.ChatEvictAfter
	return func() time.Duration {
		if n.mayHaveLostCommits() {
			return 0 // memory may hold the only copy
		}
		if m := n.memory.Stats(); m.UsedBytes > m.LimitBytes/100*pressurePercent {
			return min(configured, pressureIdle)
		}
		return configured
	}
}

// indexSenders backfills the chat archive's sender index with messages from earlier releases.
// Without it, the first deletion or export of a player would have to build the index. Only the
// leader of slot 0 does the work.
func (n *Node) indexSenders(ctx context.Context, archive grid.Archive) {
	a, ok := archive.(*history.Archive)
	for warned := false; ok && clock.Wait(n.clock, indexRetry, ctx.Done()); {
		if !n.core.LeadsSlot(0) {
			continue
		}
		switch err := a.IndexSenders(ctx); {
		case err == nil:
			return
		case ctx.Err() == nil && !warned:
			warned = true
			n.log.Warn("cannot index the senders of archived messages; retrying", "error", err)
		}
	}
}
