package sim

import "time"

// swapAfter returns how long idle boards and turn-based matches stay in memory. One seed in seven uses 400 ms, so that
// they are swapped out between requests. That also drops outbox receipts every 12 seconds, which writes to all slots
// and is too slow to do for every seed.
func (w *world) swapAfter() time.Duration {
	if w.seed%7 == 1 {
		return 400 * time.Millisecond
	}
	return 4 * time.Second
}
