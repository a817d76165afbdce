package sim

import "time"

// swapAfter returns how long idle boards and turn-based matches stay in memory. With the short time, they leave it
// between requests, and outbox receipts are dropped every 12 seconds. That writes to all slots and makes a run slower,
// so only some seeds use it.
func (w *world) swapAfter() time.Duration {
	if w.seed%7 == 1 {
		return 400 * time.Millisecond
	}
	return 4 * time.Second
}
