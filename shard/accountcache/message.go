package accountcache

import (
	"time"

	"github.com/thronggrid/throng/grid"
)

const (

	// leaseTime is the length of a lease, and leaseWait adds an allowance for clock drift. They are
	// part of the protocol, because one node grants a lease and another may wait for its end.
	leaseTime = 1350 * time.Millisecond
	leaseWait = 1500 * time.Millisecond
	// A poll waits for a change until the next tick, and a lease must outlast two polls. Ticks fall
	// on multiples of this interval, like Raft's idle heartbeats, so that they share wakeups.
	tick = 500 * time.Millisecond
	// tickMin is the shortest interval, whatever the clock does.
	tickMin = 400 * time.Millisecond
)

// position is a place in one node's sequence of changes. As the body of a poll, it confirms the
// changes up to there.
//
//codec:generate command
type position struct {
	origin grid.Origin
	number uint64
}

// renewal is the reply to a poll.
//
//codec:generate reply
type renewal struct {
	at      position
	changed []byte `codec:"view"` // concatenated user ids; grid.AllAccounts may be among them
	table   uint64 // version of the slot table to which the grants apply
	grants  []grant
	// leaving lists the slots that the grants do not cover, because they are migrating.
	leaving []uint16 `codec:"omitempty"`
}

// grant is a lease on one shard.
type grant struct {
	shard uint16
	term  uint64
}
