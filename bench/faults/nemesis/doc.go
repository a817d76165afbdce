// Package nemesis checks a cluster's guarantees under faults. It kills, pauses, partitions and
// wipes nodes, fills their disks, and puts back older ones. It also adds and removes shards and
// nodes. Some faults hit all nodes at once (everywhere.go), and one brings back an old database
// server (primary.go).
// In a run of a minute or more, two faults damage the files of closed periods (damage.go).
//
// Real servers run on a private network (package lan). Where possible, each has its own disk and
// all share a PostgreSQL database. Each round starts on a healthy cluster with fresh data, injects
// one or two faults (see faultKinds, adminKinds and databaseKinds) and waits for recovery. Fresh
// data keeps each history of requests and replies short enough to check completely.
//
// # Checks
//
//	boards       histories are linearizable, and every acknowledged score is applied once
//	periods      closed periods read back as acknowledged; no replica stays damaged or empty
//	rooms        histories have no gaps; members receive each message once and in order
//	objects      batches are atomic and applied once, and reads are never stale
//	groups       members receive each channel message once; kicked players receive none
//	parties      members agree on one leader; only members receive data; no member is stale
//	tickets      a ticket is in at most one match, and never vanishes
//	blocks       every node enforces a block as soon as it is acknowledged
//	turns        each move is applied once, however often it is sent
//	matches      authoritative matches resume from their last checkpoint with their players
//	tournaments  each end callback runs once
//	eviction     in a long run, a retry is not applied again after its request id was evicted
//	markers      each outbox message takes effect, and is in the next incremental checkpoint
//	lobby        a shared stream lists exactly the sessions of the chat clients
//	errors       clients see only transient errors
//	status       it names each partial failure, and is OK afterwards (partial.go, calm.go)
//	admin        commands run to completion, and all replicas end up equal
//
// A write with an unknown outcome may take effect at any later time; a failed write must not. A
// checker timeout is a failure, and so is a board or room that accepts no write for silentMax.
// Storage objects need not accept writes while the database is down.
//
// A run stops at the first failed round. It must also reach minimum numbers of faults, writes,
// elections and so on, so an idle run cannot pass. Options.Break plants a server bug that the run
// must find. The seed determines operations and faults, but not their interleaving.
//
// # Limits
//
// The servers simulate wrong clocks and slow disks themselves. Without root, proxies replace the
// network and there are no other disk faults.
// Network faults do not affect the database, which uses a Unix socket. Bytes on the network are
// never corrupted: peer frames have no checksum of their own, and rely on TCP and TLS. On disk,
// only the files of closed periods are damaged, and each period keeps an intact copy.
package nemesis
