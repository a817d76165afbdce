// Package job runs work once per cluster, on any node: leaderboard reset callbacks and scheduled
// functions. Each of a job's writes is applied exactly once even if nodes crash, provided that the
// writes depend only on reads made through WithHistory, and the function does not change.
// docs/howto/jobs.md describes what happens otherwise.
//
//	Plan        lists the wanted jobs; package module sends it with the modules
//	Add         enqueues a job from a slot's Apply, through the outbox; AddWithReceipt
//	            also reports its success to the sender
//	Runner      claims jobs on a node and runs a function for each
//	Journal     gives the same guarantee to a function whose owner stores the history
//	WithHistory records a job's calls, and replays them when the job runs again
//	ReplayOf    reports how a run differed from earlier runs
//
// # Exactly-once execution
//
// One slot stores all jobs. A runner claims a job with a lease, which it renews. Before each write,
// it appends the preceding reads and the write itself to the job's history. It then sends the write
// with a request ID derived from the job and the write's position. If the lease expires, another
// runner restarts the function. Reads return their recorded replies, so the function takes the same
// path. Writes with a recorded reply are skipped, and the last write is resent with its original
// content and ID. docs/internals/decisions/0020-jobs.md lists the rejected alternatives.
//
// # Invariants
//
//	I1  Only the runner with the latest claim can append to a history or end a job.
//	I2  A write is sent only after it and all preceding reads are in the history.
//	I3  A schedule has at most one job at a time. Due times that pass meanwhile are skipped.
//
// # Ownership and failure
//
// A Jobs value belongs to the goroutine that applies its slot's entries. Jobs in it are replaced,
// never modified. A function that returns an error is not retried. A function whose calls get no
// reply is stopped and runs again.
//
// # Limits
//
// See limits.go.
package job
