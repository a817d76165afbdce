// Package requests serves authenticated clients. It turns frames into shard operations and their
// outcomes into replies.
//
// # Request paths
//
// Frames are decoded in place in gnet's inbound buffer (serve.go). A write is staged on the loop's
// shard client, which is flushed at the end of the event (request.go), and its outcome becomes the
// reply (outcomes.go). Some writes are delayed for batching (linger.go). A local read is answered
// immediately, directly into the output buffer. Other reads wait for a leader or another node
// (remote.go), or span several slots (scatter.go). Stream messages are relayed without the log
// (relay.go).
//
// Blocking operations run on workers (blocking.go), as do hooks (hook.go). Meanwhile the
// connection's input is paused to preserve request order, but pushes continue. Closing the
// connection cancels an operation's context, but lets a script finish. Only pings in a translated
// protocol, such as Nakama's, skip the queue; package conns answers them.
//
// # Rate limits
//
// Each request draws from the connection's token bucket and from the user's, which loops share
// (admit.go, grid/core/rate). A rejection includes a retry delay, and a client far over the limit
// is disconnected. Match data costs a part of a request (cost.go). Reads also have a budget per
// loop turn.
//
// # Concurrency
//
// Loops and connections belong to the loop's goroutine, except for counters. Server is immutable,
// except for its atomic fields.
//
// # Invariants
//
//	I1  Each request is answered exactly once, unless its connection closes first.
//	I2  An outcome reaches only its own connection, and is dropped if that has closed.
//	I3  PendingMax bounds a connection's numbered writes and, separately, its other
//	    outstanding requests.
package requests
