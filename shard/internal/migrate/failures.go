package migrate

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
)

// A move keeps failing once failingAttempts in a row have failed over at least failingTime. An
// election makes attempts fail too, but only briefly. A lack of disk space counts at once.
const (
	failingAttempts = 3
	failingTime     = 10 * time.Second
)

// Failure describes the failed attempts to move one slot.
type Failure struct {
	Slot     grid.Slot
	Attempts int
	Err      error // why the last attempt failed
	// first and last are the times of the first and the last failure, in µs.
	first, last int64
	outruns     int  // how many attempts the slot has outrun in a batch of its own
	overflows   int  // how many attempts have run out of disk space after they began to send
	blamed      bool // an attempt has failed because of this slot
}

// slotError is a failure that one slot has caused. The rest of its batch can move without it.
type slotError struct {
	error
	slot grid.Slot
}

func (e *slotError) Unwrap() error { return e.error }

// blame attributes an error to the slot whose step it ended, unless it concerns whole shards or
// batches. Otherwise every election would split batches into single slots, which move slowly.
func blame(s grid.Slot, err error) error {
	switch fault.CodeOf(err) {
	case fault.OK, fault.Unavailable, fault.Aborted, fault.ResourceExhausted:
		return err
	}
	_, isBlamed := errors.AsType[*slotError](err)
	if isBlamed || isNoRoom(err) {
		return err
	}
	return &slotError{err, s}
}

// Busy reports whether the last attempt failed because changes arrived faster than they were sent.
func (f Failure) Busy() bool { return isBusy(f.Err) }

func isBusy(err error) bool { return fault.CodeOf(err) == fault.ResourceExhausted }

// Failing returns the moves from this node that keep failing, sorted by slot.
func (m *Mover) Failing() (all []Failure) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forgetFailures(m.Host.Table())
	for _, s := range slices.Sorted(maps.Keys(m.failures)) {
		f := m.failures[s]
		isLasting := f.Attempts >= failingAttempts && f.last-f.first >= failingTime.Microseconds()
		if isLasting || f.NoRoom() {
			all = append(all, f)
		}
	}
	return all
}

// noteOutcome records the end of a batch's attempt.
func (m *Mover) noteOutcome(b *batch, err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := m.Clock.Micros()
	culprit, hasCulprit := errors.AsType[*slotError](err)
	for _, x := range b.moves {
		delete(m.copied, x.Slot)
		if err == nil {
			delete(m.failures, x.Slot)
			continue
		}
		if hasCulprit && x.Slot != culprit.slot {
			continue
		}
		f, known := m.failures[x.Slot]
		if !known {
			f = Failure{Slot: x.Slot, first: now}
		}
		f.Attempts++
		f.Err = err
		f.last = now
		f.blamed = f.blamed || hasCulprit
		if b.wasOutrun(err) {
			f.outruns++
		}
		if b.overflowed {
			f.overflows++
		}
		m.failures[x.Slot] = f
	}
}

// forgetFailures drops the failures of slots that this node no longer tries to send. The caller
// holds mu.
func (m *Mover) forgetFailures(t *shard.Table) {
	maps.DeleteFunc(m.failures, func(s grid.Slot, _ Failure) bool { return !m.sends(t, s) })
}

// needsOwnBatch reports whether a slot needs a batch of its own, because it has made a batch fail,
// or its last batch had too many writes. The caller holds mu.
func (m *Mover) needsOwnBatch(s grid.Slot) bool {
	f := m.failures[s]
	return f.blamed || f.Busy() || f.outruns > 0
}

// priorities is the number of values that Mover.priority returns.
const priorities = 3

// priority orders the slots that wait, so that retries cannot keep the others waiting forever.
// Slots that need their own batch go last, and take turns: the overdue one is first among them. The
// caller holds mu.
func (m *Mover) priority(s, overdue grid.Slot) int {
	switch {
	case !m.needsOwnBatch(s):
		return 0
	case s == overdue:
		return 1
	}
	return 2
}

// overdue returns the slot that has waited longest for a batch of its own, or grid.Slots if none
// waits. The caller holds mu.
func (m *Mover) overdue() grid.Slot {
	oldest := Failure{Slot: grid.Slots, last: math.MaxInt64}
	for s, f := range m.failures {
		isOlder := cmp.Or(cmp.Compare(f.last, oldest.last), cmp.Compare(s, oldest.Slot)) < 0
		if isOlder && m.needsOwnBatch(s) && !m.moving[s] {
			oldest = f
		}
	}
	return oldest.Slot
}
