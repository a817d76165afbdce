package fitness

import (
	"maps"
	"slices"

	"github.com/thronggrid/throng/shard/timeline"
)

// Report is a node's description of itself. A new field must come last, and be omitempty.
//
//codec:generate append=appendReport decode=decodeReport
type Report struct {
	Node uint32
	// Age is the report's age in µs when it is passed on.
	Age int64
	// Missing lists the nodes to which there is no working connection.
	Missing []uint32

	Serving   bool // the node takes players and reaches a majority
	LeadsMeta bool

	ClockShared bool // a majority of the nodes agrees with its system clock
	ClockWrong  bool

	SyncMin, SyncMax int64 // the shortest and longest recent sync of its log, in µs
	DiskSlow         bool

	Stalling bool `codec:"omitempty"` // its process keeps stalling
	// Restarting is set while the node starts or stops, or claims the next turn to restart.
	Restarting bool `codec:"omitempty"`

	NoDatabase bool `codec:"omitempty"` // it cannot use its database
	DiskLow    bool `codec:"omitempty"` // it refuses new data
	// Hindered means that IsAloneHindered has been true for a while.
	Hindered bool `codec:"omitempty"`
}

// Impaired reports whether the node should not lead, whatever its links.
func (r *Report) Impaired() bool {
	return r.ClockWrong || r.DiskSlow || r.Stalling || r.Hindered
}

// IsAloneHindered reports whether a node is missing the database or disk space, while at least half
// of the nodes serve with it.
func (all Reports) IsAloneHindered(node uint32) bool {
	isAlone := func(lacks func(*Report) bool) bool {
		serves := func(r *Report) bool { return r.Serving && !lacks(r) }
		return lacks(all[node]) && 2*count(slices.Collect(maps.Values(all)), serves) >= len(all)
	}
	return isAlone(func(r *Report) bool { return r.NoDatabase }) ||
		isAlone(func(r *Report) bool { return r.DiskLow })
}

// Message is a node's reply to a poll.
//
//codec:generate append=.Append decode=.Decode required=2
type Message struct {
	System  int64    // the sender's system clock, in µs
	Reports []Report // the sender's own, and any others that list a missing node
	// Reached is the sender's point, for the receiver to witness.
	Reached timeline.Point `codec:"inline"`
}

// Reports holds the current reports, by node.
type Reports map[uint32]*Report

// Broken returns the running nodes to which a node's link is broken. Both ends must say so, because
// nodes notice a crash at different times.
func (all Reports) Broken(node uint32) []uint32 {
	return slices.DeleteFunc(slices.Clone(all[node].Missing),
		func(other uint32) bool { return all[other] == nil || all.reaches(other, node) })
}

func (all Reports) reaches(from, to uint32) bool {
	return all[from] != nil && !slices.Contains(all[from].Missing, to)
}

// HasQuorum reports whether a node reaches a majority of the voters.
func (all Reports) HasQuorum(node uint32, voters []uint32) bool {
	return 2*count(voters, func(v uint32) bool { return all.reaches(node, v) }) > len(voters)
}

func count[T any](all []T, is func(T) bool) (n int) {
	for _, x := range all {
		if is(x) {
			n++
		}
	}
	return n
}
