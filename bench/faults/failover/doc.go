// Package failover measures how long a shard is unavailable for writes after its leader fails.
//
// While package steady writes to every shard from every node, leaders fail in one of three ways:
//
//	killed   with SIGKILL, then restarted
//	paused   with SIGSTOP, for longer than the leader's lease
//	cut off  partitioned from peers and clients; needs network namespaces
//
// An outage lasts from the fault to the first acknowledgement of a write that started after it.
// Leaders are rebalanced between faults. A run checks the invariants of package steady, and
// requires a minimum number of writes per fault so that a stalled cluster cannot pass.
//
// At the end, players with the SDK's default settings start real-time matches, and the nodes hang
// in turn. A freeze lasts until a player receives an input that was due during the hang.
package failover
