package scale

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/report"
)

// stats describes what players did and saw in an interval.
type stats struct {
	// Latencies holds every action and join that has ended, keyed by action name or "join".
	Latencies               map[string][]request
	Errors, BystanderErrors failures       // the second is a subset of the first
	Pushes                  map[string]int // received pushes by name
	Dropped                 map[int]int    // lost sockets by the index of their node

	// Reconnected holds the time at which each disconnected player opened a new socket. Restored
	// holds the time at which each had also followed friends and rejoined the chat room.
	Reconnected, Restored []time.Time

	Left     int // players who left for good
	Resumed  int // disconnected players who came back with the same session
	Verified int // acknowledged writes that were read back
	Lost     int // acknowledged writes that were missing
}

// request is the outcome of one action or join.
type request struct {
	Due int64 // when it was scheduled, in Unix milliseconds
	// Took is the time from Due to the reply. A failure counts as at least requestTimeout, so that
	// a server cannot improve its latency by refusing requests.
	Took      time.Duration
	Failed    bool `json:",omitzero"`
	Refused   bool `json:",omitzero"` // it failed because the node was overloaded
	Bystander bool `json:",omitzero"` // see session.isBystander
}

// messagesMax limits the distinct error messages in a stats value.
const messagesMax = 20

func newStats() *stats {
	return &stats{Latencies: map[string][]request{}, Errors: failures{},
		BystanderErrors: failures{}, Pushes: map[string]int{}, Dropped: map[int]int{}}
}

// failures counts errors by message.
type failures map[string]int

func (f failures) add(message string, n int) {
	if f[message] == 0 && len(f) >= messagesMax {
		message = "other errors"
	}
	f[message] += n
}

func (s *stats) addError(message string, bystander bool) {
	if s.Errors.add(message, 1); bystander {
		s.BystanderErrors.add(message, 1)
	}
}

// addRequest records an action or join that ends now.
func (s *stats) addRequest(name string, due time.Time, bystander bool, err error) {
	r := request{Due: due.UnixMilli(), Took: time.Since(due), Failed: err != nil,
		Refused: isOverload(err), Bystander: bystander}
	if r.Failed {
		r.Took = max(r.Took, requestTimeout)
	}
	if r.Failed && !r.Refused {
		s.addError(name+": "+err.Error(), bystander)
	}
	s.Latencies[name] = append(s.Latencies[name], r)
}

// isOverload reports whether a node has refused a request for lack of CPU time. That misses the
// latency target, but is not an error.
func isOverload(err error) bool {
	return player.RetryAfter(err) > 0 && strings.Contains(err.Error(), "CPU")
}

func (s *stats) add(o *stats) {
	for name, latencies := range o.Latencies {
		s.Latencies[name] = append(s.Latencies[name], latencies...)
	}
	for message, n := range o.Errors {
		s.Errors.add(message, n)
	}
	for message, n := range o.BystanderErrors {
		s.BystanderErrors.add(message, n)
	}
	for name, n := range o.Pushes {
		s.Pushes[name] += n
	}
	for node, n := range o.Dropped {
		s.Dropped[node] += n
	}
	s.Reconnected = append(s.Reconnected, o.Reconnected...)
	s.Restored = append(s.Restored, o.Restored...)
	s.Resumed += o.Resumed
	s.Left, s.Verified, s.Lost = s.Left+o.Left, s.Verified+o.Verified, s.Lost+o.Lost
}

// acted returns all actions, without joins.
func (s *stats) acted() (all []request) {
	for name, requests := range s.Latencies {
		if name != "join" {
			all = append(all, requests...)
		}
	}
	return all
}

func only(requests []request, keep func(request) bool) []request {
	return slices.DeleteFunc(slices.Clone(requests), func(r request) bool { return !keep(r) })
}

func succeeded(r request) bool   { return !r.Failed }
func refused(r request) bool     { return r.Refused }
func ofBystander(r request) bool { return r.Bystander }

// String returns the number of errors and the most frequent messages.
func (f failures) String() string {
	messages := slices.SortedFunc(maps.Keys(f),
		func(a, b string) int { return f[b] - f[a] })
	for i, m := range messages {
		messages[i] = fmt.Sprintf("%d × %s", f[m], m)
	}
	return fmt.Sprintf("%d errors%s", sum(f), report.Examples(messages))
}

func sum[K comparable](counts map[K]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}

// percentile sorts the requests and returns a percentile of their latency, or 0 if there are none.
func percentile(requests []request, percent int) time.Duration {
	if len(requests) == 0 {
		return 0
	}
	slices.SortFunc(requests, func(a, b request) int { return cmp.Compare(a.Took, b.Took) })
	return requests[min(len(requests)*percent/100, len(requests)-1)].Took
}
