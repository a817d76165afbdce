// Package commit batches and deduplicates writes to record tables. It executes the operations that
// have a grid.Commit function.
//
// # The path of a write
//
// Over wraps a grid.Shards, so that edges send these writes like any others:
//
//	client.Write   checks the gate and copies the prepared body into the queue
//	run            takes a group of up to a few hundred writes, in arrival order
//	prefetch.load  prefetches the rows that they declare
//	group.do       executes them in one record transaction, with one sync
//	group.answer   delivers one batch of outcomes to each shard client
//
// The next group grows while the current one waits for the disk or a CPU. A busy node also waits
// briefly for a fuller group (linger.go). There is no goroutine per write.
//
// Only one group runs at a time, even with a database. Running two or four groups concurrently,
// with different clients in each, cut throughput by a third. PostgreSQL tracks reads by index page
// or table, so it aborted one in seven transactions even though they shared no row.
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
// period. A client's first write in a period deletes up to two expired rows.
//
// # Invariants
//
//	I1  A write and its outcome are stored atomically.
//	I2  The writes of one shard client execute in the order in which it staged them.
//	I3  A failed write changes nothing and does not affect its group. If it had modified
//	    the transaction, the group is retried with one transaction per write.
//
// # Concurrency, failure and limits
//
// A shard client belongs to one goroutine. Groups belong to a goroutine that runs while writes are
// queued. If the store fails, every write in the group gets its error, which may report an unknown
// outcome. A panic in a grid.Commit is logged and returned as an error. QueueBytesMax limits the
// queue, and each client stores at most RequestsMax outcomes of up to OutcomeBytesMax each.
// Writes that would wait for more than a few seconds are refused (overload.go).
package commit
