// Package netio runs the client port. Its folder also holds everything else that connects Throng to
// the outside: the SDKs (client, typescript, csharp), the admin API and the console, and the
// clients of login providers, stores and mail servers. Traffic between nodes is in shard/peer.
//
// The client port has these layers, none of which imports one that is listed after it:
//
//	listen       accepts connections on the event loops
//	httpserver   parses HTTP requests and runs their handlers
//	conns        manages connections: framing, buffering and closing
//	broadcast    fans pushes out to the members of a stream
//	sessions     handles the handshake, authentication and resumption
//	requests     dispatches frames to operations and sends the replies
//
// Each layer's connection and loop structs embed the layer below, so downward calls are plain
// method calls. Upward calls use conns.Handler and broadcast.Handler, which requests.Loop
// implements. This package holds the options, gnet callbacks and statistics.
//
// Lock order: Server.mu or a lane.mu, then a loop's Inbox. No other lock is taken under them, and
// the only external code run under them is gnet's Execute and presence.Events.
package netio
