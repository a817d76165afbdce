package accountcache

import (
	"time"

	"github.com/thronggrid/throng/grid"
)

const (
	// level is the feature level from which all nodes answer polls.
	level = 5

	// leaseTime is the length of a lease, and leaseWait adds an allowance for clock drift. They are
	// part of the protocol, because one node grants a lease and another may wait for its end.
	leaseTime = 1350 * time.Millisecond
	leaseWait = 1500 * time.Millisecond
	// tick is the longest wait of a poll for a change. A lease must outlast two polls.
	tick = 400 * time.Millisecond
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
	grants  []grant
}

// grant is a lease on one shard.
type grant struct {
	shard uint16
	term  uint64
}
