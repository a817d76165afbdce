package budget

import (
	"context"
	"sync/atomic"
	"time"
)

// Waits is a context that adds up how long its calls have waited for their places. A wait that ends
// in a refusal is not counted.
type Waits struct {
	context.Context
	nanos atomic.Int64
}

type waitsKey struct{}

// CountWaits returns a context that counts the waits of the calls made with it.
func CountWaits(ctx context.Context) *Waits { return &Waits{Context: ctx} }

// Value implements context.Context.
func (w *Waits) Value(key any) any {
	if key == (waitsKey{}) {
		return w
	}
	return w.Context.Value(key)
}

// Take returns the time counted since the last Take. It returns zero if w is nil.
func (w *Waits) Take() time.Duration {
	if w == nil {
		return 0
	}
	return time.Duration(w.nanos.Swap(0))
}

// countWait adds to each Waits of ctx, because a script waits along with one that it has called.
func countWait(ctx context.Context, d time.Duration) {
	for {
		w, counts := ctx.Value(waitsKey{}).(*Waits)
		if !counts {
			return
		}
		w.nanos.Add(int64(max(0, d)))
		ctx = w.Context
	}
}
