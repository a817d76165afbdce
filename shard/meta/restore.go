package meta

import (
	"errors"
	"fmt"
	"slices"
)

// Loaded records that a shard has loaded all its slots from the checkpoint that is being restored.
//
//codec:generate kind=KindLoaded append=.Append decode=.decode
type Loaded struct {
	Shard int `codec:"size"`
}

func (c *Loaded) check() error { return nil }

func (c *Loaded) apply(t *Topology, _ int64) (uint32, bool, error) {
	if next := t.Table.Loaded(c.Shard); next != nil {
		return t.replaceTable(next)
	}
	return 0, false, nil
}

// CheckSpread returns an error unless at least the given number of nodes are live, and all replicas
// are in their final places.
func (t *Topology) CheckSpread(nodes int) error {
	live := 0
	for i := range t.Nodes {
		if t.Nodes[i].State == Live {
			live++
		}
	}
	if live < nodes {
		return fmt.Errorf("%d of %d nodes are running: start the others with --join", live, nodes)
	}
	moving := slices.ContainsFunc(t.Shards, func(s Shard) bool { return !s.Settled() })
	if moving || len(Plan(t, World{})) > 0 { // World's zero time means that no node has timed out
		return errors.New("the replicas are being spread over the nodes")
	}
	return nil
}
