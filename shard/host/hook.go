package host

import "github.com/hashicorp/raft"

// Hook is what a transport may offer beside raft.Transport. Then no goroutine is needed
// between it and Raft; without, a replica costs one more.
type Hook interface {
	// Screen sets a function that sees each request before Raft gets it, on the goroutine that
	// delivers it, which it does not block. If it returns an error, that is the answer,
	// and Raft does not get the request. It is called once, before Consumer.
	Screen(screen func(command any) error)
	// OnAnswer sets a function that sees each answer or failure of a pipeline before Raft
	// does, on a goroutine that it does not block. It is called once, before Consumer. The
	// future's Start is when the request was sent, or earlier.
	OnAnswer(see func(from raft.ServerID, answered raft.AppendFuture))
	// TrackFreshness lets followers know how old their state is. Newest returns the newest commit
	// index that may have been acknowledged to anybody, if this node is surely the leader, else 0.
	// Observe is given what the leader's newest has returned, and a time of this node's clock, µs,
	// before that. It is called once, before Consumer; the functions are called on any goroutine,
	// which they do not block.
	TrackFreshness(newest func() uint64, observe func(index uint64, before int64))
	// Hurry says whether somebody waits for the answers to heartbeats. While nobody does
	// they may take a little longer.
	Hurry(on bool)
	// Inject hands Raft a request as if a node had sent it. It returns once Raft has taken
	// it, or the transport is closed.
	Inject(raft.RPC)
}
