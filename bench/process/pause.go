package process

import (
	"context"
	"time"
)

// Await waits until something is so, but no longer than d, or until ctx ends.
func Await(ctx context.Context, d time.Duration, so func() bool) {
	for end := time.Now().Add(d); !so() && time.Now().Before(end) && ctx.Err() == nil; {
		Pause(ctx, 10*time.Millisecond)
	}
}

// Pause waits, or until ctx ends.
func Pause(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}
