package scale

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/internal/player"
	"github.com/thronggrid/throng/bench/internal/population"
)

// stats describes what players did and saw in an interval.
type stats struct {
	// Requests holds every action and join that has ended. Its origin is the Unix epoch.
	Requests                population.Samples
	Errors, BystanderErrors population.Failures // the second is a subset of the first
	Pushes                  map[string]int      // received pushes by name
	Dropped                 map[int]int         // lost sockets by the index of their node

	// Reconnected holds the time at which each disconnected player opened a new socket. Restored
	// holds the time at which each had also followed friends and rejoined the chat room.
	Reconnected, Restored []time.Time

	Left     int // players who left for good
	Resumed  int // disconnected players who came back with the same session
	Verified int // acknowledged writes that were read back
	Lost     int // acknowledged writes that were missing
}

// These kinds of sample are not actions. The last two repeat some of the actions' samples.
const (
	joins      population.Kind = "join"
	accepted   population.Kind = "accepted actions"
	bystanders population.Kind = "actions of bystanders" // see session.isBystander
)

func newStats() *stats {
	return &stats{Requests: population.Samples{}, Errors: population.Failures{},
		BystanderErrors: population.Failures{}, Pushes: map[string]int{}, Dropped: map[int]int{}}
}

func (s *stats) addError(message string, bystander bool) {
	s.Errors.Add(message, 1)
	if bystander {
		s.BystanderErrors.Add(message, 1)
	}
}

// addRequest records an action or join that ends now.
func (s *stats) addRequest(k population.Kind, due time.Time, bystander bool, err error) {
	at := population.Moment(due.UnixNano())
	took := time.Since(due)
	s.Requests.Record(k, at, took, err)
	if k != joins && err == nil {
		s.Requests.Record(accepted, at, took, nil)
	}
	if k != joins && bystander {
		s.Requests.Record(bystanders, at, took, err)
	}
	if isOverload(err) {
		s.Requests.At(at).Refusals++
	} else if err != nil {
		s.addError(string(k)+": "+err.Error(), bystander)
	}
}

// isOverload reports whether a node has refused a request for lack of CPU time. That misses the
// latency target, but is not an error.
func isOverload(err error) bool {
	return player.RetryAfter(err) > 0 && strings.Contains(err.Error(), "CPU")
}

func (s *stats) add(o *stats) {
	s.Requests.Add(o.Requests)
	s.Errors.Merge(o.Errors)
	s.BystanderErrors.Merge(o.BystanderErrors)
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

// of returns all samples of one kind.
func (s *stats) of(k population.Kind) *population.Series { return s.Requests.Total().Of(k) }

// kinds returns the sorted names of the actions that have samples, and joins if there were any.
func (s *stats) kinds() []population.Kind {
	all := slices.Sorted(maps.Keys(s.Requests.Total().Series))
	isRepeated := func(k population.Kind) bool { return k == accepted || k == bystanders }
	return slices.DeleteFunc(all, isRepeated)
}

// actionKinds is like kinds, but without joins.
func (s *stats) actionKinds() []population.Kind {
	return slices.DeleteFunc(s.kinds(), func(k population.Kind) bool { return k == joins })
}

// acted returns the samples of all actions.
func (s *stats) acted() *population.Series { return s.Requests.Total().Merged(s.actionKinds()...) }

func sum[K comparable](counts map[K]int) (total int) {
	for _, n := range counts {
		total += n
	}
	return total
}
