package conns

import "time"

// If the requests of online players need more CPU time than there is, pacing the joins does not
// help. The loop then limits its requests in progress, and refuses the others before they start.
const (
	// loadPeriod is the interval at which a loop measures its backlog. It is a quarter of
	// backlogTime, so that no single measurement decides.
	loadPeriod = 50 * time.Millisecond
	// A request counts for countedPeriods, or a second. After that, it probably waits for a
	// dependency, and takes no CPU time.
	countedPeriods = 20

	// backlogTime is how much work must be in progress, and for how long, before the loop limits
	// it. Players hardly notice a shorter wait, so such a burst is served in full.
	backlogTime = 200 * time.Millisecond
	// backlogMin is the most requests that are never a backlog. A loop that was idle has measured
	// no rate, and would take any burst for one.
	backlogMin = 64
	// backlogTarget is how much work a late loop keeps in progress. It is enough to fill the
	// batches of the log and the database, and well below backlogTime.
	backlogTarget = 100 * time.Millisecond
	// progressMin is the lowest limit. The limit grows by eighths, so less could not grow.
	progressMin = 8
	// A loop that is less late than idleLag has CPU time to spare. Timers alone cause 1 ms.
	idleLag = 2 * time.Millisecond
	// backlogLagMax limits what one period adds to the average lag, so that a long pause is soon
	// forgotten.
	backlogLagMax = 4 * lagMax
	// The limit ends when no request has been refused for calmTime. If the overload were still
	// going on, the first refused clients would have retried by then.
	calmTime = time.Second
)

// A ticket identifies the period in which a request was admitted. Zero means none.
type ticket uint16

// ticketsMax is a multiple of countedPeriods, after which tickets repeat.
const ticketsMax = 3000 * countedPeriods

// backlog counts a loop's requests in progress, and limits them if they pile up for lack of CPU
// time. load.mu guards it.
type backlog struct {
	limit int // requests that may be in progress; 0 if there is no limit

	period     int64               // the number of the current period
	admitted   [countedPeriods]int // unfinished requests by their period
	inProgress int                 // the sum of admitted
	finished   int                 // requests that have finished in this period
	rate       float64             // moving average of finished requests per second

	tickLag time.Duration // how late the last tick was
	tickDue time.Duration // when the next one is due; 0 before the first
	lag     time.Duration // moving average of how late the loop is

	lasted    time.Duration // how long the backlog has lasted
	refusedAt time.Duration
}

// noteTick records how late a tick was, and the time until the next.
func (b *backlog) noteTick(now, lag, interval time.Duration) {
	b.tickLag = lag
	b.tickDue = now + interval
	b.advance(now)
}

// admit returns a ticket for a new request, or 0 if it must be refused.
func (b *backlog) admit(now time.Duration) ticket {
	b.advance(now)
	if b.limit > 0 && b.inProgress >= b.limit {
		b.refusedAt = now
		return 0
	}
	b.admitted[b.period%countedPeriods]++
	b.inProgress++
	return ticket(1 + b.period%ticketsMax)
}

// finish takes back a request's ticket.
func (b *backlog) finish(t *ticket) {
	period := int64(*t) - 1
	*t = 0
	b.finished++
	age := (b.period - period) % ticketsMax
	if count := &b.admitted[period%countedPeriods]; age < countedPeriods && *count > 0 {
		*count--
		b.inProgress--
	}
}

// limited reports whether the requests in progress have a limit.
func (b *backlog) limited() bool { return b.limit > 0 }

// advance updates the limit if a new period has begun.
func (b *backlog) advance(now time.Duration) {
	periods := int64(now/loadPeriod) - b.period
	if periods <= 0 {
		return
	}
	for i := range min(periods, countedPeriods) {
		expired := &b.admitted[(b.period+1+i)%countedPeriods]
		b.inProgress -= *expired
		*expired = 0
	}
	b.period += periods
	elapsed := time.Duration(periods) * loadPeriod
	b.measure(now, elapsed)
	if b.limit == 0 {
		b.detect(now, elapsed)
	} else {
		b.adapt(now)
	}
}

// lateness returns how late the last tick was, or the next one already is.
func (b *backlog) lateness(now time.Duration) time.Duration {
	if b.tickDue == 0 {
		return 0
	}
	return max(b.tickLag, now-b.tickDue)
}

// measure updates the moving averages.
func (b *backlog) measure(now, elapsed time.Duration) {
	lag := min(b.lateness(now), backlogLagMax)
	b.lag += (lag - b.lag) / 3

	weight := float64(elapsed) / float64(elapsed+backlogTime)
	b.rate += weight * (float64(b.finished)/elapsed.Seconds() - b.rate)
	b.finished = 0
}

// finishedIn returns how many requests the loop finishes in a given time.
func (b *backlog) finishedIn(d time.Duration) int { return int(b.rate * d.Seconds()) }

// target returns the limit for a loop that is late.
func (b *backlog) target() int { return max(progressMin, b.finishedIn(backlogTarget)) }

// detect sets a limit if the backlog has lasted too long.
func (b *backlog) detect(now, elapsed time.Duration) {
	if b.inProgress <= max(backlogMin, b.finishedIn(backlogTime)) {
		b.lasted = 0
		return
	}
	step := min(elapsed, backlogTime/2) // one pause of the process must not be enough
	if b.lateness(now) < 2*idleLag {    // the requests wait for something else
		b.lasted = max(0, b.lasted-2*step)
		return
	}
	b.lasted += step
	if b.lasted > backlogTime && b.lag > lagMax {
		b.limit = b.target()
		b.lasted = 0
		b.refusedAt = now
	}
}

// adapt lowers the limit while the loop is late, and otherwise raises it if it is reached.
func (b *backlog) adapt(now time.Duration) {
	switch calm := now - b.refusedAt; {
	case calm > calmTime:
		b.limit = 0
	case b.lag > lagMax:
		b.limit = min(b.limit, b.target())
	case calm > 2*loadPeriod: // the limit is not reached
	case b.lag < idleLag || b.limit < b.target():
		b.limit += b.limit / 8
	default: // more requests would probably only wait longer
		b.limit++
	}
}
