// Package router implements grid.Shards for the whole cluster by sending each request to its
// shard's leader.
//
// Requests for locally led shards go straight to package host. Others are batched per node and sent
// on Flush. The leader returns the outcomes of each entry in one message. Outcomes identify
// requests by client, batch and index, so nothing is allocated per request.
//
// A request that fails because of a leader change or a lost connection is retried with its request
// ID until Options.Timeout. A command without an ID that may have executed is retried only if
// Options.Repeatable allows it; otherwise its outcome is reported as unknown.
//
// Leaders announce themselves when elected and when a peer connects, and refusals also name the
// leader. The higher term wins.
//
// Invariants:
//
//	I1  Every request that a client accepts is answered exactly once.
//	I2  A command is reported as failed only if it was not and will not be executed.
//	I3  A client's commands for one shard execute in order, as long as none fails.
//
// A client belongs to one goroutine, except for its in-flight batches, which have a lock. Router.mu
// guards the pending retries. These locks are never nested, or held while delivering outcomes or
// sending. One goroutine runs retries. Each other node's reads have their own queue and goroutines,
// and may be answered in any order (reads.go).
//
// The limits are NodeBytesMax, HeldBytesMax and ReadBytesMax.
package router
