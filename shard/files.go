package shard

import (
	"errors"
	"io/fs"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
)

// SlotFiles lists the segments of a moving slot.
type SlotFiles struct {
	Move
	Files []segment.Info
}

// FileOffer asks a replica of a target shard to get the files of some slots. The source repeats it
// until the answer is complete, and each repetition may allow more bytes.
type FileOffer struct {
	ID       uint64 // identifies the attempt and its files
	From, To int    // shards
	// Slots may be empty if the replica knows the ID.
	Slots []SlotFiles
	// Sources lists the nodes to fetch from, best first.
	Sources []uint32
	// Grant is how many more bytes the replica may fetch.
	Grant int64
	// OnlyKeep makes the replica keep what it has of the files, and fetch nothing.
	OnlyKeep bool
}

// FileStatus is a replica's answer to a FileOffer.
type FileStatus struct {
	Known    bool  // it has the offer's slots
	Complete bool  // all files are verified and synced
	Decoded  bool  // it has also applied the parts that refer to them
	Fetching bool  // it has found that other nodes must send the rest
	Left     int64 // bytes of the files that it does not have yet
	Credit   int64 // bytes that it may still fetch
	Work     int64 // grows while it makes progress

	Err     error     // why it has given up
	ErrSlot grid.Slot // the slot whose file that concerns
}

// SlotSegments returns the segments of a slot that this shard serves. It fails like CheckWhole, and
// is safe for concurrent use.
func (m *Machine) SlotSegments(s grid.Slot) ([]segment.File, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	at := m.slots.get(s)
	if at == nil {
		return nil, nil
	}
	return at.Segments(nil), CheckWhole(at)
}

// History describes the closed periods of a slot that are in segments.
type History struct {
	Bytes     int64 // their share of Machine.SlotBytes
	FileBytes int64
}

// SlotHistory returns the History of a slot that this shard serves. It is safe for concurrent use.
func (m *Machine) SlotHistory(s grid.Slot) (h History) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		h.Bytes, h.FileBytes = at.Closed().SealedBytes()
	}
	return h
}

// IsLeaving reports whether an attempt to move a slot away has begun here, and not ended. It is
// safe for concurrent use.
func (m *Machine) IsLeaving(s grid.Slot) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	x := m.slots.move(s)
	return x != nil && x.out != nil
}

// HasDecoded reports whether no part that this replica has yet to apply refers to a segment of the
// given attempt. It is safe for concurrent use.
func (m *Machine) HasDecoded(attempt Move) bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	x := m.slots.move(attempt.Slot)
	if x == nil || x.epoch < attempt.Epoch {
		return false
	}
	return x.epoch > attempt.Epoch || x.in == nil || x.in.slot != nil
}

// Arrivals has the segments that the parts of arriving slots refer to. Its methods are called on
// the goroutine that applies entries, which may hold the machine's lock.
type Arrivals interface {
	// Refer returns a segment, which may not be here yet. It reads nothing.
	Refer(segment.Info) segment.File
	// Decoded receives the segments of an arriving slot, once Machine.Segments lists them too.
	Decoded([]segment.File)
}

// UseArrivals must be called before the first Apply or Decode. Without it, parts refer to the store
// of UseSegments.
func (m *Machine) UseArrivals(a Arrivals) { m.arrivals = a }

// partSegments is the store of an incoming slot's decoder.
type partSegments struct{ in *incoming }

func (p partSegments) Create() (segment.Sink, error) {
	if p.in.disks.segments == nil {
		return nil, errors.ErrUnsupported // the segment stays in memory
	}
	return p.in.disks.segments.Create()
}

func (p partSegments) Open(info segment.Info) (f segment.File) {
	switch to := p.in.disks; {
	case to.arrivals != nil:
		f = to.arrivals.Refer(info)
	case to.segments != nil:
		f = to.segments.Open(info)
	default: // a backup has the parts of an unfinished slot, but its reader never uses them
		f = absentFile{info}
	}
	p.in.files = append(p.in.files, f)
	return f
}

type absentFile struct{ info segment.Info }

func (f absentFile) Info() segment.Info { return f.info }

func (absentFile) ReadAt([]byte, int64) (int, error) { return 0, fs.ErrNotExist }

func (absentFile) Fail(cause error) error { return cause }

// partFiles returns the segments that the parts of undecoded slots refer to.
func (m *Machine) partFiles() (all []segment.File) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, x := range m.slots.allMoves() {
		if x.in != nil {
			all = append(all, x.in.files...)
		}
	}
	return all
}
