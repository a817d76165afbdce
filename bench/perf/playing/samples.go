package playing

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

// kind names a series of samples.
type kind string

// These kinds are not actions.
const (
	relayed       kind = "relayed data"
	authoritative kind = "authoritative data"
	accepted      kind = "accepted requests" // each attempt of an action, unless it was refused
	waiting       kind = "wait for opponents"
	lateness      kind = "lateness of the load" // from when match data was due until it was sent
)

var (
	actions = []kind{"login", "socket", "load save", "friends", "board", "search", "ticket",
		"match join", "play", "finish", "chat join", "chat", "match leave"}
	matchData = []kind{relayed, authoritative}
	judged    = slices.Concat(actions, matchData)
)

const (
	// requestTimeout is also the latency of a failure, so that failing cannot improve a percentile.
	requestTimeout = 30 * time.Second
	// messagesMax limits the distinct error messages of a tally.
	messagesMax = 20
)

// series holds the samples of one kind in an interval.
type series struct {
	due       int                   // samples that were due in the interval
	ended     int                   // how many of them have a latency
	latencies map[time.Duration]int // how many took each rounded time
	completed int                   // successes in the interval, whenever they were due
}

// record adds a latency, rounded up to 10 µs or to three significant digits.
func (s *series) record(took time.Duration) {
	unit := 10 * time.Microsecond
	for took > 1000*unit {
		unit *= 10
	}
	s.latencies[(took+unit-1).Truncate(unit)]++
	s.ended++
}

func (s *series) add(other *series) {
	s.due += other.due
	s.ended += other.ended
	s.completed += other.completed
	for took, n := range other.latencies {
		s.latencies[took] += n
	}
}

func (s *series) missing() int { return max(0, s.due-s.ended) }

// percentile counts missing samples as failures. It returns zero for an empty series.
func (s *series) percentile(percent int) time.Duration {
	total := s.ended + s.missing()
	if total == 0 {
		return 0
	}
	rank := total * percent / 100
	for _, took := range slices.Sorted(maps.Keys(s.latencies)) {
		rank -= s.latencies[took]
		if rank < 0 {
			return took
		}
	}
	return requestTimeout
}

// failures counts errors by message.
type failures map[string]int

func (f failures) add(message string, n int) {
	if f[message] == 0 && len(f) >= messagesMax {
		message = "other errors"
	}
	f[message] += n
}

func (f failures) total() (sum int) {
	for _, n := range f {
		sum += n
	}
	return sum
}

func (f failures) String() string {
	messages := slices.SortedFunc(maps.Keys(f), func(a, b string) int { return f[b] - f[a] })
	for i, m := range messages {
		messages[i] = fmt.Sprintf("%d × %s", f[m], m)
	}
	return fmt.Sprintf("%d errors%s", f.total(), report.Examples(messages))
}

// tally holds everything that players saw in some whole seconds.
type tally struct {
	seconds    int
	series     map[kind]*series
	errors     failures
	refusals   int
	seatsTaken int // joins of a lobby that had filled or ended since the search
}

func newTally(seconds int) *tally {
	return &tally{seconds: seconds, series: map[kind]*series{}, errors: failures{}}
}

func (t *tally) of(k kind) *series {
	s := t.series[k]
	if s == nil {
		s = &series{latencies: map[time.Duration]int{}}
		t.series[k] = s
	}
	return s
}

// merged returns the samples of several kinds as one series.
func (t *tally) merged(kinds ...kind) *series {
	all := &series{latencies: map[time.Duration]int{}}
	for _, k := range kinds {
		all.add(t.of(k))
	}
	return all
}

// rate returns the successes per second.
func (t *tally) rate(kinds ...kind) float64 {
	return float64(t.merged(kinds...).completed) / float64(t.seconds)
}

func (t *tally) add(other *tally) {
	for k, s := range other.series {
		t.of(k).add(s)
	}
	for message, n := range other.errors {
		t.errors.add(message, n)
	}
	t.refusals += other.refusals
	t.seatsTaken += other.seatsTaken
}

// moment is the time since a recorder began.
type moment = time.Duration

// recorder keeps a tally for each second. It is safe for concurrent use.
type recorder struct {
	began   time.Time
	mu      sync.Mutex
	seconds []*tally
}

func (r *recorder) now() moment { return time.Since(r.began) }

// second returns the tally that covers a moment. The caller holds r.mu.
func (r *recorder) second(at moment) *tally {
	i := int(at / time.Second)
	for len(r.seconds) <= i {
		r.seconds = append(r.seconds, newTally(1))
	}
	return r.seconds[i]
}

func (r *recorder) update(at moment, change func(*tally)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(r.second(at))
}

func (r *recorder) begin(k kind, due moment) {
	r.update(due, func(t *tally) { t.of(k).due++ })
}

// end records a sample that ends now.
func (r *recorder) end(k kind, due moment, err error) {
	now := r.now()
	took := now - due
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.second(now).of(k).completed++
	} else {
		took = max(took, requestTimeout)
	}
	r.second(due).of(k).record(took)
}

func (r *recorder) addError(err error) {
	r.update(r.now(), func(t *tally) { t.errors.add(err.Error(), 1) })
}

// sum adds up the tallies between two whole seconds.
func (r *recorder) sum(from, to moment) *tally {
	all := newTally(int((to - from) / time.Second))
	for at := from; at < to; at += time.Second {
		r.update(at, all.add)
	}
	return all
}
