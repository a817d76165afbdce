package population

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

const (
	// RequestTimeout is also the latency of a failure, so that failing cannot improve a percentile.
	RequestTimeout = 30 * time.Second
	// messagesMax limits the distinct messages of Failures.
	messagesMax = 20
)

// Series holds the samples of one kind in an interval.
type Series struct {
	Due       int                   // samples that were announced as due in the interval
	Ended     int                   // samples that were due in the interval and have a latency
	Latencies map[time.Duration]int // how many took each rounded time
	Completed int                   // successes in the interval, whenever they were due
}

func newSeries() *Series { return &Series{Latencies: map[time.Duration]int{}} }

// Record adds a latency, rounded up to 10 µs or to three significant digits.
func (s *Series) Record(took time.Duration) {
	unit := 10 * time.Microsecond
	for took > 1000*unit {
		unit *= 10
	}
	s.Latencies[(took+unit-1).Truncate(unit)]++
	s.Ended++
}

func (s *Series) add(other *Series) {
	s.Due += other.Due
	s.Ended += other.Ended
	s.Completed += other.Completed
	for took, n := range other.Latencies {
		s.Latencies[took] += n
	}
}

// Missing returns how many of the announced samples have not ended.
func (s *Series) Missing() int { return max(0, s.Due-s.Ended) }

// Percentile counts missing samples as failures. It returns zero for an empty series.
func (s *Series) Percentile(percent int) time.Duration {
	total := s.Ended + s.Missing()
	if total == 0 {
		return 0
	}
	rank := min(total*percent/100, total-1)
	for _, took := range slices.Sorted(maps.Keys(s.Latencies)) {
		rank -= s.Latencies[took]
		if rank < 0 {
			return took
		}
	}
	return RequestTimeout
}

// Failures counts errors by message.
type Failures map[string]int

// Add counts n errors with one message.
func (f Failures) Add(message string, n int) {
	if f[message] == 0 && len(f) >= messagesMax {
		message = "other errors"
	}
	f[message] += n
}

// Merge adds all errors of other.
func (f Failures) Merge(other Failures) {
	for message, n := range other {
		f.Add(message, n)
	}
}

// Total returns the number of errors.
func (f Failures) Total() (sum int) {
	for _, n := range f {
		sum += n
	}
	return sum
}

// String returns the number of errors and the most frequent messages.
func (f Failures) String() string {
	messages := slices.SortedFunc(maps.Keys(f), func(a, b string) int { return f[b] - f[a] })
	for i, m := range messages {
		messages[i] = fmt.Sprintf("%d × %s", f[m], m)
	}
	return fmt.Sprintf("%d errors%s", f.Total(), report.Examples(messages))
}
