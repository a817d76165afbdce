package nemesis

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// writeReplicas creates three replicas. They share all segments except one, which only the first has.
func writeReplicas(t *testing.T, shared int) []replicaFiles {
	all := make([]replicaFiles, replicas)
	for i := range all {
		all[i].dir = t.TempDir()
		for period := min(i, 1); period <= shared; period++ {
			content := fmt.Append(nil, "period ", period)
			if err := os.WriteFile(filepath.Join(all[i].dir, segmentName(content)), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	verifyAll(t, all)
	return all
}

func verifyAll(t *testing.T, all []replicaFiles) {
	for i := range all {
		if err := all[i].verify(); err != nil {
			t.Fatal(err)
		}
	}
}

func intactNames(all []replicaFiles) (names []string) {
	for _, r := range all {
		names = append(names, r.intact...)
	}
	slices.Sort(names)
	return names
}

func TestDamageLeavesAnIntactCopy(t *testing.T) {
	const shared = 3
	kinds := map[string]bool{}
	everyReplicaHit := false
	for seed := range uint64(30) {
		random := rand.New(rand.NewPCG(seed, 0))
		all := writeReplicas(t, shared)
		if err := checkComplete(all, shared); err != nil {
			t.Fatal(err)
		}
		before := intactNames(all)
		victims := chooseVictims(random, all, shared+1)
		dirs := map[string]bool{}
		for _, path := range victims {
			done, err := damageFile(random, path)
			if err != nil {
				t.Fatal(err)
			}
			kinds[strings.Fields(done)[0]] = true
			dirs[filepath.Dir(path)] = true
		}
		everyReplicaHit = everyReplicaHit || len(dirs) == replicas
		verifyAll(t, all)
		after := intactNames(all)
		if len(after) != len(before)-len(victims) {
			t.Errorf("seed %d: %d of %d files are intact after %d were damaged",
				seed, len(after), len(before), len(victims))
		}
		if !slices.Equal(slices.Compact(before), slices.Compact(after)) {
			t.Errorf("seed %d: a period has no intact copy", seed)
		}
		if checkComplete(all, shared) == nil {
			t.Errorf("seed %d: the damaged replicas pass as complete", seed)
		}
	}
	if len(kinds) != 3 || !everyReplicaHit {
		t.Errorf("the kinds of damage are %v; all replicas were hit at once: %v", kinds, everyReplicaHit)
	}
}

func TestPeriodsAreCompared(t *testing.T) {
	const end = 100
	type records = []leaderboard.Record
	for name, c := range map[string]struct {
		change func(*periodPlayer, records) records // of the last player
		ok     bool
	}{
		"as acknowledged":   {func(_ *periodPlayer, r records) records { return r }, true},
		"missing":           {func(_ *periodPlayer, r records) records { return r[:1] }, false},
		"perhaps deleted":   {func(x *periodPlayer, r records) records { x.leaving = true; return r[:1] }, true},
		"deleted, but back": {func(x *periodPlayer, r records) records { x.deleted = true; return r }, false},
		"another score":     {func(_ *periodPlayer, r records) records { r[1].Score--; return r }, false},
		"another rank":      {func(_ *periodPlayer, r records) records { r[1].Rank++; return r }, false},
		"other metadata":    {func(_ *periodPlayer, r records) records { r[1].Metadata = "?"; return r }, false},
		"never written":     {func(x *periodPlayer, r records) records { clear(x.scores); return r }, false},
		"an old name":       {func(x *periodPlayer, r records) records { x.name = "new"; return r }, false},
		"perhaps renamed": {func(x *periodPlayer, r records) records {
			x.possibleNames = []string{"new"}
			r[1].Username = "new"
			return r
		}, true},
	} {
		var p periodLoad
		var all records
		for i, username := range []string{"ann", "bob"} {
			r := leaderboard.Record{Owner: grid.ID{byte(i + 1)}, Rank: i + 1, Score: int64(9 - i),
				Username: username}
			all = append(all, r)
			x := &periodPlayer{id: r.Owner, name: username, scores: map[int64]int64{end: r.Score}}
			p.players = append(p.players, x)
		}
		all = c.change(p.players[1], all)
		v := p.compareScores(end, all)
		err := p.compareNames(all)
		if ok := !v.bad() && err == nil; ok != c.ok {
			t.Errorf("%s: %q, %v", name, v.texts, err)
		}
	}
}

// Even a run with only a few faults must damage files.
func TestSecondDrawDamagesFiles(t *testing.T) {
	w := &world{nodes: 3, database: new(postgres.Server), damage: new(fileDamage)}
	for seed := range uint64(100) {
		random := rand.New(rand.NewPCG(seed, 0))
		d := newDeck(w.faultKinds(), random)
		first, second := d.draw(random, w.nodes, 0), d.draw(random, w.nodes, 0)
		if !first[0].kind.database || !second[0].kind.files {
			t.Errorf("seed %d begins with %q and %q", seed, first[0].kind.name, second[0].kind.name)
		}
	}
}
