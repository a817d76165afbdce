package nakama

import (
	"context"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// schedule sends n evenly spaced times to due, each as soon as it has come. It uses a kernel timer,
// because Go's timers fire up to a millisecond late, which is longer than many operations take.
func schedule(ctx context.Context, due chan<- time.Time, n int, every time.Duration) error {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return fmt.Errorf("create a timer: %w", err)
	}
	timer := os.NewFile(uintptr(fd), "timer")
	defer timer.Close()
	next, step := time.Now(), unix.NsecToTimespec(every.Nanoseconds())
	err = unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Interval: step, Value: step}, nil)
	var ticks [8]byte
	for n > 0 && err == nil && ctx.Err() == nil {
		if time.Until(next) > 0 {
			_, err = timer.Read(ticks[:])
			continue
		}
		due <- next
		n, next = n-1, next.Add(every)
	}
	return err
}
