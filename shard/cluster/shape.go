package cluster

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/meta"
)

// Shape is the shard and replica count that a joining node expects of the cluster. Zero accepts any
// value.
type Shape struct {
	Shards, Replicas int `codec:"size"`
}

// Check refuses a node whose configuration does not fit the cluster.
func (s Shape) Check(t *meta.Topology) error {
	switch has := t.Table.Shards(); {
	// Compare shard counts only for the first table version. Resharding may change the count later.
	case s.Shards != 0 && s.Shards != has && t.Table.Version == 1:
		return fault.New(fault.FailedPrecondition, "the cluster was founded with %d shards, "+
			"not %d: leave --shards out", has, s.Shards)
	case s.Replicas != 0 && s.Replicas != t.Replicas:
		return fault.New(fault.FailedPrecondition, "the cluster was founded with %d replicas of "+
			"each shard, not %d: leave --replicas out", t.Replicas, s.Replicas)
	}
	return nil
}

// ErrNoGoModule refuses a node that would serve players without the game's hooks.
var ErrNoGoModule = fault.New(fault.FailedPrecondition, "the cluster runs a Go module and this "+
	"program has none, so it would skip the game's hooks: start the binary from 'throng build'")
