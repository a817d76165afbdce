// Package admin serves the operators' HTTP API: health checks, metrics, profiles, backups and
// cluster management.
//
//	GET /livez              liveness: 200, or 503 with reasons
//	GET /readyz             readiness: 200, or 503 with reasons
//	GET /metrics            Prometheus metrics
//	GET /debug/pprof/…      Go runtime profiles
//	GET /admin/cluster      nodes, shards and problems
//	POST /admin/call        run an operation with backend rights
//	GET /admin/checkpoint   describe the latest checkpoint
//	POST /admin/checkpoint  start a checkpoint
//	GET /admin/reshard      slot migration progress
//	POST /admin/reshard     plan or start resharding
//	POST /admin/moves       ?do=pause, resume or cancel; ?rate= bytes per second
//	POST /admin/drain       move all replicas off a node; ?undo=1 reverts
//	POST /admin/transfer    transfer shard leadership
//	GET /admin/verify       compare a shard's replicas slot by slot
//	POST /admin/finalise    raise the feature level
//	POST /admin/forget      remove a dead node
//	POST /admin/recover     force recovery after losing quorum
//	GET /admin/lua          the version of the modules on each node
//	POST /admin/lua         reload the modules
//	GET /admin/log-level    get the log level
//	PUT /admin/log-level    set the log level
//	GET /admin/hot          sample the busiest slots, boards or channels
//	POST /admin/backup      stream a backup; ?keys=1 includes the key files
//
// The first three are public. Every other path, even an unknown one, requires the header
// "Authorization: Bearer TOKEN". A game client that uses this port by mistake is directed to the
// client port instead of being asked for the token. Errors are JSON with a grid/fault code and a
// message.
//
// # Metrics
//
// The table_*.go files define each metric and take its value from a Sample, which the node fills
// in. Both /metrics and docs/reference/metrics.md come from these tables, so they cannot disagree.
//
// # Concurrency
//
// Handlers share only the immutable Options and the collector's mutex-guarded Sample. Node's
// functions are called concurrently. They must not block on components that may be broken, because
// operators need them most during a failure.
//
// # Invariants
//
//	I1  Only the three public paths are served without the token, which is compared in
//	    constant time.
//	I2  Resource use is bounded by ConnectionsMax, HeadBytesMax, BodyBytesMax and
//	    WriteTimeout. A backup runs until its client stalls for BackupStall. Idle
//	    connections cannot lock others out.
//	I3  A serving node exports exactly the throng_ metrics in Table. Label values come
//	    from fixed sets, never from clients.
//
// # Failures
//
// A panic in a handler closes that connection. If the HTTP server stops unexpectedly, the error is
// logged and the node keeps serving clients.
package admin
