package host

import (
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// TestAMinorityGoesOnAlone permanently loses three of five replicas. The more up-to-date survivor is forced to lead,
// and the other follows without losing data. The recovery can be repeated after a power loss.
func TestAMinorityGoesOnAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		defer c.close()
		for n := range uint32(5) {
			c.start(n+1, 1, 2, 3, 4, 5)
		}
		w := c.writes()
		time.Sleep(10 * time.Second)
		w.end()
		if w.done < 200 {
			t.Fatalf("%d writes were acknowledged", w.done)
		}
		c.agree(1, 2, 3, 4, 5)
		for n := range uint32(5) {
			c.crash(n + 1)
		}
		tails := [2]Tail{}
		for i := range tails {
			all, err := c.open(uint32(i + 1)).Tails()
			if err != nil || len(all) != 1 || len(all[0].Voters) != 5 || all[0].At == 0 {
				t.Fatalf("%+v, %v", all, err)
			}
			tails[i] = all[0]
		}
		best := uint32(1)
		if a, b := tails[0], tails[1]; b.Term > a.Term || b.Term == a.Term && b.Index > a.Index {
			best = 2
		}
		from, term := &tails[best-1], max(tails[0].Current, tails[1].Current)+1
		for range 2 {
			if err := c.hosts[best].ForceSoleVoter(from, term); err != nil {
				t.Fatal(err)
			}
			c.crash(best)
			c.open(best)
		}
		for n := range uint32(2) {
			if err := c.hosts[n+1].Start(0, nil); err != nil {
				t.Fatal(err)
			}
		}
		c.until("the leader", func() bool { n, _ := c.leader(); return n == best })
		if s, _ := c.hosts[best].Status(0); !same(s.Voters, []uint32{best}) || s.Term != term+1 {
			t.Errorf("%+v", s)
		}
		c.steer([]uint32{1, 2}, nil)
		caller := newCaller(t, c.hosts[best])
		caller.write("b", leaderboard.KindSubmit, submitBody("b", 1, 1))
		if got := caller.score("b", 1, grid.Leader); got < w.done+1 {
			t.Errorf("a score of %d, and %d writes were acknowledged", got, w.done+1)
		}
		c.agree(1, 2)
	})
}

// TestReformWithoutAReplica checks that a forced recovery restarts a group with an empty log if no replica survived,
// and that repeating the recovery changes nothing.
func TestReformWithoutAReplica(t *testing.T) {
	h := openShards(t, vfs.NewMem(), 1, nil)
	for range 2 {
		if err := h.ForceSoleVoter(&Tail{Group: 7}, 100); err != nil {
			t.Error(err)
		}
	}
	all, err := h.Tails()
	slices.SortFunc(all, func(a, b Tail) int { return a.Group - b.Group })
	want := Tail{Group: 7, Term: 100, Index: 1, Current: 100, Voters: []uint32{1}}
	if err != nil || len(all) != 2 || !reflect.DeepEqual(all[1], want) {
		t.Errorf("%+v, %v, want %+v", all, err, want)
	}
}
