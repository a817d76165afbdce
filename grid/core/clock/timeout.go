package clock

import (
	"context"
	"time"
)

// WithTimeout is like context.WithTimeout, but measures the time on c. When the time is up, the
// context is cancelled with the cause context.DeadlineExceeded.
func WithTimeout(ctx context.Context, c Clock, d time.Duration) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	timer := c.AfterFunc(d, func() { cancel(context.DeadlineExceeded) })
	return ctx, func() {
		timer.Stop()
		cancel(nil)
	}
}

// CancelWith calls cancel when the parent is cancelled, but not when its deadline passes. The
// result replaces cancel.
func CancelWith(parent context.Context, cancel context.CancelFunc) context.CancelFunc {
	stop := context.AfterFunc(parent, func() {
		if parent.Err() == context.Canceled {
			cancel()
		}
	})
	return func() {
		stop()
		cancel()
	}
}
