package authoritative

import "github.com/thronggrid/throng/grid"

// Alone is a single-node Cluster for an in-memory grid. It is used to test script modules.
type Alone struct{}

// Self implements Cluster.
func (Alone) Self() grid.Origin { return grid.OriginOf(1, 1) }

// Leader implements Cluster.
func (Alone) Leader(grid.Slot) uint32 { return 1 }

// Leads implements Cluster.
func (Alone) Leads(grid.Slot) (leads, leased bool) { return true, true }

// Gateways implements Cluster.
func (Alone) Gateways(_ grid.Slot, _ []byte, out []uint32) []uint32 { return out }

// AfterPushes implements Cluster.
func (Alone) AfterPushes(_ uint32, done func()) { done() }

// Tell implements Cluster.
func (Alone) Tell(uint32, []byte) {}

// Call implements Cluster.
func (Alone) Call(_ uint32, _ []byte, done func([]byte, error)) { done(nil, errElsewhere) }
