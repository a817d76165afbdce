// Package commit batches and deduplicates writes to record tables. It executes the operations that
// have a grid.Commit function, and the functions passed to record.Update.
//
// # The path of a write
//
// Over wraps a grid.Shards, so that edges send these writes like any others:
//
//	client.Write  checks the gate and copies the prepared body into the queue
//	take          takes a group of up to a few hundred writes, in arrival order
//	group.load    prefetches the rows that they declare
//	group.do      executes them in one record transaction, with one sync
//	group.answer  delivers one batch of outcomes to each shard client
//
// An operation that also calls slots queues a function instead (Shards.Records, function.go).
//
// The next group grows while the current one waits for the disk or a CPU. A busy node also waits
// briefly for a fuller group (linger.go). There is no goroutine per write.
//
// Several groups run at once if the database is far or the queue is long (Options.Groups). A write
// stays in the queue while a running group has one of its owners (record.Owner). Writes to one busy
// group or player therefore collect and share the next transaction, and others pass them.
//
// A node with many cores has several queues (Options.Queues). They treat each other like different
// nodes: the store orders their conflicting transactions.
//
// # Deduplication
//
// A client numbers its writes (grid.RequestID) and retries with the same number after losing its
// connection. The write's reply or non-retryable error is stored in the write's own transaction. A
// retry receives that outcome without executing again. The tables, with their keys and contents,
// are:
//
//	client_outcomes   client           outcomes of the writes that it may still retry
//	client_periods    period, client   the 10-minute period of the client's last write
//
// Rows live for one to two periods after their last use, and clients stop retrying after half a
// period. For each client's first write in a period, up to two expired rows are deleted. Expire
// deletes the rest.
// The row of a request id that is Lasting is dated grid.LastingTime ahead. Like other rows, such
// rows are limited by disk space: the gate refuses new writes, and nothing expires early.
// The row of an id that is OfStep never expires, and is deleted with DeleteSteps.
//
// # Invariants
//
//	I1  A write and its outcome are stored atomically.
//	I2  The writes of one connection execute in the order in which they were staged.
//	I3  A failed write changes nothing and does not affect its group. If it had modified
//	    the transaction, the writes before it and after it run again as two groups.
//
// # Concurrency, failure and limits
//
// A shard client belongs to one goroutine, and so does each running group. If the store fails,
// every write in the group gets its error, which may report an unknown outcome. A panic in a write
// is logged and returned as an error. QueueBytesMax limits the queue, and each client stores at
// most RequestsMax outcomes of up to OutcomeBytesMax each. Writes that would wait for more than a
// few seconds are refused (overload.go).
package commit
