package clock

import "time"

// Alarm is a timer that a goroutine waits for. With the system's clock, it wakes that goroutine
// directly, whereas AfterFunc would first start another.
type Alarm struct {
	// C receives a value when the time has come. It may also do so for a time that was replaced.
	C <-chan time.Time
	Timer
}

// NewAlarm returns an Alarm that rings after d.
func NewAlarm(c Clock, d time.Duration) Alarm {
	if system, isReal := c.(*real); isReal {
		return system.newAlarm(d)
	}
	rings := make(chan time.Time, 1)
	ring := func() {
		select {
		case rings <- time.Time{}:
		default:
		}
	}
	return Alarm{C: rings, Timer: c.AfterFunc(d, ring)}
}
