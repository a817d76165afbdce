package meta

import (
	"slices"
	"testing"
)

func TestPlanDrainSpreadsReplicasAndChangesNothing(t *testing.T) {
	top := &Topology{Level: levelMigrations, Shards: []Shard{
		{Replicas: []uint32{1, 2, 3}}, {Replicas: []uint32{1, 2, 3}}, {Replicas: []uint32{2, 4, 5}},
	}}
	for n := range uint32(5) {
		top.Nodes = append(top.Nodes, Node{Number: n + 1, State: Live})
	}
	moves, err := top.PlanDrain(1)
	if err != nil || !slices.Equal(moves, []ReplicaMove{{0, 4}, {1, 5}}) {
		t.Errorf("the plan is %v, %v", moves, err)
	}
	if top.Nodes[0].Drains || !slices.Contains(top.Shards[0].Replicas, 1) {
		t.Error("the preview changed the topology")
	}
	top.Nodes[3].State, top.Nodes[4].State = Dead, Dead
	if _, err := top.PlanDrain(1); err == nil {
		t.Error("a drain without spare nodes was planned")
	}
}
