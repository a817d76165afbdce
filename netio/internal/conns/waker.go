package conns

import "time"

// waker schedules the turn that continues another turn's work. It does so from a separate
// goroutine, because gnet would otherwise run it before polling. See Fairness in the package
// comment.
type waker struct {
	now   chan struct{} // signalled to run the loop as soon as possible
	later chan struct{} // signalled to run the loop after chokedPause
}

func newWaker() waker {
	return waker{now: make(chan struct{}, 1), later: make(chan struct{}, 1)}
}

func (w *waker) wake() { signal(w.now) }

func (w *waker) wakeLater() { signal(w.later) }

// signal sends on c without blocking.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// runWaker is the waker's goroutine; it also ticks the loop's clock.
func (l *Loop) runWaker() {
	ticker := time.NewTicker(l.server.options.tickInterval())
	defer ticker.Stop()
	pause := time.NewTimer(chokedPause)
	defer pause.Stop()
	for {
		select {
		case <-l.waker.now:
			l.Post()
		case <-pause.C:
			l.Post()
		case <-l.waker.later:
			pause.Reset(chokedPause)
		case due := <-ticker.C:
			l.TickDue(due)
		case <-l.server.running.Done():
			l.runner.close()
			return
		}
	}
}
