package follow

import (
	"time"
)

const (
	// FollowersMax is how many connections of one node are sure to be able to follow users.
	FollowersMax = 1<<(32-positionBits) - 1
	// InboxBytesMax limits the bytes of pushes queued for the followers on eight event loops.
	// Beyond it, status changes are dropped, and the affected statuses are fetched again later.
	InboxBytesMax = 16 << 20
	// RequestUsersMax limits the users in one presence.follow or presence.unfollow.
	RequestUsersMax = 100
	// ReplyBytesMax limits the statuses in the reply to one follow request.
	ReplyBytesMax = 4 << 20
	// RatedChanges is the number of status changes per second that a cluster is designed for. It is
	// not enforced. Every node receives every change, so more nodes do not raise it.
	RatedChanges = 250_000

	queriesMax    = 8192  // with this many queries in flight, new follows and refreshes wait
	heldMax       = 64    // status changes buffered per user while a read is in flight
	requestsTurn  = 64    // follow requests started per iteration of partition.run
	refreshesTurn = 1024  // stale users refreshed per iteration of partition.run
	unfollowsTurn = 4096  // follows of closed connections ended per iteration of partition.run
	scanTurn      = 16384 // users marked as stale after lost pushes per iteration of partition.run
	usersKept     = 512   // a cache that has held more users is released once it is empty
	bufferKept    = 4096  // lists with a larger capacity are not reused

	loadsMax    = 64          // slots being loaded into the mirror
	reloadPause = time.Second // the wait after a failed load
	fullPause   = time.Minute // the wait after a slot has exceeded its share

	// Without the mirror, a follow asks most nodes. A busy gateway therefore collects its queries.
	// Each flush adds to a debt, which drains in real time: queryCost per query, but at most
	// flushCostMax. While the debt exceeds flushBurst, queries wait, for at most flushCostMax.
	queryCost    = 4 * time.Millisecond
	flushCostMax = 100 * time.Millisecond
	flushBurst   = time.Second

	// rereadsMax limits the reads of stale users from other nodes, both in flight and per
	// refreshPause. It is low because after an election every node reads from the same new leader,
	// and a flood of reads could cause the next election.
	rereadsMax = 256
	// refreshPause is the interval at which stale users are read again.
	refreshPause = 50 * time.Millisecond

	// Status events are rate limited per followed user. Each event adds to the user's debt:
	// followerCost per follower, but at least eventCost. The debt drains in real time. While it
	// exceeds burstCost, the user's changes are combined into one later event.
	eventCost    = burstCost / 32
	followerCost = 5 * time.Microsecond
	burstCost    = 50 * time.Millisecond
	// dataBurstCost is the rate limiter's burst allowance for other data on status streams, such as
	// messages from scripts. Each partition has one. Excess data is dropped, so that it cannot
	// crowd out status events.
	dataBurstCost = time.Second
)
