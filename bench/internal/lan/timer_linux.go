package lan

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// NewTimer returns a function with which one goroutine sleeps until a given time. It uses a kernel
// timer, because Go's timers fire up to a millisecond late. The timer is closed when ctx ends, and
// sleeping then fails.
func NewTimer(ctx context.Context) (sleep func(until time.Time) error, err error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("create a timer: %w", err)
	}
	timer := os.NewFile(uintptr(fd), "timer")
	context.AfterFunc(ctx, func() { timer.Close() })
	raw, err := timer.SyscallConn()
	return func(until time.Time) (err error) {
		// The poller calls this again when the timer fires. Setting the timer also clears it.
		closed := raw.Read(func(fd uintptr) (done bool) {
			wait := time.Until(until)
			if wait > 0 {
				spec := unix.ItimerSpec{Value: unix.NsecToTimespec(wait.Nanoseconds())}
				err = unix.TimerfdSettime(int(fd), 0, &spec, nil)
			}
			return wait <= 0 || err != nil
		})
		return cmp.Or(closed, err)
	}, err
}
