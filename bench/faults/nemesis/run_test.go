package nemesis

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/internal/lan"
	"github.com/thronggrid/throng/bench/internal/power"
	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

func TestFaultFloors(t *testing.T) {
	good := Defaults()
	if faults, sorts := good.faultsMin(); faults != 60 || sorts != 8 {
		t.Errorf("ten minutes want %d faults of %d sorts", faults, sorts)
	}
}

func TestSlowRunContinues(t *testing.T) {
	for _, c := range []struct {
		minutes, faults, sorts int
		want                   bool
	}{{2, 18, 8, true}, {3, 18, 8, false}, {3, 17, 8, true}, {6, 18, 7, true}, {7, 17, 8, false}} {
		b := &bench{options: &Options{Minutes: 3}}
		for i := range c.faults {
			b.faults = append(b.faults, report.Fault{Sort: fmt.Sprint(i % c.sorts)})
		}
		if b.needsRound(time.Duration(c.minutes)*time.Minute) != c.want {
			t.Errorf("%+v", c)
		}
	}
}

// The random schedule includes every fault kind. Concurrent faults hit different nodes. Faults that must run alone are
// never combined. Faults that wipe a node are spaced out.
func TestDeckDealsAllSorts(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	w := &world{nodes: 5, database: &postgres.Server{}, damage: new(fileDamage)}
	d := newDeck(w.faultKinds(), random)
	seen := map[string]int{}
	shards, most := 0, 0 // shards added minus shards removed, and its peak
	pairs, wipedAt := 0, -apart
	for at := time.Duration(0); at < time.Hour; at += 10 * time.Second {
		faults, databases := d.draw(random, 5, at), 0
		for _, h := range faults {
			if seen[h.kind.name]++; h.node < 1 || h.node > 5 || h.lasts < h.kind.least {
				t.Errorf("%+v", h)
			}
			switch h.kind.name {
			case addsShard:
				shards++
			case removesShard:
				shards--
			}
			most = max(most, shards, -shards)
			if h.kind.database {
				databases++
			}
			if h.kind.alone && len(faults) > 1 {
				t.Errorf("%s is not alone", h.kind.name)
			}
			if h.kind.wipes() {
				if at-wipedAt < apart {
					t.Errorf("wiped at %v and %v", wipedAt, at)
				}
				wipedAt = at
			}
		}
		if first := at == 0; first && (databases != 1 || len(faults) != 2) || databases > 1 {
			t.Errorf("%v: %d faults of the database, of %d", at, databases, len(faults))
		}
		if len(faults) == 2 {
			if pairs++; faults[0].node == faults[1].node {
				t.Error("two faults on one node")
			}
		}
	}
	if most > 2 {
		t.Errorf("%d shards more or less: as many must go as come", most)
	}
	if pairs == 0 || len(seen) != len(w.faultKinds()) || len(seen) < sortsMin {
		t.Errorf("%d pairs, %v", pairs, seen)
	}
	pairs = 0
	for range 100 {
		faults := d.draw(random, 3, 0)
		if len(faults) > 1 {
			pairs++
		}
		taken := slices.DeleteFunc(faults, func(h plannedFault) bool { return h.kind.order || h.kind.database })
		if len(taken) > 1 {
			t.Error("two faults at once, of three nodes")
		}
	}
	if pairs == 0 {
		t.Error("no fault comes beside an order")
	}
	for name, b := range bugs() {
		if kinds := showing(name, w.faultKinds()); len(kinds) != len(b.shown) {
			t.Errorf("%s is shown by %d kinds of faults, want %q", name, len(kinds), b.shown)
		}
	}
}

// A run that has enough faults to pass has had the faults of all nodes, a returning primary and damaged files.
func TestTenMinutesIncludeTheFaultsOfAllNodes(t *testing.T) {
	o := Defaults()
	faults, _ := o.faultsMin()
	w := &world{nodes: o.Nodes, database: &postgres.Server{}, disks: make([]*power.Disk, o.Nodes),
		damage: new(fileDamage)}
	for seed := range uint64(1000) {
		random := rand.New(rand.NewPCG(seed, 0))
		d := newDeck(w.faultKinds(), random)
		var drawn []string
		for len(drawn) < faults {
			for _, h := range d.draw(random, o.Nodes, time.Duration(len(drawn))*10*time.Second) {
				drawn = append(drawn, h.kind.name)
			}
		}
		for _, name := range []string{allDisksSlow, allSetBack, allStalling, primaryReturns, filesDamaged,
			filesDamagedAndOff} {
			if !slices.Contains(drawn, name) {
				t.Errorf("seed %d: never %s", seed, name)
			}
		}
	}
}

func TestWatchTellsWindowsApart(t *testing.T) {
	w := newWatch()
	before := time.Now().Add(-time.Second)
	a, both := w.open([]string{"x"}), w.open([]string{"x", "y"})
	w.ack("x", before) // sent before the fault, so it does not prove recovery
	if missing := w.missing(a); missing != "x accepted no write" {
		t.Errorf("a write from before counts: %q", missing)
	}
	w.ack("x", time.Now())
	if missing := w.missing(a); missing != "only 2 writes were acknowledged" {
		t.Errorf("a few writes do: %q", missing)
	}
	for range windowWritesMin - 2 {
		w.ack("x", time.Now())
	}
	if w.missing(a) != "" || w.missing(both) != "y accepted no write" {
		t.Error("a write does not count")
	}
	if w.failed("x", fault.New(fault.Unavailable, "no leader")) {
		t.Error("a failure is unknown")
	}
	if !w.failed("x", &fault.Error{Code: fault.DeadlineExceeded, Unknown: true}) {
		t.Error("unknown is a failure")
	}
	w.close(a)
	w.ack("x", time.Now())
	if a.ops != windowWritesMin || a.errors["UNAVAILABLE"] != 1 ||
		a.errors["DEADLINE_EXCEEDED (unknown)"] != 1 {
		t.Errorf("%+v", a)
	}
	acked, unknown, _, unexpected, _ := w.totals()
	if acked != windowWritesMin+1 || unknown != 1 || unexpected != 0 {
		t.Errorf("%d acknowledged, %d unknown, %d unexpected", acked, unknown, unexpected)
	}
	w.failed("x", fault.New(fault.NotFound, "no such board"))
	w.failed("x", errors.New("bad frame"))
	w.failed("x", &fault.Error{Code: fault.Aborted, Unknown: true, Message: "forgotten"})
	if _, _, _, unexpected, texts := w.totals(); unexpected != 3 || len(texts) != 3 {
		t.Errorf("%d unexpected: %q", unexpected, texts)
	}
}

// The watch records the longest time without a write to a board or room, including the time before the first write and
// after the last.
func TestWatchRecordsLongestGap(t *testing.T) {
	second := func(n int) time.Time { return time.Unix(int64(n), 0) }
	for want, writes := range map[time.Duration][]int{
		9 * time.Second: {9, 10, 15}, 6 * time.Second: {5, 11, 15}, 14 * time.Second: {1, 15},
	} {
		x := &window{last: map[string]time.Time{"x": second(0), "y": second(0)}}
		for n := range 15 {
			x.noteWrite("y", second(n))
		}
		for _, n := range writes {
			x.noteWrite("x", second(n))
		}
		if x.silent != want || x.where != "x" {
			t.Errorf("%v: %s was silent for %v, want %v", writes, x.where, x.silent, want)
		}
	}
}

// The benchmark fails if a leaderboard or room accepts no write for 15 s. Two concurrent node faults extend that limit,
// because they can leave a shard without a quorum. A database fault does not extend it.
func TestSilenceIsBounded(t *testing.T) {
	one := []plannedFault{{lasts: 5 * time.Second}}
	database := plannedFault{kind: faultKind{database: true}, lasts: 5 * time.Second}
	for _, c := range []struct {
		hits   []plannedFault
		silent time.Duration
		ok     bool
	}{
		{one, 14 * time.Second, true}, {one, 16 * time.Second, false},
		{append(one, one...), 19 * time.Second, true}, {append(one, one...), 21 * time.Second, false},
		{[]plannedFault{database, one[0]}, 16 * time.Second, false},
	} {
		b := &bench{options: &Options{}}
		if b.noteSilence(c.hits, &window{silent: c.silent}); c.ok != (len(b.stalled) == 0) {
			t.Errorf("%d faults, silent for %v: %q", len(c.hits), c.silent, b.stalled)
		}
	}
}

func TestTallyAddsUpOverRestarts(t *testing.T) {
	y := newCounters(2)
	for _, n := range []float64{3, 5, 1, 2} { // the drop from 5 to 1 simulates a node restart
		y.add(0, map[string]float64{"x": n})
	}
	y.add(1, map[string]float64{"x": 10})
	if y.sums["x"] != 17 {
		t.Error(y.sums)
	}
}

func TestGhostsAndThoseWhoAreMissing(t *testing.T) {
	ids := func(n ...grid.SessionID) []grid.SessionID { return n }
	if wrong := compare(ids(1, 2), ids(1, 2)); wrong != "" {
		t.Error(wrong)
	}
	for want, got := range map[string][]grid.SessionID{
		"stale session": ids(1, 2, 3), "missing session": ids(1), "duplicate": ids(1, 1, 2),
	} {
		if wrong := compare(got, ids(1, 2)); !strings.Contains(wrong, want) {
			t.Errorf("%v: %q", got, wrong)
		}
	}
}

// Wrong replies and node failures are recorded for the report. Other errors abort the run.
func TestFindingsAreNoErrors(t *testing.T) {
	b := &bench{options: &Options{}, watch: newWatch()}
	failed := fmt.Errorf("after a fault: %w", fails(&process.Node{}, errors.New("it ended")))
	if err := b.noteFinding(t.Context(), failed); err != nil || len(b.ended) != 1 || !b.bad() {
		t.Errorf("a node that failed: %v, %q", err, b.ended)
	}
	answer := fmt.Errorf("create a board: %w", fault.New(fault.Internal, "no"))
	if err := b.noteFinding(t.Context(), answer); err != nil {
		t.Error(err)
	}
	if _, _, _, unexpected, _ := b.watch.totals(); unexpected != 1 {
		t.Errorf("%d unexpected answers", unexpected)
	}
	refused := fmt.Errorf("node 1: %w", refusal{errors.New("INTERNAL: no")})
	if err := b.noteFinding(t.Context(), refused); err != nil || len(b.undone) != 1 {
		t.Errorf("an order that was refused: %v, %q", err, b.undone)
	}
	if err := b.noteFinding(t.Context(), errors.New("no such file")); err == nil {
		t.Error("an error of the bench itself is lost")
	}
}

// A run with too little activity fails, and each kind of violation fails its own check.
func TestVerdict(t *testing.T) {
	rules, err := lan.NewRules(3)
	if err != nil {
		t.Fatal(err)
	}
	fresh := func() *bench {
		w := &world{rules: rules, database: &postgres.Server{},
			damage: &fileDamage{files: 1, periods: &periodLoad{renamed: 1}}}
		o := Defaults()
		o.Minutes = 0.1
		b := &bench{
			options: &o, Runner: &runner.Runner{Report: report.New("nemesis")},
			watch: newWatch(), counters: newCounters(3),
			crowd: &crowd{}, world: w, snapshotsMin: 1,
			faults: []report.Fault{{Sort: wiped, NextWrite: 0.1, AllWrites: 0.5}, {Sort: databaseKilled}},
			before: 100, worked: time.Second, batches: 1, tournamentsEnded: 1, matchStats: matchStats{compared: 1},
		}
		for range 100/rateShare + 1 {
			b.watch.ack("x", time.Now())
		}
		b.counters.sums[electionsMetric], b.counters.sums[installedMetric] = 1, 1
		return b
	}
	good := fresh()
	if good.conclude(); !good.OK {
		t.Fatalf("%+v", good.Checks)
	}
	for check, spoil := range map[string]func(*bench){
		"every history is that of a board":                 func(b *bench) { b.found.illegal++ },
		"every history was checked to its end":             func(b *bench) { b.found.unknown++ },
		"no acknowledged write lost":                       func(b *bench) { b.found.lost++ },
		"no write done twice":                              func(b *bench) { b.found.doubled++ },
		"nobody hears a group or party who is outside":     func(b *bench) { b.found.leaked++ },
		"members agree on who is in a party, and leads it": func(b *bench) { b.found.apart++ },
		"nobody meets who has blocked him":                 func(b *bench) { b.found.bypassed++ },
		"a party was looked at":                            func(b *bench) { b.crowd.partyLoad = &partyLoad{} },
		"those present are those who should be":            func(b *bench) { b.ghosts = []string{"x"} },
		"every error was one that may be":                  func(b *bench) { b.watch.noteUnexpected("x") },
		"every node ran when it was to":                    func(b *bench) { b.ended = []string{"x"} },
		"writes soon went on after every fault":            func(b *bench) { b.stalled = []string{"x"} },
		"every order was carried out, to its end":          func(b *bench) { b.undone = []string{"x"} },
		"every shard has all its replicas in the end":      func(b *bench) { b.short = []string{"x"} },
		"all replicas are equal in the end":                func(b *bench) { b.unequal = []string{"x"} },
		"no replica stayed damaged or empty":               func(b *bench) { b.unrepaired = []string{"x"} },
		"files were damaged":                               func(b *bench) { b.world.damage.files = 0 },
		"the players of closed periods changed":            func(b *bench) { b.world.damage.periods.renamed = 0 },
		"faults enough, of sorts enough":                   func(b *bench) { b.faults = nil },
		"writes kept coming":                               func(b *bench) { b.worked *= 2 },
		"the planted bug was found":                        func(b *bench) { b.options.Break = "ack-early" },
		"objects were written":                             func(b *bench) { b.batches = 0 },
		"the database failed":                              func(b *bench) { b.faults = b.faults[:1] },
		"tournaments ended":                                func(b *bench) { b.tournamentsEnded = 0 },
		"authoritative matches went on":                    func(b *bench) { b.matchStats.compared = 0 },
		"leaders changed":                                  func(b *bench) { clear(b.counters.sums) },
		"snapshots were installed":                         func(b *bench) { b.counters.sums[installedMetric] = 0 },
	} {
		b := fresh()
		spoil(b)
		b.conclude()
		failed := false
		for _, c := range b.Checks {
			failed = failed || c.Name == check && !c.OK
		}
		if !failed || b.OK {
			t.Errorf("%q did not fail: %+v", check, b.Checks)
		}
	}
}
