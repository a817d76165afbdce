package scale

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/bench/report"
)

// stats describes what players did and saw in an interval.
type stats struct {
	// Latencies holds the latency of each successful action or join, keyed by action name or
	// "join".
	Latencies map[string][]time.Duration
	Errors    map[string]int // failures by message
	Pushes    map[string]int // received pushes by name
	Dropped   map[int]int    // lost sockets by the index of their node

	// Reconnected holds the time at which each disconnected player opened a new socket. Restored
	// holds the time at which each had also followed friends and rejoined the chat room.
	Reconnected, Restored []time.Time

	Left     int // players who left for good
	Verified int // acknowledged writes that were read back
	Lost     int // acknowledged writes that were missing
}

// messagesMax limits the distinct error messages in a stats value.
const messagesMax = 20

func newStats() *stats {
	return &stats{Latencies: map[string][]time.Duration{}, Errors: map[string]int{},
		Pushes: map[string]int{}, Dropped: map[int]int{}}
}

func (s *stats) addErrors(message string, n int) {
	if s.Errors[message] == 0 && len(s.Errors) >= messagesMax {
		message = "other errors"
	}
	s.Errors[message] += n
}

func (s *stats) add(o *stats) {
	for name, latencies := range o.Latencies {
		s.Latencies[name] = append(s.Latencies[name], latencies...)
	}
	for message, n := range o.Errors {
		s.addErrors(message, n)
	}
	for name, n := range o.Pushes {
		s.Pushes[name] += n
	}
	for node, n := range o.Dropped {
		s.Dropped[node] += n
	}
	s.Reconnected = append(s.Reconnected, o.Reconnected...)
	s.Restored = append(s.Restored, o.Restored...)
	s.Left, s.Verified, s.Lost = s.Left+o.Left, s.Verified+o.Verified, s.Lost+o.Lost
}

// acted returns the latencies of all actions, without joins.
func (s *stats) acted() (all []time.Duration) {
	for _, a := range actions {
		all = append(all, s.Latencies[a.name]...)
	}
	return all
}

// describeErrors returns the number of errors and the most frequent messages.
func (s *stats) describeErrors() string {
	messages := slices.SortedFunc(maps.Keys(s.Errors),
		func(a, b string) int { return s.Errors[b] - s.Errors[a] })
	for i, m := range messages {
		messages[i] = fmt.Sprintf("%d × %s", s.Errors[m], m)
	}
	return fmt.Sprintf("%d errors%s", sum(s.Errors), report.Examples(messages))
}

func sum[K comparable](counts map[K]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}

// percentile sorts the latencies and returns a percentile, or 0 if there are none.
func percentile(latencies []time.Duration, percent int) time.Duration {
	if len(latencies) == 0 {
		return 0
	}
	slices.Sort(latencies)
	return latencies[len(latencies)*percent/100]
}
