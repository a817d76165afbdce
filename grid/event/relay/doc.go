// Package relay delivers kept events: those that are stored with their change, because other
// systems must act on them. A Relay connects one Queue to one receiver.
//
// Every node with the receiver runs a Relay. One of them leads, and sends events at once. The
// others send only events that have waited for takeOverAfter, so that a leader that cannot reach
// the receiver, or is not configured for it, holds nothing up for long.
//
// # Rejected events
//
// A batch that the receiver keeps rejecting is halved, down to one event, which is then passed
// over. It stays in the queue. A second cursor circles through the events that were passed over,
// so that they are retried forever without delaying new ones.
//
// # Invariants
//
//	I1  An event leaves its queue only after the receiver has accepted it, or through Discard.
//	I2  Every event that the receiver would accept is eventually sent, in a batch that it accepts.
//	I3  A Relay's memory only saves work. A new Relay on any node continues from the queue.
//
// # Concurrency, failure and limits
//
// One goroutine runs a Relay, and any may call Waiting. Every failure is retried with backoff. A
// Relay holds at most a few pages of PageMax events.
package relay
