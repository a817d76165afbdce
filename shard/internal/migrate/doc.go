// Package migrate carries out the slot table's migrations for the shards that this node leads.
// Package shard defines the individual steps.
//
// One goroutine compares the slot table with the shards' state whenever either may have changed. It
// depends on nothing else, so a new leader can take over at any point. For each slot, it acts as
// follows:
//
//	the slot should leave           send files, begin, copy, send changes, freeze, install,
//	                                and ask the meta group to switch the table
//	the table shows it has left     drop it
//	the table shows it has arrived  activate it
//	its move is not in the table    cancel it on the source, discard it on the target
//	it is frozen for an old epoch   serve it again until the move restarts
//
// Most slots are small, so they are sent in batches, each on its own goroutine. Only the node that
// began a move has the slot's copy, so a new leader restarts the move in a new epoch.
// If one slot makes a batch fail, the others start again without it. Such slots are retried alone
// and in turns, and Mover.Failing reports them.
//
// A node's table may be behind, so a batch may contain attempts that have already restarted. The
// meta group switches only the others.
//
// Older releases activated such attempts too, which left a stray copy on the target. Each leader
// looks for strays every strayPeriod, and deletes one once the slot's owner is seen to have
// received the slot and to serve it.
//
// Requests wait from freeze to activation, which takes four log entries: one on the source, two on
// the target and one in the meta group. If the target stops responding, the attempt is abandoned
// after a second. All steps are idempotent and are retried after a pause.
//
// Unless an operator has set a rate, each sending node adjusts its own to the latency of the
// cluster's writes. Decision 17 has the rules.
//
// # Invariants
//
//	I1  A slot is frozen only when few changes remain or their number stops shrinking,
//	    and they take at most frozenBytesMax.
//	    The rate limit ends after the first round of changes, or once they begin to pile up.
//	I2  A table is used to judge a move only if its version is at least the move's epoch.
//	I3  A node that paces itself allows at least rateMin.
//	I4  Writes are refused only after the slot has outrun an attempt in a batch of its own.
//	I5  Parts are sent only while the rest of their batch fits on every replica of the target.
//	I6  A slot is activated only after the meta group has switched that very attempt.
//	I7  A slot whose parts refer to files is frozen only after most of the target's voters have
//	    verified and synced those files, and have applied those parts.
package migrate
