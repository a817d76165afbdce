package meta

import (
	"slices"
	"testing"
)

// Node 4 was chosen to replace node 3, and refuses the copy.
func TestReplicaThatDoesNotFitGoesElsewhereIfItIsNeeded(t *testing.T) {
	for name, c := range map[string]struct {
		old     Node
		crowded []uint32
		want    []uint32 // nil to keep waiting
	}{
		"a repair":           {Node{State: Dead}, []uint32{4}, []uint32{1, 2, 5}},
		"a drain":            {Node{State: Live, Drains: true}, []uint32{4}, []uint32{1, 2, 5}},
		"balancing":          {Node{State: Live}, []uint32{4}, nil},
		"no node has room":   {Node{State: Dead}, []uint32{4, 5}, nil},
		"the copy goes well": {Node{State: Dead}, nil, nil},
	} {
		top := &Topology{Replicas: 3, Shards: []Shard{{Replicas: []uint32{1, 2, 4},
			Index: 1, Voters: []uint32{1, 2, 3}, Learners: []uint32{4}}}}
		for n := range uint32(5) {
			top.Nodes = append(top.Nodes, Node{Number: n + 1, State: Live})
		}
		c.old.Number = 3
		top.Nodes[2] = c.old
		var got []uint32
		for _, command := range Plan(top, World{Crowded: c.crowded}) {
			got = command.(*Place).Replicas
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the replicas become %v, want %v", name, got, c.want)
		}
	}
}
