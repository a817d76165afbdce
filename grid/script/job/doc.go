// Package job runs the code that the server calls by itself. Each such call is a step: its writes
// apply once even if nodes crash, it has a fixed time and random seed, and a failure is retried.
// After AttemptsMax failures the step is unsettled, and waits for an operator.
//
//	Runner.Run      runs one attempt of a step, whose owner stores its Journal
//	WithHistory     records a step's calls, and replays them when the step runs again
//	ReplayOf        reports how a run differed from earlier runs
//
// Matches and purchases own their steps. All others are jobs, which this package's queue owns:
//
//	Plan            lists the wanted jobs; package module sends it with the modules
//	Add             enqueues a job from a slot's Apply, through the outbox; AddWithReceipt
//	                also reports its end to the sender
//	Runner.RunNext  leases a job, and runs it as a step
//	ListUnsettled   lists the jobs for an operator's Retry or Discard
//	Room            tells a job's source whether the queue is at a limit
//
// # Exactly-once execution
//
// Before each write, a step appends the preceding reads and the write itself to its history. It
// then sends the write with a request ID derived from the step and the write's position. After a
// crash or a failure, the function starts again. Reads return their recorded replies, so it takes
// the same path. Writes with a recorded reply are skipped, and the last write is resent with its
// original content and ID. This holds if the writes depend only on reads made through WithHistory,
// and the function does not change. docs/howto/jobs.md describes what happens otherwise, and
// docs/internals/decisions/0020-jobs.md lists the rejected alternatives.
//
// # Invariants
//
//	I1  Only the runner with the latest claim can append to a job's history or end its attempt.
//	I2  A write is sent only after it and all preceding reads are in the history.
//	I3  A schedule gets no new job until its latest one has succeeded or is unsettled. Due times
//	    that pass meanwhile are skipped.
//	I4  A job leaves the queue only if it succeeds or an operator discards it. The exceptions are
//	    TurnDue, which its match adds again, and a schedule or callback that a deploy has removed
//	    before the job has written or failed.
//
// # Ownership and failure
//
// One slot stores all jobs. A Jobs value belongs to the goroutine that applies that slot's entries.
// Jobs in it are replaced, never modified. If a runner's lease expires, another runner takes the
// job, and that does not count as a failure. Below feature level 8, a job that fails is dropped.
//
// # Limits
//
// See limits.go.
package job
