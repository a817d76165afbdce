// Package meta implements the cluster topology as a deterministic state machine, and plans changes
// to it. The topology holds the nodes, the placement of replicas, the slot table, the feature
// level, the shared keys and the database server. Package host runs the machine in its own Raft
// group, the meta group.
//
//	commands ──► Machine ──► *Topology ──► applied by every node (SetMembers, fences, …)
//	                ▲             │
//	                └── Plan ◄────┴── World: heartbeats, leaders (on the meta leader)
//
// A crash is safe at any point. Every command is either idempotent or conditional on a version, and
// Plan keeps no state of its own.
//
// Node states and the commands that change them:
//
//	unknown ── Join ────────► joining
//	joining, left, dead ── Start ──► live      always as a higher incarnation
//	live ── Leave ──────────► left
//	joining, live, left ── DeclareDead ──► dead
//	dead ── Forget ─────────► unknown
//
// Invariants:
//
//	I1  A Topology is immutable. A command that changes anything creates the next Version.
//	I2  Equal logs give equal digests. A rejected command is an ordinary outcome; Apply
//	    fails only for an undecodable entry, which stops the node.
//	I3  Node numbers are never reused. A node that has died or left can return only with a
//	    higher incarnation.
//	I4  A shard's replicas are on distinct, known nodes. A node that holds a replica cannot
//	    be forgotten.
//	I5  Plan never takes away a shard's live majority, and it converges.
//
// The applier owns the Machine. Topology, Query and the function returned by Snapshot are safe for
// concurrent use.
//
// The limits are NodesMax, NumberMax, shard.ShardsMax, ReplicasMax, AddressBytesMax, ZoneBytesMax
// and KeyBytesMax.
//
// A topology is encoded as a stream of msgpack values (format 1):
//
//	head    [format, version, cluster, level, replicas, version that set replicas,
//	         last node number, nodes, shards, then Database and Backups if they are set]
//	keys    [[token key…], server key, version that set the keys]
//	meta    configuration of the meta group
//	fences  [origin…] for forgotten nodes
//	table   see shard.Table.Append; absent before bootstrap
//	node    [number, incarnation, nonce, state, since, profile, drains]   … by number
//	shard   [[replica…], version of the placement, configuration, leaving]
//	         … by number; a retired shard has no replicas
//
// A profile is [identity, peer address, client address, HTTP address, zone, lowest level, highest
// level, DeadAfter in µs]. A configuration is [term, index, [voter…], [learner…]].
package meta
