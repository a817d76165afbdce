// Package admin serves the admin port: health checks, metrics, the console, and the API that the
// console and the command line share. Routes is the table of all routes, which
// docs/reference/roles.md lists. Package route explains how to declare one.
//
// A caller presents the admin token or a named key as "Authorization: Bearer SECRET", or a session
// cookie. Every path that is not public requires one of these, even an unknown path. A game client
// that uses this port by mistake is directed to the client port instead. Errors are JSON with a
// grid/fault code and a message.
//
// # Concurrency
//
// Handlers share only the immutable Options. Node's functions are called concurrently. They must
// not block on components that may be broken, because operators need them most during a failure.
//
// # Invariants
//
//	I1  Only routes with the scope route.Public are served without a credential. The admin token
//	    is compared in constant time, and works without a quorum.
//	I2  Resource use is bounded by ConnectionsMax, HeadBytesMax, BodyBytesMax and
//	    WriteTimeout. A backup runs until its client stalls for BackupStall. Idle
//	    connections cannot lock others out.
//
// # Failures
//
// A panic in a handler closes that connection. If the HTTP server stops unexpectedly, the error is
// logged and the node keeps serving clients.
package admin
