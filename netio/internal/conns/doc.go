// Package conns manages client connections on gnet event loops: transport detection, output
// buffering, timeouts and graceful close. A Loop passes frames to its Handler, which interprets
// them.
//
// # Events and turns
//
// gnet runs one goroutine per event loop. Input is parsed in place in gnet's buffer (serve.go,
// frames.go). Replies go to a buffer borrowed from the loop, and each connection is flushed once at
// the end of the event (output.go).
//
// Work that does not come from a socket runs in turns (Loop.Run). Other goroutines put it in the
// loop's Inbox and ensure that exactly one turn is scheduled. A quiet loop runs a turn that its own
// input has caused at once, without a system call (turns.go).
//
// # Transports
//
// A connection carries raw frames unless its first bytes indicate otherwise:
//
//   - A PROXY header or X-Forwarded-For identifies the client behind a trusted proxy
//     (proxied.go).
//   - WebSocket payloads are unmasked in place and served like raw frames; only deferred and
//     partial frames are copied (websocket.go). Each flush is one message whose header is written
//     separately, so TCP and WebSocket clients share broadcast buffers.
//   - A WebSocket may use another protocol, which is translated to and from frames (protocol.go).
//   - A TLS handshake runs on its own goroutine, fed by the loop; afterwards the loop encrypts
//     and decrypts (handshakes.go, tls.go, package secure). During the handshake, a goodbye
//     simply closes the connection.
//   - Other HTTP requests are received on the loop and handled on pooled goroutines, one at a
//     time per connection (http.go, package httpserver). Between requests, the connection is only
//     an entry in a list (http_timeouts.go).
//   - HTTP/2, which gRPC uses, is parsed by net/http on goroutines that exchange bytes with the
//     loop (http2.go, pipe.go). Its requests share the handler and quotas of HTTP/1
//     (http2_request.go).
//
// # Admission
//
// Connections are counted per address (address.go). A rejected connection stays open briefly, until
// its first bytes show whether to send an HTTP error or a goodbye (reject.go). Unauthenticated
// connections can be evicted after a short grace period (unauthenticated.go).
//
// A loop measures how short of CPU time it is as one load level. That level and a request's
// declared priority decide whether the request starts (load.go). The loop first holds back logins
// (logins.go), then limits its requests in progress (backlog.go), and finally refuses new players.
//
// # Idle and slow clients
//
// An idle client is pinged and then disconnected (keepalive.go). A client with more than a quarter
// of OutBytesMax unread gets no pushes, and receives a "missed" frame once it catches up (slow.go).
//
// # Shutdown
//
// A stopping server finishes the work in progress, and spreads its goodbyes over time
// (shutdown.go). An isolated server disconnects everyone at once (goodbye.go).
//
// # Fairness
//
// No turn does work in proportion to the number of connections. Pings, timeouts, isolation and
// shutdown each handle at most visitsTurn connections per turn (ticks.go), and the table of
// connections grows by pages (table.go).
//
// gnet drains all posted tasks before polling sockets, so a turn never schedules its own successor.
// The waker goroutine does that, which lets the loop poll first (waker.go). Reads have a budget per
// turn; once it is spent, connections queue for the next turn, with their input left in gnet's
// buffer. Slow work runs on pooled goroutines (runner.go), within limits (workers.go).
//
// On an overloaded node, other goroutines post new work during every turn, so gnet would never
// poll. After unpolledMax without input, the loop therefore pauses its turns briefly.
//
// # Concurrency
//
//	Loop, Conn    owned by the loop's goroutine
//	Loop.Inbox    guarded by its mutex
//	addresses     guarded by its mutex
//	runner        guarded by its mutex, under which no other lock is taken
//	quota         guarded by its mutex
//	pipe          guarded by its mutex; lock it before a quota
//	Limits        immutable; replaced as a whole
//	secure.Conn   owned by the loop; the handshake goroutine uses a mutex-guarded transport
//	Server.mu     guards the list of loops; lock it before any Inbox
//
// # Invariants
//
//	I1  Connection numbers are never reused during the server's lifetime.
//	I2  gnet's inbound buffer is not used after its callback returns. With invariants
//	    enabled, loops decode a copy and poison it afterwards.
//	I3  After a goodbye, a connection reads nothing. It closes once its pending requests
//	    are answered, or after LingerTicks ticks.
//	I4  Buffered input is at most twice FrameBytesMax (plus as much unmasked WebSocket
//	    payload), or greetingBytesMax before the welcome. Buffered output is at most
//	    OutBytesMax plus one reply. Pushes may fill a quarter of OutBytesMax, plus the
//	    frames from one TakePush call. Large pushes add up to allowanceBytesMax to both.
//	I5  JobsMax, ConnectionsMax, UnauthenticatedMax and RejectedMax bound the server's jobs
//	    and its open, unauthenticated and rejected connections.
//	I6  Quotas bound the HTTP requests in flight, and the memory of incomplete requests
//	    and unsent responses (http_limits.go).
//
// # Failures
//
// A panic while serving a connection is logged with its stack and closes only that connection.
package conns
