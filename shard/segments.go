package shard

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap"
)

// SegmentLevel is the feature level from which a replica's snapshots refer to its segments.
const SegmentLevel = 6

// disks holds what a decoded slot does not keep in memory. All fields may be nil.
type disks struct {
	swap     swap.Disk
	parts    swap.Disk // for the parts of an arriving slot
	segments segment.Store
	arrivals Arrivals
}

func (m *Machine) disks() disks {
	return disks{swap: m.turn.Swap, parts: m.partsSwap, segments: m.segments, arrivals: m.arrivals}
}

// UsePartsSwap sets the disk for the parts of arriving slots. Call it before the first Apply or
// Decode.
func (m *Machine) UsePartsSwap(d swap.Disk) { m.partsSwap = d }

// UseSegments sets the store for the finished parts of the slots. Call it before the first Apply or
// Decode.
func (m *Machine) UseSegments(s segment.Store) { m.segments = s }

// Seal moves some finished data of a slot to segments, and reports whether there may be more, also
// after an error. It holds the lock only briefly, and calls pause often. The time is in Unix
// seconds. It is safe for concurrent use.
func (m *Machine) Seal(
	s grid.Slot, now int64, admit slot.Admit, pause func() error,
) (more bool, err error) {
	defer segment.Catch(&err)
	job := m.nextSeal(s, now, admit)
	if job == nil {
		return false, nil
	}
	more = true
	err = job.Write(m.segments, pause)
	m.mu.Lock()
	defer m.mu.Unlock()
	job.Commit() // keeps the segments that were written despite the error
	return more, err
}

// SealCopy is like Seal, for a slot that TakeCopy has returned.
func (m *Machine) SealCopy(
	copied *slot.Slot, admit slot.Admit, pause func() error,
) (more bool, err error) {
	defer segment.Catch(&err)
	// The copy does not have the later edits of its files, so it must not use a later time.
	job := copied.NextSeal(copied.Stamp()/1e6, admit)
	if job == nil {
		return false, nil
	}
	more = true
	err = job.Write(m.segments, pause)
	job.Commit()
	return more, err
}

func (m *Machine) nextSeal(s grid.Slot, now int64, admit slot.Admit) segment.Job {
	m.mu.Lock()
	defer m.mu.Unlock()
	if at := m.slots.get(s); at != nil && !m.halted {
		return at.NextSeal(now, admit)
	}
	return nil
}

// Segments returns the segments on disk that a snapshot would refer to. It is safe for concurrent
// use.
func (m *Machine) Segments() (all []segment.File) {
	for _, s := range m.states() {
		all = s.Segments(all)
	}
	return all
}

// openedSegments is a store that lists the segments that a snapshot refers to.
type openedSegments struct {
	segment.Store
	files []segment.File
}

func (o *openedSegments) Open(info segment.Info) segment.File {
	f := o.Store.Open(info)
	o.files = append(o.files, f)
	return f
}
