// Package netio is the edge to clients: it listens, and joins what serves them. Each of these
// packages imports only those before it:
//
//	listen       has the event loops accept connections
//	httpserver   serves those that speak HTTP, on goroutines
//	conns        keeps the others: what their sockets speak, what waits for them, goodbyes
//	broadcast    pushes to all who are on a stream
//	sessions     hello, credentials, sessions that outlive their connections
//	requests     frames to operations, outcomes to replies
//
// A client is one struct, which embeds what each layer has of it, and so is the state of an event
// loop: what a layer needs of those below are plain methods. Upwards there are two interfaces,
// conns.Handler and broadcast.Handler, which requests.Loop implements. Here are the options of all,
// the events of gnet, and the counts.
//
// Lock order: Server.mu, or that of a fan-out, before the Inbox of a loop. Nothing else is locked
// under any of them, and no code of other packages runs under them but gnet's Execute and
// presence.Events.
package netio
