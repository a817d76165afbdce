// Package forward sends pushes from this node's shards to gateways on other nodes, and relays
// signals between gateways.
//
// # Pushes
//
// An entry's effects go unchanged to the local listener. Pushes for remote sessions are encoded
// once and batched into one message per node. A push for a session goes to its gateway, and a push
// for a stream goes to every node with members (grid.Push.Nodes). A push for a user goes to the
// leader of the user's slot, which knows the sessions.
//
// # Relays
//
// Signals bypass the shards. When a stream spans several nodes, its leader pushes the set of nodes
// (grid.KindNodes) on every change. The forwarder caches the newest set of each stream with local
// members and sends signals directly to those nodes, batched until Flush. A receiver delivers them
// locally and never forwards them. If no set is cached, a member's signal stays on this node.
//
// A non-member, such as a backend, can also send signals. Without a cached set these go to the
// slot's leader, which forwards them to the other nodes. A signal's grid.Audience travels with it
// and is evaluated only by the gateways.
//
// # Statuses
//
// No slot knows which gateways follow a user (see package follow). Status changes, and signals on
// status streams, therefore go to every connected node. Changes are batched when they are frequent,
// so other pushes can overtake them. A node that has missed some is told which slots to read again.
// A slot whose time is set back sends the same notice, so that nodes drop its old timestamps.
//
// # Announcements
//
// Pushes can be lost when a leader or a connection fails. A new leader therefore announces each
// stream's nodes and last message number, which lets members detect gaps. When a peer reconnects,
// the streams with members there are announced to it.
//
// # Moves
//
// A gateway that expects a session from another node taps the session's streams for a few seconds.
// All nodes then number those streams' messages, and send them to that gateway too (taps.go).
// moves.go has the calls between the gateways.
//
// # Invariants
//
//	I1  Delivery is at most once. A message that cannot be sent immediately is dropped
//	    and counted in Stats.Lost.
//	I2  A shard's pushes reach a gateway in order, and so do a session's signals. There is
//	    no order between pushes and signals.
//	I3  A node set replaces an older one, and only adds to a newer one. A set without this node
//	    is not kept.
//	I4  Input from peers is validated first. It cannot cause a panic, or allocations out of
//	    proportion to its size.
//
// # Concurrency and limits
//
// Appliers call Forward, each event loop has a Relayer, and peer goroutines deliver messages,
// all concurrently. Announcements run in small sequential steps on timer goroutines, under the
// shard's read lock, until Close.
//
// An outgoing message is limited to MessageBytesMax unless a single push is larger, and an incoming
// one to InboundBytesMax. At most SetsMax node sets of about 300 bytes each are cached. Beyond that
// the least recently updated is evicted, and its stream's signals stay local until the set changes.
package forward
