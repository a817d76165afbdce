// Package slot implements the state of one hash slot: the unit that is replicated, snapshotted,
// migrated, checkpointed and compared.
//
// A slot consists of the states of the features in package grid/internal/features, a logical clock,
// the request ids of recent clients, and an outbox of commands for other slots. It is a pure state
// machine: Apply depends only on the command, the log entry's time, the feature level and the
// set of dead incarnations.
//
// # The outbox
//
// A feature's Apply sends messages to other slots through grid.Outbox. The leader reads them
// (Deliveries) and writes one KindDeliver per pair of slots. Once that command commits, the leader
// writes a KindAcknowledged to the source slot, which drops the messages. Either command may be
// duplicated, delayed or lost, so the source numbers its messages and the destination stores the
// highest number applied from each source, until KindSettle drops it (receipts.go).
//
// Invariants:
//
//	I1  The same commands with the same entry times give the same Encode output,
//	    regardless of batching, snapshots and restores.
//	I2  Logical time increases with every command, even if entry times do not:
//	    stamp = max(stamp+1, entry time in µs). Only an operator sets it back (rewind.go).
//	I3  A request id executes at most once until RowLife after its client's last write, in
//	    logical time, less up to a second. This holds even if the client's row is evicted.
//	    An id that is Lasting has grid.LastingTime instead. One that is OfStep is never evicted,
//	    and its RowLife begins when StepIDsTask finds that the step has ended.
//	I4  Outbox messages are applied exactly once, in order per source and destination.
//	I5  A clone never changes. It may be encoded on another goroutine while the
//	    slot keeps changing.
//
// A slot belongs to the goroutine that applies entries. Other goroutines may call Query under the
// shard's read lock.
//
// Encode writes these values to a pack.Encoder, in order:
//
//	head      [format, stamp, request row count, last message number, message count,
//	          source count], plus the list of optional features (see featuresAlways)
//	          and the number of buckets of evicted clients, if there are any, and
//	          then the rows and buckets of lasting ids and of steps, if there are any
//	features  the Encode output of each
//	outbox    [destination, number, kind, body]   by destination and number
//	applied   [source, number]                    by source
//	requests  [client, low, used, [seq, mark, result, …]]   least recently used first
//	evicted   [expiry, count], then count × [hash, seq]     for each bucket
//	lasting   requests and evicted again, for the ids that are Lasting
//	steps     and again, for the ids that are OfStep
//
// Limits: OutboxBytesMax for the outbox, ClientsMax clients with request ids, RowsMax clients with
// results, grid.RequestsMax results per client, ResultBytesMax per result and KeptBytesMax for all
// results of the slot. The ids of each grid.Life count separately.
package slot
