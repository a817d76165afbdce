package cluster

import (
	"testing"

	"github.com/thronggrid/throng/shard/host"
)

func TestMergeRollbacks(t *testing.T) {
	held := host.Rollback{At: 20, To: 10, Holds: true}
	for name, c := range map[string]struct{ other, want host.Rollback }{
		"none":           {host.Rollback{}, held},
		"the same":       {host.Rollback{At: 20, To: 10}, held},
		"noticed later":  {host.Rollback{At: 21, To: 11}, host.Rollback{At: 21, To: 11, Holds: true}},
		"a separate one": {host.Rollback{At: 40, To: 30}, host.Rollback{At: 40, To: 30}},
	} {
		here, there := mergeRollbacks(held, c.other), mergeRollbacks(c.other, held)
		if here != c.want || there != c.want {
			t.Errorf("%s: the nodes get %+v and %+v, want %+v", name, here, there, c.want)
		}
	}
}

func TestCatchUpSkipsRetiredShards(t *testing.T) {
	old := inventory{tails: []host.Tail{{Group: 3, Term: 1, Index: 5, Voters: []uint32{1, 9}}}, isBehind: true}
	old.node.Number = 1
	if _, waitsFor := planCatchUp([]inventory{old}); waitsFor == nil {
		t.Error("it does not wait for the other voter")
	}
	if _, waitsFor := planCatchUp([]inventory{old, {retired: []uint32{3}}}); waitsFor != nil {
		t.Error(waitsFor)
	}
}
