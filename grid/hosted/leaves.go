package hosted

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/session"
)

// A player's leave is acknowledged by the user's slot, and reaches the match a moment later. A
// request that follows it at once must not fail because the code or the seat still looks taken.

// A request waits up to 2.5 seconds for a leave, in pauses that double.
const (
	leaveRetries = 8
	leavePause   = 10 * time.Millisecond
)

// retryDuringLeaves repeats an attempt that ends with the given refusal, while mayPass reports that
// a leave could change the result. Other refusals are returned without a pause.
func retryDuringLeaves(
	ctx context.Context, s *grid.Services, attempt func() error, refusal error,
	mayPass func() (bool, error),
) error {
	for try := range leaveRetries {
		err := attempt()
		if !errors.Is(err, refusal) || s.Clock == nil {
			return err
		}
		isLeaving, err := mayPass()
		if err != nil {
			return err
		}
		if !isLeaving {
			return refusal
		}
		err = clock.Sleep(ctx, s.Clock, leavePause<<try)
		if err != nil {
			return refusal
		}
	}
	return attempt()
}

// isAnyLeaving reports whether one of the seats is about to become free.
func isAnyLeaving(ctx context.Context, calls grid.Calls, key []byte, seats []seat) (bool, error) {
	var found atomic.Bool
	err := call.Each(len(seats), func(i int) error {
		s := seats[i]
		if !s.isOnStream() {
			return nil
		}
		isOn, err := session.IsOn(ctx, calls, s.user, s.session, key)
		if !isOn || s.state == removed {
			found.Store(true)
		}
		return err
	})
	return found.Load(), err
}
