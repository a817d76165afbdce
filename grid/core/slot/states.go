package slot

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/internal/features"
)

// places maps the high byte of a message kind to the feature that handles it, as 1 + the feature's
// index in features.All. The value is 0 for a feature without slot state, so slots treat its kinds
// as unknown.
var places = func() (at [256]uint8) {
	for i := range features.All {
		if f := &features.All[i]; f.State.New != nil {
			at[f.Kinds>>8] = uint8(i + 1)
		}
	}
	return at
}()

// empty holds an immutable empty state per feature, which answers queries before the first write.
// It is nil for stateless features.
var empty = func() []grid.State {
	all := make([]grid.State, len(features.All))
	for i := range features.All {
		if make := features.All[i].State.New; make != nil {
			all[i] = make()
		}
	}
	return all
}()

// timed and archived list the features whose states implement TimedState and ArchivedState, as
// indexes in features.All. These states are polled after each command.
var timed, archived = placesOf[grid.TimedState](), placesOf[grid.ArchivedState]()

func placesOf[State any]() (at []int) {
	for i, f := range empty {
		if _, is := f.(State); is {
			at = append(at, i)
		}
	}
	return at
}

// states holds a slot's feature states, indexed like features.All. The slice and its elements are
// nil until first written.
type states []grid.State

// feature returns the read-only state of the feature that handles the given message kind, or nil.
func (s states) feature(kind grid.Kind) grid.State {
	at := places[kind>>8]
	if at == 0 {
		return nil
	}
	return s.at(int(at) - 1)
}

// State returns a feature's state for reading.
func (s states) State(f *grid.Feature) grid.State { return s.feature(f.Kinds) }

// at returns the read-only state of feature i.
func (s states) at(i int) grid.State {
	if s != nil && s[i] != nil {
		return s[i]
	}
	return empty[i]
}

// writable returns the modifiable state of the feature that handles the given message kind. It
// creates the state if necessary.
func (s *states) writable(kind grid.Kind) grid.State {
	at := places[kind>>8]
	if at == 0 {
		return nil
	}
	if *s == nil {
		*s = make(states, len(features.All))
	}
	f := &(*s)[at-1]
	if *f == nil {
		*f = features.All[at-1].State.New()
	}
	return *f
}

func (s states) clone() states {
	if s == nil {
		return nil
	}
	c := make(states, len(s))
	for i, f := range s {
		if f != nil {
			c[i] = features.All[i].State.Clone(f)
		}
	}
	return c
}

// due returns the time of the earliest scheduled work of any feature.
func (s states) due() int64 {
	due := int64(math.MaxInt64)
	for _, i := range timed {
		if s != nil && s[i] != nil {
			due = min(due, s[i].(grid.TimedState).Due())
		}
	}
	return due
}

// tick runs each feature's scheduled work that is due.
func (s states) tick(t *grid.Turn) {
	for _, f := range s {
		if f, ok := f.(grid.TimedState); ok && f.Due() <= t.Stamp {
			f.Tick(t)
		}
	}
}

// sweep tells each feature to release the sessions and other resources of clients whose node has
// died, after a grace period in microseconds.
func (s states) sweep(t *grid.Turn, grace int64) {
	for _, f := range s {
		if f, ok := f.(grid.SweptState); ok {
			f.Sweep(t, grace)
		}
	}
}

// Swap lets each feature move its unused data to the given disk. See grid.SwappedState.
func (s states) Swap(disk swap.Disk) {
	for _, f := range s {
		if f, ok := f.(grid.SwappedState); ok {
			f.Swap(disk)
		}
	}
}

// Prefetched returns the state of the feature that handles the given message kind. It returns nil
// if that state does not support prefetching.
func (s states) Prefetched(kind grid.Kind) grid.PrefetchedState {
	f, _ := s.feature(kind).(grid.PrefetchedState)
	return f
}

// archives reports whether any data is waiting to be archived.
func (s states) archives() bool {
	for _, i := range archived {
		if s != nil && s[i] != nil && s[i].(grid.ArchivedState).Pending() {
			return true
		}
	}
	return false
}

// Backlog returns the messages of all features that wait to be archived, and the commands that mark
// them as archived. It may run concurrently with other reads, but not with Apply.
func (s states) Backlog(bytesMax int) (rows []grid.ArchiveRow, done []grid.Done) {
	for _, f := range s {
		if f, ok := f.(grid.ArchivedState); ok {
			r, d := f.ToArchive(bytesMax)
			rows, done = append(rows, r...), append(done, d...)
		}
	}
	return rows, done
}
