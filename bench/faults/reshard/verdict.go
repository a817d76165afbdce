package reshard

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/client"
)

const (
	// recordsMin is the target for records migrated per second.
	recordsMin = 100_000
	// slowerMax is the highest acceptable ratio of p99 write latency during migration to p99 before
	// it.
	slowerMax = 2
	// freezeMax limits how long a migrating slot may block writes, as a multiple of the p99 write
	// latency during migration.
	freezeMax = 5
)

func (b *bench) conclude(alone phase, freeze time.Duration) {
	r := b.Report
	before := b.writes(b.before)
	after := b.writes(b.after)
	add := b.writes(b.adds...)
	remove := b.writes(b.removes...)
	during := max(add.P99, remove.P99)
	calm := max(add.Calm, remove.Calm)
	r.Millis("p99 before", before.P99)
	r.Millis("p99 while shards were added", add.P99)
	r.Millis("p99 while shards were removed", remove.P99)
	r.Millis("p99 after", after.P99)
	r.Millis("p99 before, without compaction", before.Calm)
	r.Millis("p99 while slots moved, without compaction", calm)
	var compacted time.Duration
	for _, p := range b.migrations() {
		compacted += b.load.Compacted(p.from, p.to)
	}
	r.Metric("the kernel compacted memory meanwhile", compacted.Seconds(), "s")
	r.Millis("longest write before", before.Max)
	r.Millis("longest write while slots moved", max(add.Max, remove.Max))
	r.Millis("longest freeze of a slot", freeze)
	b.reportSeries()
	b.reportSpeed()
	r.Metric("records moved without other load", alone.records/alone.took.Seconds(), "1/s")
	if b.options.Kill {
		b.concludeKills()
		return
	}
	b.checkDeliveries()
	r.AtLeast("T17, records", alone.records/alone.took.Seconds(), recordsMin,
		"records a second without other load")
	r.AtMost("T17, p99", ratio(calm, before.Calm), slowerMax,
		"× the p99 before, both without compaction")
	r.AtMost("T17, freeze", ratio(freeze, during), freezeMax,
		"× the p99 of that time")
}

// checkDeliveries covers the whole run, because a match can still be moving after its slot has.
func (b *bench) checkDeliveries() {
	if b.options.Load != gameLoad {
		return
	}
	run := phase{from: b.before.from, to: b.after.to}
	all := slices.Concat(dueIn(&b.load.Relayed, run), dueIn(&b.load.Authoritative, run))
	// A sender that is behind its schedule still has inputs on their way when the load stops.
	// Another check covers a route that has gone silent.
	var lost, pending int
	for _, x := range all {
		switch {
		case x.IsPending():
			pending++
		case x.Lost:
			lost++
		}
	}
	b.Check("matches lose none of their players' inputs", lost == 0,
		"%d of %d deliveries were lost, and %d on their way at the end", lost, len(all), pending)
}

// reportSpeed leaves out the repetitions, so that every run reports on the same migrations.
func (b *bench) reportSpeed() {
	add, remove := b.adds[0], b.removes[0]
	seconds := (add.took + remove.took).Seconds()
	bytes := add.bytes + remove.bytes
	b.Metric("records moved", (add.records+remove.records)/seconds, "1/s")
	b.Metric("memory moved", bytes/(1<<20)/seconds, "MiB/s")
	b.Metric("data moved", bytes/1e6/seconds, "MB/s")
	b.Metric("slots moved in", seconds, "s")
}

func ratio(a, b time.Duration) float64 { return float64(a) / float64(max(b, 1)) }

// compare describes the boards and rooms that differ from the preloaded data.
func (b *bench) compare(ctx context.Context) (wrong []string, err error) {
	if wrong, err = b.ranked.Compare(ctx, b.Cluster); err != nil {
		return nil, err
	}
	backend, err := b.Cluster.Dial(ctx, 0, client.Options{})
	if err != nil {
		return nil, err
	}
	defer backend.Close()
	for i := range b.options.Rooms {
		room, err := backend.Join(ctx, roomName(i), client.JoinOptions{})
		if err != nil {
			return nil, err
		}
		page, err := room.History(ctx, 1, 2, false)
		if err != nil {
			return nil, err
		}
		if len(page.Messages) != 1 || page.Messages[0].Content != roomName(i) {
			wrong = append(wrong, fmt.Sprintf("%s has %+v", roomName(i), page.Messages))
		}
		if err := room.Leave(ctx); err != nil {
			return nil, err
		}
	}
	return wrong, nil
}
