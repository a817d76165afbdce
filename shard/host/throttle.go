package host

import (
	"errors"
	"io"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/chans"
)

const (
	// workFor is roughly how long the goroutine that writes a snapshot runs between sleeps.
	workFor = 5 * time.Millisecond
	// restShare is the ratio of sleep time to work time for a snapshot writer, which leaves CPU
	// time for requests.
	restShare = 2
)

var errStopping = errors.New("the node, or its replica, is stopping")

// throttled writes a snapshot in time slices, so that a node with few cores goes on
// serving. It gives up when the replica stops.
type throttled struct {
	w io.Writer
	*timeSlices
}

func newThrottled(w io.Writer, g *Group) *throttled {
	return &throttled{w, newTimeSlices(g.host.clock, g.stop)}
}

func (g *throttled) Write(b []byte) (int, error) {
	n, err := g.w.Write(b)
	if err != nil {
		return n, err
	}
	return n, g.pause()
}

// timeSlices throttles a goroutine by alternating work and sleep.
type timeSlices struct {
	clock clock.Clock
	stop  <-chan struct{}
	since int64 // when the current slice began, in µs
}

func newTimeSlices(c clock.Clock, stop <-chan struct{}) *timeSlices {
	return &timeSlices{clock: c, stop: stop, since: c.Micros()}
}

// pause sleeps if the goroutine has run for at least workFor since its last sleep.
func (s *timeSlices) pause() error {
	if chans.Closed(s.stop) {
		return errStopping
	}
	worked := time.Duration(s.clock.Micros()-s.since) * time.Microsecond
	if worked < workFor {
		return nil
	}
	if !clock.Wait(s.clock, min(worked, time.Second)*restShare, s.stop) {
		return errStopping
	}
	s.since = s.clock.Micros()
	return nil
}
