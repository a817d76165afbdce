package host

import "github.com/hashicorp/raft"

// Hook is an optional extension of raft.Transport that lets the host observe and filter Raft's
// messages. For a transport without it, each replica runs an extra goroutine to do so.
//
// The host calls Screen, OnAnswer and TrackFreshness once each, before it starts Raft.
type Hook interface {
	// Screen registers a filter that the transport calls for each incoming Raft request. If the
	// filter returns an error, the request fails without reaching Raft. The filter must not block.
	Screen(screen func(command any) error)
	// OnAnswer registers a callback that the transport calls when a pipelined AppendEntries request
	// gets a reply or fails, before Raft sees the result. The callback must not block. Leader
	// leases are measured from answered.Start(), so that time must not be later than the moment the
	// request was sent.
	OnAnswer(see func(from raft.ServerID, answered raft.AppendFuture))
	// TrackFreshness registers two callbacks that let followers measure how stale their state is.
	// On the leader, the transport calls newest to get the commit index, which is 0 without a
	// lease. On a follower, it passes that index to observe, along with a local time (µs) from
	// before the leader read the index. Both callbacks run on any goroutine and must not block.
	TrackFreshness(newest func() uint64, observe func(index uint64, before int64))
	// Hurry(true) notifies the transport that a read is waiting for heartbeat replies. At other
	// times the transport may delay heartbeats slightly.
	Hurry(on bool)
	// Storing notifies the transport that Raft, as a follower, is storing entries from the leader
	// of a term. Until it is called with 0, the transport may accept that leader's heartbeats.
	Storing(term uint64)
	// Inject passes a request to the local Raft instance as if another node had sent it. Inject
	// returns once Raft has received the request, or the transport is closed.
	Inject(raft.RPC)
}
