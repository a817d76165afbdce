package conns

import (
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
)

// A loadLevel describes how short of CPU time a loop is. Together with a request's grid.Priority,
// it decides whether the request starts. Decision 49 explains the rules.
//
//	             Essential   Ordinary   NewMatch   NewPlayer
//	onTime       starts      starts     starts     starts
//	lagging      starts      starts     starts     paced, and the excess waits
//	backlogged   starts      limited    limited    paced, and the excess is refused
//	full         starts      limited*   refused    refused
//
// * If the loop also has a backlog.
type loadLevel uint8

const (
	onTime     loadLevel = iota
	lagging              // the loop keeps handling its ticks late
	backlogged           // requests have also been piling up; see backlog.go
	full                 // running matches take all of the loop's time
)

// All levels derive from the lag: how late the loop handles its ticks. That includes the waits for
// a core and behind its own work, but no wait for a disk or a peer.
const (
	// lagMax is the lag above which a tick is late. Go lets a goroutine keep a core for up to
	// 20 ms, so even a node that keeps up has some lag. It is under one frame of a 30 Hz game.
	lagMax = 25 * time.Millisecond
	// lateTicksMax is how many ticks in a row make the loop lagging. One pause, such as a garbage
	// collection, can delay two.
	lateTicksMax = 3

	// fullTicks is the length of the moving averages of match data. It is nearly a second, because
	// refusing players is the most drastic step.
	fullTicks = 8
	// matchDelayMax limits what one tick adds to the average delay, so that it takes four late
	// ticks to exceed lagMax, however long a pause was.
	matchDelayMax = 3 * lagMax
	// fullMessages is the least match data per second of a full loop. Less takes only a few percent
	// of a core, so something else causes the delay.
	fullMessages = 1000
)

// tooSaturated is the error of an HTTP request that is refused for lack of CPU time.
const tooSaturated = "the server's CPU is saturated; retry shortly"

// load measures a loop's loadLevel, and admits requests accordingly. All times are measured by
// Options.Now.
type load struct {
	// The match data written since the last tick. Only the loop uses these fields.
	messages int
	waited   time.Duration // the sum of the messages' delays

	mu         sync.Mutex    // guards the rest, which handlers of HTTP/2 use too
	lateTicks  int           // ticks in a row that were handled late
	matchRate  float64       // moving average of the messages per second
	matchDelay time.Duration // moving average of a message's delay
	backlog    backlog
}

// level returns the loop's current level.
func (d *load) level() loadLevel {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.levelLocked()
}

func (d *load) levelLocked() loadLevel {
	switch {
	case d.matchDelay > lagMax && d.matchRate >= fullMessages:
		return full
	case d.backlog.limited():
		return backlogged
	case d.lateTicks >= lateTicksMax:
		return lagging
	}
	return onTime
}

// noteTick records how late a tick was, and the time until the next.
func (d *load) noteTick(now, lag, interval time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lateTicks++
	if lag <= lagMax {
		d.lateTicks = 0
	}
	d.backlog.noteTick(now, lag, interval)

	// The tick's lag stands for the time that match data waits to be read.
	delay := lag + d.waited/time.Duration(max(d.messages, 1))
	d.matchDelay += (min(delay, matchDelayMax) - d.matchDelay) / fullTicks
	d.matchRate += (float64(d.messages)/interval.Seconds() - d.matchRate) / fullTicks
	d.messages = 0
	d.waited = 0
}

// admit reports whether a request that is not essential may start. If it counts as in progress, it
// gets a ticket in t, unless it has one.
func (d *load) admit(p grid.Priority, t *ticket, now time.Duration) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if p >= grid.NewMatch && d.levelLocked() == full {
		return false
	}
	if p == grid.NewPlayer { // logins are paced instead; see logins.go
		return true
	}
	if *t == 0 {
		*t = d.backlog.admit(now)
	}
	return *t != 0
}

// finish takes back a request's ticket, if it has one.
func (d *load) finish(t *ticket) {
	if *t == 0 {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.backlog.finish(t)
}

// noteLag records how late the loop is handling a tick.
func (l *Loop) noteLag(lag time.Duration) {
	o := &l.server.options
	l.load.noteTick(time.Duration(o.Now()), lag, o.tickInterval())
	if l.load.level() >= lagging {
		l.Counts.Saturated.Add(1)
	}
}

// IsOverloaded reports whether the loop refuses requests for lack of CPU time.
func (l *Loop) IsOverloaded() bool { return l.load.level() >= backlogged }

// NoteMatchData records that messages of running matches have taken some time to write.
func (l *Loop) NoteMatchData(messages int, took time.Duration) {
	l.load.messages += messages
	l.load.waited += time.Duration(messages) * took
}

// admit is load.admit with the loop's metrics. It is safe for concurrent use.
func (l *Loop) admit(p grid.Priority, t *ticket, nanos int64) bool {
	admitted := l.load.admit(p, t, time.Duration(nanos))
	if !admitted {
		l.Counts.Overloaded.Add(1)
	}
	return admitted
}

// Admit reports whether a socket's request may start. A socket counts as one request until its next
// reply, so that a client that sends many at once does not look like a crowd.
func (k *Conn) Admit(p grid.Priority) bool {
	l := k.loop
	t := &l.table.row(k).ticket
	counted := p == grid.Ordinary && *t != 0
	return p == grid.Essential || counted || l.admit(p, t, l.Nanos())
}

// admit reports whether an HTTP request may start, and sets h.priority.
func (h *httpConn) admit() bool {
	l := h.conn.loop
	h.priority = l.server.options.HTTP.Priority(h.Request)
	return h.priority == grid.Essential || l.admit(h.priority, &h.ticket, l.server.options.Now())
}
