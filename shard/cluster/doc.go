// Package cluster manages a node's membership: it bootstraps or joins a cluster, sends heartbeats,
// and reconciles the cluster with the topology.
//
// The topology is the state of the meta group (package meta). Every node has a replica of that
// group, but only a few nodes are voters. Each node performs these tasks, using only its own copy
// of the topology:
//
//	follow     every node connects to its peers, starts and drops replicas, and sets each
//	           group's target configuration, which the group's leader then applies
//	heartbeat  every node reports the state of its replicas to the meta leader
//	fence      a node that gets no reply for half of DeadAfter, or learns that it is dead,
//	           closes its sessions, because other nodes may take them over
//	judge      every node compares its links, clock and disk with the others' (package fitness).
//	           An unfit node hands over its leaderships, and may fence itself and fall silent.
//	           Its time follows the clock that a majority shares (clocks.go)
//	suspect    every node asks the others about a node that it has lost (exits.go)
//	repair     every node fetches its damaged files from the others (repair.go, copies.go)
//	witness    every node advances its timeline, and remembers the others' (witness.go)
//	reconcile  the meta leader proposes the commands from meta.Plan and balances leaders
//
// A crash is safe at any point: the next round starts from the topology again, and the topology
// rejects stale and duplicate commands.
//
// # Startup
//
//	new directory, Bootstrap   creates a cluster as node 1, with all shards
//	new directory, Join        requests a node number from one of the given addresses
//	new directory, both        joins if it can, and creates a cluster once all the other nodes
//	                           have answered that they are new too
//	new directory, neither     creates a single node whose peer port stays closed
//	restored data, Bootstrap   creates a cluster at once, unless a node in Join has another one
//	single node, Bootstrap     keeps its data and lets other nodes join
//	existing directory         continues as the same node; until it is registered it also
//	                           probes the Join addresses, because peers may have moved
//	older than its last run    learns by which logs to vote, and restarts (catch_up.go)
//	damaged snapshot           replaces the replica once a good copy runs (snapshots.go)
//
// Each start registers with the meta group (meta.Start), which marks the node's earlier
// incarnations as dead. Ready waits for that and for all shards to have a leader.
//
// # Forced recovery
//
// An operator can revive groups that have permanently lost their majority. Each such recovery
// raises a cluster-wide number, the generation. Loss collects the log tails from all nodes and
// picks the best replica of each group. Recover makes all survivors store that plan and stop with
// ErrRecovering. After restarting, each survivor runs these idempotent steps:
//
//	agree   announce the next generation and wait, without starting any group, until all
//	        survivors have agreed, so that none can be part of an old majority
//	reform  make itself the only voter of the groups assigned to it
//	begin   run normally in the new generation
//
// Package mesh refuses nodes of older generations, which then mark their data directories as
// rejected.
//
// # Messages
//
// All messages are calls on the peer.Members channel; see message.go. A node that does not lead the
// meta group replies with a redirect.
//
// # Invariants
//
//	I1  Groups change only as the newest locally known topology requires. A topology that
//	    predates this start's registration (seen during replay) changes no configuration.
//	I2  A group's first configuration lists the nodes of its initial placement, and only they
//	    write it. The placement does not change until a leader has reported a configuration.
//	I3  A replica is dropped only if the topology does not place it here, and the last reported
//	    configuration excludes this node and is at least as new as the replica's own. Until
//	    then it runs, also after a restart. A topology that predates this start's registration
//	    neither drops a replica nor removes the node. It also stays until the voters can read
//	    its closed periods (drops.go).
//	I4  A node considers itself alive only after a reply from a meta leader that held its
//	    lease, counting from when the heartbeat was sent. It stays alive while a majority
//	    confirms that no meta leader serves (vacancy.go).
//	I5  No group starts while any survivor of a recovery may still be in the old generation.
//	I6  Two nodes take part in an election together only after each has heard what the other
//	    knows of its past. A node that has gone back never votes by its own log.
//
// # Ownership
//
//	membership, registration       the heartbeat goroutine
//	starting and dropping groups   the follow goroutine
//	installing the slot table      a mutex; the followTable goroutine usually comes first
//	received heartbeats            their mutex
//
// A disk error stops the node through host.Options.Fatal. A node that was declared dead stops with
// ErrDead and restarts as a new incarnation. A removed node stops with ErrRemoved.
package cluster
