package conns

import (
	"sync"
	"time"
)

// If the requests of online players need more CPU time than there is, pacing the joins does not
// help. The loop then limits its requests in progress, and refuses the others before they start.
// Decision 49 explains the rules.
const (
	// loadPeriod is the interval at which a loop measures its load.
	loadPeriod = 50 * time.Millisecond
	// A request counts for countedPeriods. After that, it probably waits for a dependency.
	countedPeriods = 20

	// A loop has a backlog if over backlogMin requests are in progress, and more than it finishes
	// in backlogTime. It is overloaded if it is late, and has been busy with one for that long.
	backlogTime = 200 * time.Millisecond
	backlogMin  = 64
	// An overloaded loop that is late keeps only what it finishes in backlogTarget, or progressMin.
	backlogTarget = 100 * time.Millisecond
	progressMin   = 8
	// A loop that is less late than idleLag has CPU time to spare.
	idleLag = 2 * time.Millisecond
	// The overload ends when no request has been refused for calmTime.
	calmTime = time.Second
)

// A ticket identifies the period in which a request was admitted. Zero means none.
type ticket uint16

// ticketsMax is a multiple of countedPeriods, after which tickets repeat.
const ticketsMax = 3000 * countedPeriods

// overload decides which of a loop's requests may start. Handlers of HTTP/2 use it too, so it has a
// lock. All times are measured by Options.Now.
type overload struct {
	mu    sync.Mutex
	limit int // requests that may be in progress; 0 unless the loop is overloaded

	period     int64               // the number of the current period
	admitted   [countedPeriods]int // unfinished requests by their period
	inProgress int                 // the sum of admitted
	finished   int                 // requests that have finished in this period
	rate       float64             // moving average of finished requests per second

	tickLag time.Duration // how late the last tick was
	tickDue time.Duration // when the next one is due; 0 before the first
	lag     time.Duration // moving average of how late the loop is

	backlogged time.Duration // how long the backlog has lasted
	refusedAt  time.Duration
}

// noteTick records how late a tick was, and the time until the next.
func (o *overload) noteTick(now, lag, interval time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.tickLag = lag
	o.tickDue = now + interval
	o.advance(now)
}

// admit returns a ticket for a new request, or 0 if it must be refused.
func (o *overload) admit(now time.Duration) ticket {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.advance(now)
	if o.limit > 0 && o.inProgress >= o.limit {
		o.refusedAt = now
		return 0
	}
	o.admitted[o.period%countedPeriods]++
	o.inProgress++
	return ticket(1 + o.period%ticketsMax)
}

// finish takes back a request's ticket, if it has one.
func (o *overload) finish(t *ticket) {
	if *t == 0 {
		return
	}
	period := int64(*t) - 1
	*t = 0
	o.mu.Lock()
	defer o.mu.Unlock()
	o.finished++
	age := (o.period - period) % ticketsMax
	if count := &o.admitted[period%countedPeriods]; age < countedPeriods && *count > 0 {
		*count--
		o.inProgress--
	}
}

// active reports whether the loop is overloaded.
func (o *overload) active() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.limit > 0
}

// advance updates the limit if a new period has begun. The caller holds mu.
func (o *overload) advance(now time.Duration) {
	periods := int64(now/loadPeriod) - o.period
	if periods <= 0 {
		return
	}
	for i := range min(periods, countedPeriods) {
		expired := &o.admitted[(o.period+1+i)%countedPeriods]
		o.inProgress -= *expired
		*expired = 0
	}
	o.period += periods
	elapsed := time.Duration(periods) * loadPeriod
	o.measure(now, elapsed)
	if o.limit == 0 {
		o.detect(now, elapsed)
	} else {
		o.adapt(now)
	}
}

// lateness returns how late the last tick was, or the next one already is.
func (o *overload) lateness(now time.Duration) time.Duration {
	if o.tickDue == 0 {
		return 0
	}
	return max(o.tickLag, now-o.tickDue)
}

// measure updates the moving averages.
func (o *overload) measure(now, elapsed time.Duration) {
	lag := min(o.lateness(now), 4*lagMax) // one long pause must not count for long
	o.lag += (lag - o.lag) / 3

	weight := float64(elapsed) / float64(elapsed+backlogTime)
	o.rate += weight * (float64(o.finished)/elapsed.Seconds() - o.rate)
	o.finished = 0
}

// finishedIn returns how many requests the loop finishes in a given time.
func (o *overload) finishedIn(d time.Duration) int { return int(o.rate * d.Seconds()) }

// target returns the limit for a loop that is late.
func (o *overload) target() int { return max(progressMin, o.finishedIn(backlogTarget)) }

// detect sets a limit if the backlog has lasted too long.
func (o *overload) detect(now, elapsed time.Duration) {
	if o.inProgress <= max(backlogMin, o.finishedIn(backlogTime)) {
		o.backlogged = 0
		return
	}
	step := min(elapsed, backlogTime/2) // one pause of the process must not be enough
	if o.lateness(now) < 2*idleLag {    // the requests wait for something else
		o.backlogged = max(0, o.backlogged-2*step)
		return
	}
	o.backlogged += step
	if o.backlogged > backlogTime && o.lag > lagMax {
		o.limit = o.target()
		o.backlogged = 0
		o.refusedAt = now
	}
}

// adapt lowers the limit while the loop is late, and otherwise raises it if it is reached.
func (o *overload) adapt(now time.Duration) {
	switch calm := now - o.refusedAt; {
	case calm > calmTime:
		o.limit = 0
	case o.lag > lagMax:
		o.limit = min(o.limit, o.target())
	case calm > 2*loadPeriod: // the limit is not reached
	case o.lag < idleLag || o.limit < o.target():
		o.limit += o.limit / 8
	default: // more requests would probably only wait longer
		o.limit++
	}
}

// Admit reports whether a socket's request may start. A socket counts as one request until its next
// reply, so that a client that sends many at once does not look like a crowd.
func (k *Conn) Admit() bool {
	l := k.loop
	r := l.table.row(k)
	if r.ticket == 0 {
		r.ticket = l.takeTicket(l.Nanos())
	}
	return r.ticket != 0
}

// takeTicket is overload.admit with the loop's metrics. It is safe for concurrent use.
func (l *Loop) takeTicket(nanos int64) ticket {
	t := l.overload.admit(time.Duration(nanos))
	if t == 0 {
		l.Counts.Overloaded.Add(1)
	}
	return t
}

// admit reports whether an HTTP request may start. Logins have their own pace, and a player who
// cannot refresh a token would have to log in again.
func (h *httpConn) admit() bool {
	l := h.conn.loop
	switch path := h.Request.URL.Path; {
	case isLogin(path):
		return l.AdmitPlayer()
	case isRefresh(path):
		return true
	case isMatchList(path) && !l.AdmitPlayer():
		return false
	}
	h.ticket = l.takeTicket(l.server.options.Now())
	return h.ticket != 0
}

func isRefresh(path string) bool {
	return path == "/v2/account/session/refresh" || path == grpcPath+"SessionRefresh"
}

func isMatchList(path string) bool { return path == "/v2/match" || path == grpcPath+"ListMatches" }
