package follow

import "time"

const (
	// FollowersMax is how many connections of one node can follow users.
	FollowersMax = 1<<(32-positionBits) - 1
	// InboxBytesMax limits the pushes that wait for a Tracker. Beyond it, status changes are
	// dropped and their slots are read again.
	InboxBytesMax = 16 << 20
	// RequestUsersMax limits the users in one presence.follow or presence.unfollow.
	RequestUsersMax = 100
	// ReplyBytesMax limits the statuses in the reply to one follow request.
	ReplyBytesMax = 4 << 20
	// RatedChanges is the number of status changes per second that a cluster is designed for. It is
	// not enforced. Every node receives every change, so more nodes do not raise it.
	RatedChanges = 250_000

	queriesMax    = 8192  // queries in flight above which no request or refresh starts
	heldMax       = 64    // changes of one user that wait for a read to finish
	requestsTurn  = 64    // follow requests started per turn
	refreshesTurn = 1024  // users read again per turn
	scanTurn      = 16384 // cached users that one turn compares with the slots that lost pushes
	bufferKept    = 4096  // lists with a larger capacity are not reused

	// rereadsMax limits concurrent reads of stale users. It is low because after an election every
	// node reads from the same new leader, and a flood of reads could cause the next election.
	rereadsMax = 64
	// refreshPause is the interval at which stale users are read again.
	refreshPause = 50 * time.Millisecond
	// A follow request waits for status changes that are on their way, with pauses that double from
	// pendingPause. It goes ahead without them after pendingRounds pauses, half a second in all.
	pendingPause  = 2 * time.Millisecond
	pendingRounds = 8

	// An event charges its user eventCost, or followerCost per follower if that is more. The debt
	// shrinks in real time. While it exceeds burstCost, the user's changes are combined.
	eventCost    = burstCost / 32
	followerCost = 5 * time.Microsecond
	burstCost    = 50 * time.Millisecond
	// Data that is sent to status streams has one debt for the whole node. Above dataBurstCost the
	// data is dropped, so that it cannot crowd out status events.
	dataBurstCost = time.Second
)
