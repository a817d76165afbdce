package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
)

// inject injects a fault or two, and waits until the cluster is healthy again.
func (b *bench) inject(ctx context.Context, r *round) error {
	b.counters.scrape(ctx, b.Cluster)
	faults := b.deck.draw(b.random, b.options.Nodes, time.Since(b.begin))
	if b.options.Break != "" {
		faults = []plannedFault{b.targetLeader(ctx, faults[0])}
	}
	if faults[0].kind.wipes() && b.counters.nodes[faults[0].node-1][snapshotsMetric] > 0 {
		b.snapshotsMin++
	}
	check := faults[0].kind.check
	if check != "" {
		b.awaitOK(ctx)
		defer b.awaitOK(ctx)
		faults[0] = b.targetLeader(ctx, faults[0])
	}
	// Ask the node before the victim, because some faults also hit the one after it.
	witness := b.Cluster.Nodes[(faults[0].node+b.options.Nodes-2)%b.options.Nodes]
	clean := witness.Healthy(ctx) == nil // or the status still shows an earlier fault
	b.underWay = describeRound(len(b.faults)+1, faults)
	began, status := time.Now(), b.watchStatus(ctx, witness, check)
	defer status.stop()
	var windows []*window
	var first time.Time // when the first fault took effect
	for i := range faults {
		windows = append(windows, b.watch.open(r.keys()))
		faults[i].at = time.Since(b.begin)
		if err := b.beginFault(ctx, faults, i); err != nil {
			return fmt.Errorf("%s %s: %w", faults[i].target(), faults[i].kind.name, err)
		}
		if i == 0 {
			first = time.Now()
		}
	}
	process.Pause(ctx, faults[0].lasts-time.Since(first))
	b.awaitService(ctx, &faults[0], began, status)
	if err := b.endInOrder(ctx, r, faults); err != nil {
		return err
	}
	b.awaitRecovery(ctx, r.allKeys())
	b.awaitAdmin(ctx)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	b.counters.scrape(ctx, b.Cluster)
	status.stop()
	if check != "" || clean && len(faults) == 1 {
		faults[0].named, faults[0].status = status.after, status.text
	}
	for i, x := range windows {
		b.watch.close(x)
		if !faults[i].refused {
			b.note(&faults[i], x)
		}
	}
	b.noteSilence(faults, windows[0])
	return nil
}

// awaitService keeps a lasting fault going until the cluster serves despite it, and has named it.
func (b *bench) awaitService(ctx context.Context, f *plannedFault, began time.Time, s *sighting) {
	if f.kind.check != "" {
		defer b.awaitNamed(f.kind.name, s)
	}
	if f.kind.everywhere {
		if err := b.world.awaitWrites(ctx, probeBoards, writeBoard); err != nil {
			b.stalled = append(b.stalled, fmt.Sprintf("all nodes %s: %v", f.kind.name, err))
		}
		f.lasts = time.Since(began)
	} else if f.kind.check != "" {
		f.service = b.awaitContained(ctx, f.kind.name, began, writeBoard)
	}
}

// beginFault starts a fault. Some faults are admin commands, which the cluster may reject while
// another fault is active. A rejected command does not count as a fault. Its end function still
// runs later, because the command may have been applied anyway.
func (b *bench) beginFault(ctx context.Context, faults []plannedFault, i int) error {
	h := &faults[i]
	err := h.kind.begin(ctx, b.world, b.node(h))
	if errors.As(err, new(refusal)) && isJustified(err, faults, i) {
		b.Logf("refused: %v", err)
		h.refused = true
		b.refused++
		return nil
	}
	return err
}

// isJustified reports whether another fault of the round explains the refusal of faults[i].
func isJustified(refused error, faults []plannedFault, i int) bool {
	if isForLackOfRoom(refused) {
		return slices.ContainsFunc(faults[:i],
			func(f plannedFault) bool { return f.kind.name == diskFull })
	}
	return len(faults) > 1 && mayRefuse(refused)
}

func describeRound(number int, faults []plannedFault) string {
	var all []string
	for _, f := range faults {
		all = append(all, f.target()+" "+f.kind.name)
	}
	return fmt.Sprintf("fault %d: %s", number, strings.Join(all, ", and "))
}

// noteSilence records a stall if a board or room went too long without a write.
func (b *bench) noteSilence(faults []plannedFault, x *window) {
	most := silentMax + b.options.Slack
	twoNodes := len(faults) > 1 && !slices.ContainsFunc(faults, hitsDatabase)
	// While every write takes seconds, the clients send too few to reach each board.
	if twoNodes || faults[0].kind.everywhere {
		most += faults[0].lasts
	}
	b.silent = max(b.silent, x.silent)
	if x.silent > most && len(b.stalled) == 0 {
		b.stalled = append(b.stalled, fmt.Sprintf("%s accepted no write for %.1f s after fault "+
			"%d; the limit is %.1f s", x.where, x.silent.Seconds(), len(b.faults), most.Seconds()))
	}
}

func (b *bench) node(h *plannedFault) *process.Node { return b.Cluster.Nodes[h.node-1] }

func (h *plannedFault) target() string {
	if h.kind.database || h.kind.everywhere {
		return "all nodes"
	}
	if h.kind.files {
		return "replicas"
	}
	return fmt.Sprintf("node %d", h.node)
}

func hitsDatabase(h plannedFault) bool { return h.kind.database }

// endInOrder ends the faults. It ends a database fault last, once all boards and rooms have
// accepted writes without the database.
func (b *bench) endInOrder(ctx context.Context, r *round, faults []plannedFault) error {
	at := slices.IndexFunc(faults, hitsDatabase)
	if at < 0 {
		return b.endFaults(ctx, faults)
	}
	if err := b.endFaults(ctx, slices.Concat(faults[:at], faults[at+1:])); err != nil {
		return err
	}
	b.awaitRecovery(ctx, r.keys())
	return b.endFaults(ctx, faults[at:at+1])
}

// endFaults ends faults concurrently, because one node's recovery may depend on the other's.
func (b *bench) endFaults(ctx context.Context, faults []plannedFault) error {
	return load.Each(ctx, len(faults), len(faults), func(i int) error {
		f := &faults[i]
		if err := f.kind.end(ctx, b.world, b.node(f)); err != nil {
			return fmt.Errorf("%s: end fault %q: %w", f.target(), f.kind.name, err)
		}
		return nil
	})
}

// awaitRecovery waits until every listed board, room or collection has accepted a new write, enough
// writes were acknowledged in total, and all nodes are ready.
func (b *bench) awaitRecovery(ctx context.Context, keys []string) {
	x := b.watch.open(keys)
	defer b.watch.close(x)
	timeout := recoveryTimeout + b.options.Slack
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for ctx.Err() == nil && b.watch.missing(x) != "" && len(b.world.ended()) == 0 {
		process.Pause(ctx, 5*time.Millisecond)
	}
	if b.ended = b.world.ended(); len(b.ended) > 0 {
		return
	}
	if what := b.watch.missing(x); what != "" {
		b.stalled = append(b.stalled, fmt.Sprintf("%s for %v after fault %d",
			what, timeout, len(b.faults)+1))
		return
	}
	if err := b.Cluster.Ready(ctx); err != nil {
		b.stalled = append(b.stalled, fmt.Sprintf("after fault %d: %v", len(b.faults)+1, err))
	}
}

func (b *bench) note(h *plannedFault, x *window) {
	f := report.Fault{
		At: h.at.Seconds(), Sort: h.kind.name, Target: h.target(),
		Operations: x.ops, NextWrite: -1, AllWrites: -1, Errors: x.errors,
		Service: h.service.Seconds(), Named: h.named.Seconds(), Status: h.status,
	}
	slowest := time.Duration(0)
	for _, took := range x.first {
		slowest = max(slowest, took)
		if f.NextWrite < 0 || took.Seconds() < f.NextWrite {
			f.NextWrite = took.Seconds()
		}
	}
	if len(x.first) >= len(x.last) {
		f.AllWrites = slowest.Seconds()
	}
	if b.faults = append(b.faults, f); len(b.faults) == 1 || x.ops < b.fewest {
		b.fewest = x.ops
	}
	saw := cmp.Or(f.Saw(), "no errors")
	b.Logf("fault %d, %.0f s: %s %s; %d writes, the first after %.2f s, "+
		"on every board and room after %.2f s; clients saw %s", len(b.faults), f.At, f.Target,
		f.Sort, f.Operations, f.NextWrite, f.AllWrites, saw)
}
