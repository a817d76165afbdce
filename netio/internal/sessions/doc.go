// Package sessions manages each connection's session. It authenticates the hello, asks the user's
// slot to open or resume a session, and reports disconnects to that slot. It also tracks caller
// identity and request metrics for the layers above.
//
// # Opening
//
// After authentication (authenticate.go), the user's slot resumes or opens the session
// (opening.go). Meanwhile the connection is in the Greeting state and its input stays in gnet's
// buffer. Once the slot has answered, the client gets the handshake reply, called the welcome
// (hello.go). If the welcome carries replacement tokens, the client's next frame acknowledges them.
// While the shards are slow, connections queue before their sessions are opened (admission.go).
//
// # Closing
//
// When a connection closes, even during the handshake, a detach command is sent to the user's slot
// and retried until acknowledged (detach.go). Only then does the session's grace period start. A
// stopping single node with very many connections sends none (conns.Loop.Abandons).
//
// Only the slot ends a session; its KindEnded push closes the connection. That push can be lost in
// a leader change, a move of the slot or a network failure, so Recheck compares local sessions with
// the affected slots, a few at a time (recheck.go). Stream subscriptions (streams.go) and usernames
// (names.go) are kept in sync the same way.
//
// # Moving
//
// A player's session can move to the node of its match, without losing a push; see move.go.
//
// # Latency
//
// All requests in an event share one arrival time, which their Ref carries to the shards and back.
// Latency is measured when the reply is written (answers.go). Package grid/core/telemetry records
// it and logs slow requests under the id that the client knows: the connection's trace id
// (trace.go) plus the frame id.
//
// # Concurrency
//
// Loops and clients belong to the loop's goroutine, except for Recheck requests, which the Inbox
// mutex guards. Server is safe for concurrent use.
//
// # Invariants
//
//	I1  After a connection closes, its session is eventually ended, detached or bound to
//	    another connection. If the server exits first, this happens when it next starts.
//	I2  A loop's pending detaches are bounded by DetachesMax plus the connection limit.
//	I3  Recheck visits only the sessions of the slots that it is given.
package sessions
