package node

import (
	"context"
	"log/slog"
	"time"

	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/netio"
)

const overloadLogInterval = time.Minute

// watchOverload logs a summary of dropped pushes and rejected clients once a minute, until ctx is
// done.
func (n *Node) watchOverload(ctx context.Context) {
	ticks := time.NewTicker(overloadLogInterval)
	defer ticks.Stop()
	var before netio.Stats
	refused := make(map[string]uint64)
	for {
		select {
		case <-ctx.Done():
			logOverload(n.log, before, n.edge.Stats())
			return
		case <-ticks.C:
			now := n.edge.Stats()
			logOverload(n.log, before, now)
			logRefusals(n.log, refused, n.budgets.Stats())
			n.logs.limiter.Flush()
			before = now
		}
	}
}

// logRefusals logs a warning for each concurrency budget that has refused calls since the last
// check. The before map holds the previous refusal counts, and is updated.
func logRefusals(log *slog.Logger, before map[string]uint64, now []budget.Stats) {
	for _, b := range now {
		if n := b.Refused - before[b.Name]; n > 0 {
			log.Warn("requests were refused because a dependency is overloaded or hangs",
				"budget", b.Name, "refused", n, "limit", b.Limit)
			before[b.Name] = b.Refused
		}
	}
}

// logOverload logs a warning if any overload counter grew between the two samples.
func logOverload(log *slog.Logger, before, now netio.Stats) {
	lost := now.PushesLost - before.PushesLost
	slow := now.SlowReaders - before.SlowReaders
	turned := now.Rejected - before.Rejected + now.Displaced - before.Displaced
	throttled := now.Throttled - before.Throttled
	floods := now.Floods - before.Floods
	met := limitsHit(before, now)
	if lost+slow+turned+throttled+floods == 0 && len(met.Value.Group()) == 0 {
		return
	}
	log.Warn("clients hit limits: slow reads, too many requests, handshake timeouts or too many "+
		"connections",
		"pushes_dropped", lost, "closed_for_not_reading", slow, "turned_away", turned,
		"requests_throttled", throttled, "closed_for_flooding", floods,
		"connections", now.Connections, met)
}

// limitsHit returns a log attribute that shows how many connections each limit rejected or closed
// between the two samples. Limits are named by their configuration keys.
func limitsHit(before, now netio.Stats) slog.Attr {
	var met []any
	count := func(key string, before, now uint64) {
		if now > before {
			met = append(met, slog.Uint64(key, now-before))
		}
	}
	if count("connections_per_ip_max", before.OverIPLimit, now.OverIPLimit); len(met) > 0 {
		met = append(met, slog.String("last_address", now.LastLimitedIP))
	}
	count("connections_max", before.OverLimit, now.OverLimit)
	count("unauthenticated_max", before.Displaced, now.Displaced)
	count("hello_timeout", before.HelloLate, now.HelloLate)
	count("frame_bytes_max", before.BadFrames, now.BadFrames)
	count("outgoing_bytes_max", before.SlowReaders, now.SlowReaders)
	return slog.Group("limits", met...)
}
