package nemesis

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

func (b *bench) conclude() {
	r := b.Report
	r.Faults = b.faults
	acked, unknown, errs, unexpected, texts := b.watch.totals()
	reconnects := b.crowd.reconnects()
	v := &b.found
	r.Metric("violations", float64(v.illegal+v.lost+v.doubled+len(b.ghosts)+unexpected), "")
	r.Metric("histories not checked to their end", float64(v.unknown), "")
	r.Metric("acknowledged writes lost", float64(v.lost), "")
	r.Metric("faults", float64(len(b.faults)), "")
	r.Metric("sorts of faults", float64(len(b.sorts())), "")
	r.Metric("writes acknowledged", float64(acked), "")
	r.Metric("writes of which clients never knew", float64(unknown), "")
	r.Metric("writes acknowledged while clients worked", b.rate(b.worked), "1/s")
	r.Metric("batches of objects acknowledged", float64(b.batches), "")
	r.Metric("fewest writes in a fault's window", float64(b.fewest), "")
	r.Metric("longest silence of a board or room", b.silent.Seconds(), "s")
	b.times(r)
	for _, code := range slices.Sorted(maps.Keys(errs)) {
		r.Metric("errors "+code, float64(errs[code]), "")
	}
	r.Metric("orders refused, beside another fault", float64(b.refused), "")
	r.Metric("connections made again", float64(reconnects.Total), "")
	r.Metric("sessions resumed", float64(reconnects.Resumed), "")
	elections, installed := b.counters.sums[electionsMetric], b.counters.sums[installedMetric]
	r.Metric("elections", elections, "")
	r.Metric("snapshots installed", installed, "")
	counts := b.world.rules.Counts()
	r.Metric("packets thrown away", float64(counts.Dropped), "")
	r.Metric("packets delayed", float64(counts.Delayed), "")

	r.Check("every history is that of a board", v.illegal == 0, "%d not linearizable", v.illegal)
	r.Check("every history was checked to its end", v.unknown == 0, "%d timed out", v.unknown)
	r.Check("no acknowledged write lost", v.lost == 0, "%d lost", v.lost)
	r.Check("no write done twice", v.doubled == 0, "%d doubled", v.doubled)
	r.Check("nobody hears a group or party who is outside", v.leaked == 0, "%d messages",
		v.leaked)
	r.Check("members agree on who is in a party, and leads it", v.apart == 0, "%d mismatches",
		v.apart)
	r.Check("nobody meets who has blocked him", v.bypassed == 0, "%d times", v.bypassed)
	if v.bad() {
		r.Check("what did not hold", false, "%s", examples(v.texts))
	}
	r.Check("those present are those who should be", len(b.ghosts) == 0, "%s", examples(b.ghosts))
	r.Check("every error was one that may be", unexpected == 0, "%d unexpected: %s", unexpected,
		examples(texts))
	r.Check("every node ran when it was to", len(b.ended) == 0, "%s", examples(b.ended))
	r.Check("writes soon went on after every fault", len(b.stalled) == 0, "%s",
		examples(b.stalled))
	r.Check("every order was carried out, to its end", len(b.undone) == 0, "%s",
		examples(b.undone))
	r.Check("every shard has all its replicas in the end", len(b.short) == 0, "%s",
		examples(b.short))
	r.Check("all replicas are equal in the end", len(b.unequal) == 0, "%s", examples(b.unequal))
	b.reportDamage(r)
	if b.options.Break != "" {
		shown := v.illegal + v.lost + v.doubled
		r.Check("the planted bug was found", shown > 0, "%s caused %d violations", b.options.Break,
			shown)
	}
	r.Check("the status named each lasting fault, and was OK without one", len(b.misreported) == 0,
		"%s", examples(b.misreported))
	if c := b.calm; b.options.Calm {
		r.Check("no leader moved", c.polls > 0 && c.terms == c.first, "%d elections in %d polls",
			c.terms-c.first, c.polls)
	} else {
		b.floors(r, elections, installed)
	}
}

// reportDamage adds the results of a run that damages files.
func (b *bench) reportDamage(r *report.Report) {
	d := b.world.damage
	if d == nil {
		return
	}
	r.Metric("files damaged", float64(d.files), "")
	r.Check("no replica stayed damaged or empty", len(b.unrepaired) == 0, "%s",
		examples(b.unrepaired))
}

// rate returns the acknowledged writes per second, given the time that clients were running.
func (b *bench) rate(worked time.Duration) float64 {
	if worked <= 0 {
		return 0
	}
	acked, _, _, _, _ := b.watch.totals()
	return float64(acked) / worked.Seconds()
}

// floors checks that the run had enough faults, writes and other activity to be meaningful. It does
// nothing if the run has already failed, because a failed run ends early.
func (b *bench) floors(r *report.Report, elections, installed float64) {
	if !r.OK {
		return
	}
	faults, sorts := b.options.faultsMin()
	r.Check("faults enough, of sorts enough", b.enoughFaults(),
		"%d faults, minimum %d; %d kinds, minimum %d; seed %d", len(b.faults), faults,
		len(b.sorts()), sorts, b.options.Seed)
	rate, slowest := b.rate(b.worked), b.before/rateShare
	r.Check("writes kept coming", rate >= slowest,
		"%.0f/s; %.0f before the first fault, minimum %.1f", rate, b.before, slowest)
	least := float64(len(b.faults)) / faultsPerElection
	r.Check("leaders changed", elections >= least, "%g elections, minimum %g", elections, least)
	snapshotsMin := max(b.snapshotsMin, len(b.faults)/faultsPerSnapshot)
	r.Check("snapshots were installed", installed >= float64(snapshotsMin),
		"%g, minimum %d; %d wiped nodes had a snapshot", installed, snapshotsMin, b.snapshotsMin)
	if p := b.crowd.partyLoad; p != nil {
		r.Check("a party was looked at", p.checked > 0, "%d times", p.checked)
	}
	if d := b.crowd.turnUsers; d != nil {
		r.Check("both players of a turn-based match moved", min(d[0].made, d[1].made) > 0,
			"%d and %d times", d[0].made, d[1].made)
	}
	if q := b.crowd.queue; q != nil {
		r.Check("tickets were matched", q.matches > 0, "%d", q.matches)
	}
	r.Check("tournaments ended", b.tournamentsEnded > 0, "%d callbacks ran", b.tournamentsEnded)
	f, resumedMin := b.matchStats, len(b.faults)/faultsPerResume
	r.Check("authoritative matches went on", f.compared > 0 && f.resumed >= resumedMin,
		"%d runs compared; %d moves, %d of them from a checkpoint, minimum %d", f.compared,
		f.moves, f.resumed, resumedMin)
	if d := b.world.damage; d != nil {
		p := d.periods
		r.Check("files were damaged", d.files > 0, "%d files", d.files)
		r.Check("the players of closed periods changed", p.renamed+p.deletions > 0,
			"%d renames and %d deletions in %d periods", p.renamed, p.deletions, len(p.ends))
	}
	b.recordsFloors(r)
}

// recordsFloors checks that objects were written and that database faults occurred.
func (b *bench) recordsFloors(r *report.Report) {
	if b.world.database == nil {
		return
	}
	// A round counts as recovered only after a batch of object writes is acknowledged, so each
	// round has at least one such batch.
	r.Check("objects were written", b.batches >= len(b.rounds) && b.batches > 0,
		"%d batches were acknowledged in %d rounds", b.batches, len(b.rounds))
	if b.crowd.diary != nil {
		evicted, loaded := b.counters.sums[evictionsMetric], b.counters.sums[loadsMetric]
		r.Check("chats were evicted and loaded", min(evicted, loaded) > 0,
			"%g and %g times", evicted, loaded)
	}
	if g := b.crowd.groupLoad; g != nil {
		r.Check("a group was heard by its members", g.checked > 0, "%d times", g.checked)
	}
	sorts := b.sorts()
	failed := sorts[databaseKilled] + sorts[databaseRestarted] + sorts[primaryReturns]
	least := max(1, len(b.faults)/faultsPerDatabase)
	r.Check("the database failed", failed >= least, "%d times, minimum %d", failed, least)
}

func (b *bench) sorts() map[string]int {
	n := map[string]int{}
	for _, f := range b.faults {
		n[f.Sort]++
	}
	return n
}

func (b *bench) times(r *report.Report) {
	took := map[string][]float64{}
	for _, f := range b.faults {
		took[f.Sort] = append(took[f.Sort], f.AllWrites)
	}
	for _, sort := range slices.Sorted(maps.Keys(took)) {
		all := took[sort]
		slices.Sort(all)
		if all[0] < 0 {
			all[0] = math.NaN() // writes never resumed after one fault
		}
		r.Metric(sort+": writes go on everywhere, p50", report.Median(all), "s")
		r.Metric(sort+": writes go on everywhere, max", all[len(all)-1], "s")
	}
}
