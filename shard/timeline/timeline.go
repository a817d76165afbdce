// Package timeline tells a data directory that has gone back in time from one that has only been
// stopped.
//
// A directory's Timeline lists the runs of its node, and counts each run's progress. A Point names
// one moment of that. It is given to witnesses, which are the other nodes and the database, only
// after the directory has stored it. A witness with a point that the directory does not have
// therefore proves that the directory is older than its node, as after a disk snapshot was put
// back. Each run has a random nonce, so an old directory never reaches that point by running on.
//
// Invariants:
//
//	T1  Reached returns only points that the directory has stored.
//	T2  Check accepts every point that Reached has returned on this directory, after any crash.
//	T3  Check refuses every point that Reached has returned only on another copy, unless its run
//	    is older than the latest runsMax, or than the last call of Rejoin.
//	T4  Once Check has refused a point, Reached returns none until Rejoin.
//
// A Timeline is safe for concurrent use. One goroutine at a time may call the methods that store.
package timeline

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"
)

// runsMax is how many runs a directory remembers. A witness that has missed more says nothing.
const runsMax = 64

// Point is a moment in the life of a data directory. The zero value precedes all others.
//
//codec:generate append=.Append decode=.Decode
type Point struct {
	Run   uint64 `codec:"omitempty"` // the node's incarnation
	Nonce uint64 `codec:"omitempty"`
	Count uint64 `codec:"omitempty"` // grows while the run writes
}

// state is saved as JSON.
type state struct {
	Runs  []Point // the last point of each run, oldest first
	Since uint64  // points of earlier runs are not checked
	// Seen holds the points for which this directory is a witness, by node.
	Seen map[uint32]Point `json:",omitempty"`

	IsBehind bool   `json:",omitempty"`
	Lost     uint64 `json:",omitempty"` // the highest run among the refused points
	// WasLate means that the node had taken part in its cluster before it was found to be behind.
	WasLate bool `json:",omitempty"`
	// WasBehind lasts from Rejoin until MarkCaughtUp.
	WasBehind bool `json:",omitempty"`

	StoredAt int64 `json:",omitempty"` // in Unix µs
	// ResumedAt is StoredAt as a run has found it: the first one since a run that IsConfirmed.
	ResumedAt   int64 `json:",omitempty"`
	IsConfirmed bool  `json:",omitempty"` // the database has agreed with this run

	Home   uint64 `json:",omitempty"` // see Options
	IsCopy bool   `json:",omitempty"`
}

// Options configures Open. Save, Now, Run and Nonce are required.
type Options struct {
	Saved []byte             // the last argument of Save
	Save  func([]byte) error // stores the state durably
	Run   uint64             // must be higher than in all earlier runs on the directory
	Nonce uint64             // random
	Now   func() int64       // in Unix µs
	IsNew bool               // the directory belongs to no node yet
	// Home identifies the directory in its file system, and is 0 if that is unknown.
	Home uint64
}

// Timeline is the history of one data directory.
type Timeline struct {
	save  func([]byte) error
	now   func() int64
	isNew bool

	mu        sync.Mutex
	state     state
	reached   Point
	isUnsaved bool
}

// Open begins a run, and stores it.
func Open(o Options) (*Timeline, error) {
	t := &Timeline{save: o.Save, now: o.Now, isNew: o.IsNew, isUnsaved: true}
	if o.Saved != nil {
		if err := json.Unmarshal(o.Saved, &t.state); err != nil {
			return nil, fmt.Errorf("read the timeline of the data directory: %w", err)
		}
	}
	s := &t.state
	hasMoved := s.Home != 0 && o.Home != 0 && s.Home != o.Home
	s.IsCopy = s.IsCopy || hasMoved
	s.Home = o.Home
	wasIntact := s.IsConfirmed && !s.IsBehind
	if s.ResumedAt == 0 || wasIntact {
		s.ResumedAt = s.StoredAt
	}
	s.IsConfirmed = false
	s.Runs = append(s.Runs, Point{Run: o.Run, Nonce: o.Nonce})
	if len(s.Runs) > runsMax {
		s.Runs = s.Runs[len(s.Runs)-runsMax:]
		s.Since = max(s.Since, s.Runs[0].Run)
	}
	return t, t.Store()
}

// IsNew reports whether this is the first run, so that no witness can know a later one.
func (t *Timeline) IsNew() bool { return t.isNew }

// Reached returns the point to give to witnesses.
func (t *Timeline) Reached() Point {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.state.IsBehind { // the witnesses must keep their proof
		return Point{}
	}
	return t.reached
}

// Advance makes the next Store reach a new point.
func (t *Timeline) Advance() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.state.Runs[len(t.state.Runs)-1].Count++
	t.isUnsaved = true
}

// Store saves all changes, if there are any.
func (t *Timeline) Store() error {
	t.mu.Lock()
	wasUnsaved := t.isUnsaved
	t.isUnsaved = false
	t.state.StoredAt = t.now()
	latest := t.state.Runs[len(t.state.Runs)-1]
	encoded, _ := json.Marshal(&t.state) // it holds only numbers and booleans
	t.mu.Unlock()
	if !wasUnsaved {
		return nil
	}
	err := t.save(encoded)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil {
		t.isUnsaved = true
		return fmt.Errorf("store the timeline of the data directory: %w", err)
	}
	t.reached = latest
	return nil
}

// Check reports whether the directory has a witness's point. If not, it is behind from now on.
func (t *Timeline) Check(p Point) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := &t.state
	includes := func(last Point) bool {
		return last.Run == p.Run && last.Nonce == p.Nonce && last.Count >= p.Count
	}
	if p == (Point{}) || p.Run < s.Since || slices.ContainsFunc(s.Runs, includes) {
		return true
	}
	s.IsBehind = true
	s.Lost = max(s.Lost, p.Run)
	t.isUnsaved = true
	return false
}

// MarkBehind is for any other proof that the directory is old.
func (t *Timeline) MarkBehind() { t.change(func(s *state) { s.IsBehind = true }) }

// MarkLate records that the node has taken part in its cluster while it was behind.
func (t *Timeline) MarkLate() { t.change(func(s *state) { s.WasLate = true }) }

func (t *Timeline) change(f func(*state)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f(&t.state)
	t.isUnsaved = true
}

// Status describes what is known about a directory.
type Status struct {
	IsBehind  bool   // it has gone back in time
	Lost      uint64 // the latest run that it is known to have forgotten
	WasLate   bool   // see MarkLate
	WasBehind bool   // it has called Rejoin, but not yet MarkCaughtUp
	IsCopy    bool   // it is not where its node last ran, and ForgetCopy has not been called
	// ResumedAt is a time in Unix µs before which it cannot have forgotten anything, or 0. Unlike
	// the end of its log, that holds when it has run on unnoticed.
	ResumedAt int64
}

// Status returns the present status, which may not be stored yet.
func (t *Timeline) Status() Status {
	t.mu.Lock()
	defer t.mu.Unlock()
	s := &t.state
	return Status{s.IsBehind, s.Lost, s.WasLate, s.WasBehind, s.IsCopy, s.ResumedAt}
}

// Rejoin stores that the node has made up for all that it has forgotten in the runs up to the given
// one. The next run must be higher.
func (t *Timeline) Rejoin(forgotten uint64) error {
	t.change(func(s *state) {
		s.Since = forgotten + 1
		s.IsBehind = false
		s.WasBehind = true
		s.Lost = 0
		s.WasLate = false
	})
	return t.Store()
}

// MarkCaughtUp records that a node has the present state of its cluster.
func (t *Timeline) MarkCaughtUp() {
	if t.Status().WasBehind {
		t.change(func(s *state) { s.WasBehind = false })
	}
}

// ForgetCopy records that the directory is the only one of its node, or has a history of its own.
func (t *Timeline) ForgetCopy() {
	if t.Status().IsCopy {
		t.change(func(s *state) { s.IsCopy = false })
	}
}

// Witness remembers another node's point. That node must have checked the previous one.
func (t *Timeline) Witness(node uint32, p Point) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p == (Point{}) || t.state.Seen[node] == p {
		return
	}
	if t.state.Seen == nil {
		t.state.Seen = map[uint32]Point{}
	}
	t.state.Seen[node] = p
	t.isUnsaved = true
}

// Seen returns the last point that Witness has been given for a node.
func (t *Timeline) Seen(node uint32) Point {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.state.Seen[node]
}

// KeepSeen forgets the points of the nodes for which a function returns false.
func (t *Timeline) KeepSeen(isKept func(node uint32) bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	maps.DeleteFunc(t.state.Seen, func(node uint32, _ Point) bool { return !isKept(node) })
}
