// Package broadcast fans pushes out to the members of streams, such as chat rooms. Each event loop
// tracks its own connections' subscriptions (subscriptions.go) in arrays without pointers
// (rooms.go), and all loops write from shared batches.
//
// # Delivery
//
// Shard goroutines pass pushes to the FanOut, which copies each once (push.go). A push for one
// connection is queued on that connection's loop. A push for a stream is encoded into the next
// batch if any loop has subscribers in the stream's slot (interest.go). Presence changes are
// coalesced for up to changesPause (changes.go). Relayed messages bypass the log but use the same
// path (FanOut.Relay). Pushes meant for only some members are filtered at write time
// (audiences.go).
//
// Each stream belongs to one of several lanes, which have their own locks and batches. There is no
// order between the pushes of different streams, and a push for one connection can overtake them.
//
// Each loop works out what its connections receive from the batch and writes to each once, together
// with any replies (write.go). When the last loop finishes, relayed messages are acknowledged to
// their senders. The next batch starts after a pause of at most 2 ms or a tenth of the last batch's
// duration, whichever is less (lane.go, pace.go). If a batch takes longer than 2 ms (patience),
// batches for other streams overtake it. Active batches share each loop iteration's budget of
// socket writes (writesTurn), so a large one cannot starve a small one.
//
// Replies never wait for a broadcast. However, when a log entry produces both a reply and pushes,
// the loop is woken only after the pushes are copied, and their batch starts immediately. The reply
// and the pushes then share one socket write, unless the stream is already in an active batch,
// ActiveMax batches are active, or another node leads the shard.
//
// Command results (outcomes) share a loop's queue with pushes (queue.go). Their order matters: a
// result can subscribe a connection, which must then receive all later pushes.
//
// Clients of other protocols, such as Nakama's, cannot fetch missed messages, so translated.go
// detects gaps and repair.go fills them. The statuses of followed users arrive through followers.go
// and stored.go.
//
// A session that moves between nodes gets each message from one of them (catch.go, handover.go).
//
// Pushes may be lost. A stream's backlog beyond StreamBytesMax is dropped, and its members are
// notified.
//
// # Concurrency
//
//	Loop, Member      owned by the loop's goroutine
//	Loop.queue        guarded by the loop's Inbox mutex
//	lane.mu           guards the pending batches; lock it before any Inbox
//	an active batch   immutable, except for its mutex-guarded translations and each
//	                  loop's flag in assigned; recycled by the last loop to finish
//	interest          atomic; each loop owns its bit
//	unwoken           atomic; the goroutine that clears a bit wakes that loop
//
// # Invariants
//
//	I1  A connection receives only the frames addressed to it, once each and in the order
//	    that the stream's slot pushed them. After its join is acknowledged, it receives
//	    every push or is notified of the loss.
//	I2  A shard's command results and its pushes to a single connection stay in order.
//	I3  PendingBytesMax and StreamsPendingMax bound a lane's pending batch and each of its
//	    ActiveMax active ones. QueuedPushesMax bounds each loop's queue.
//	I4  A member that is removed from a match or party first receives the frames that
//	    reached the FanOut before the removal (removal.go).
//
// # Failures
//
// A panic while writing closes only that connection, and the broadcast continues.
package broadcast
