package failover

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/internal/steady"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/netio/client"
)

const (
	// freezeTarget is how long a hung node may freeze a real-time match, in seconds.
	freezeTarget = 6
	// hangLasts exceeds the target, so a match cannot meet it by waiting for the node.
	hangLasts = 10 * time.Second
	// settle gives the matches time for a checkpoint, and their players time to reconnect.
	settle = 6 * time.Second
)

// hang is a period in which a node was stopped.
type hang struct{ from, to time.Time }

// hangUnderMatches stops the nodes in turn. Every match has a player on each of up to four nodes,
// so some players lose their own node, some their match's, and some both.
func (b *bench) hangUnderMatches(ctx context.Context) error {
	if b.options.Hangs == 0 {
		return nil
	}
	b.Players.Options = client.Options{} // as in a game
	if err := b.load.AddMatches(ctx, b.shards); err != nil {
		return err
	}
	for n := range b.options.Hangs {
		if err := b.Cluster.AwaitBalanced(ctx, b.shards); err != nil {
			return err
		}
		process.Pause(ctx, settle)
		node := b.Cluster.Nodes[n%len(b.Cluster.Nodes)]
		b.Logf("node %d hangs under the matches", node.Number())
		began := time.Now()
		if err := node.Process().Pause(); err != nil {
			return fmt.Errorf("stop node %d: %w", node.Number(), err)
		}
		process.Pause(ctx, hangLasts)
		b.hangs = append(b.hangs, hang{began, time.Now()})
		if err := node.Process().Continue(); err != nil {
			return fmt.Errorf("continue node %d: %w", node.Number(), err)
		}
	}
	return ctx.Err()
}

// concludeHangs reports the longest time for which one player received no input of another.
func (b *bench) concludeHangs() {
	if len(b.hangs) == 0 {
		return
	}
	longest := func(s *steady.Samples) float64 {
		var during []steady.Sample
		for _, h := range b.hangs {
			during = slices.Concat(during, s.Due(h.from.Add(-time.Second), h.to))
		}
		return b.load.Summarise(during).Max.Seconds()
	}
	relayed := longest(&b.load.Relayed)
	authoritative := longest(&b.load.Authoritative)
	b.Report.Metric("node hung, relayed match frozen, max", relayed, "s")
	b.Report.Metric("node hung, authoritative match frozen, max", authoritative, "s")
	b.Report.AtMost("T13, match frozen, max", max(relayed, authoritative), freezeTarget, "s")
}
