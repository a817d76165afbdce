package meter

import "time"

// A Window counts something in the current period of time and in the one before. It is not safe for
// concurrent use.
type Window struct {
	Current, Last int64
	period        int64
}

// Advance begins a new period if one is due at the given time. Call it before using the counts, and
// always with the same length.
func (w *Window) Advance(micros int64, length time.Duration) {
	period := micros / length.Microseconds()
	if period == w.period+1 {
		*w = Window{period: period, Last: w.Current}
	} else if period > w.period {
		*w = Window{period: period}
	}
}
