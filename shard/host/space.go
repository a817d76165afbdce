package host

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/disk"
)

// backgroundFS returns the file system for writes that must leave the disk's reserve to players.
func (h *Host) backgroundFS() vfs.FS { return h.options.Space.Reserve().FS(h.options.FS) }

// Room measures the disk. Space that arriving snapshots will take does not count as free.
func (h *Host) Room() disk.Room {
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	return h.roomLocked()
}

// roomLocked implements Room. The caller holds arrivals.mu.
func (h *Host) roomLocked() disk.Room {
	room := h.options.Space.Reserve().Room()
	for _, a := range h.arrivals.byGroup {
		if h.isRecent(a) {
			room.Free = max(0, room.Free-a.promised)
		}
	}
	return room
}

// arrivals tracks the replicas that are being copied to this node. A copy starts only if it fits
// beside the others. Otherwise they could all fill the disk, fail and start again.
type arrivals struct {
	mu      sync.Mutex
	byGroup map[int]*arrival
}

// arrival is the latest attempt to copy one replica.
type arrival struct {
	at       int64 // when it was last active, in µs
	promised int64 // bytes that it may still add to the disk
	replaced int64 // bytes that it may still write in place of the replica's old data
	refusal  error // why it could not start
}

// arrivalLife is how long an inactive attempt counts. A leader tries again within seconds.
const arrivalLife = time.Minute

func (h *Host) isRecent(a *arrival) bool {
	return h.clock.Micros()-a.at < arrivalLife.Microseconds()
}

// Shortage explains why a replica cannot catch up.
type Shortage struct {
	Shard int
	Err   error
}

// Shortages returns the replicas whose copy does not fit on the disk, in shard order.
func (h *Host) Shortages() (all []Shortage) {
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	for _, g := range h.Groups() {
		a := h.arrivals.byGroup[g.number]
		wasRefused := a != nil && a.refusal != nil
		if wasRefused && h.isRecent(a) {
			all = append(all, Shortage{g.number, a.refusal})
		}
	}
	return all
}

// Crowded reports whether the node has recently refused a replica's copy for lack of disk space,
// even if it no longer has that replica.
func (h *Host) Crowded() bool {
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	for _, a := range h.arrivals.byGroup {
		if a.refusal != nil && h.isRecent(a) {
			return true
		}
	}
	return false
}

// screenSpace rejects a Raft request that would copy a shard into the disk's reserve. It never
// rejects the meta group's requests, or the log of a voter.
func (g *Group) screenSpace(command any) error {
	if g.machine == nil {
		return nil
	}
	switch r := command.(type) {
	case *raft.InstallSnapshotRequest:
		// Refusing a snapshot that adds nothing would cost a voter, and save no space.
		replaced := min(r.Size, g.storedBytes())
		return g.admit(arrival{promised: r.Size - replaced, replaced: replaced})
	case *raft.AppendEntriesRequest:
		if g.copiesLog(r) {
			return g.admitEntries(r.Entries)
		}
	}
	return nil
}

// storedBytes returns the size of the replica's snapshot and log, without segments.
func (g *Group) storedBytes() int64 {
	return cmp.Or(g.snapshots.Stats().Bytes, g.snapshotBytes) + g.log.Bytes()
}

// copiesLog reports whether a request has old entries for a replica that does not vote yet.
func (g *Group) copiesLog(r *raft.AppendEntriesRequest) bool {
	if len(r.Entries) == 0 {
		return false
	}
	isOld := r.Entries[0].Index+caughtUpEntries < r.LeaderCommitIndex
	return isOld && !slices.Contains(g.voters(), g.lease.self)
}

func (g *Group) admitEntries(entries []*raft.Log) error {
	var bytes int64
	for _, e := range entries {
		bytes += int64(len(e.Data))
	}
	// The log stores them twice for a while: in Pebble's own log, and in a table.
	if err := g.admit(arrival{promised: 2 * bytes}); err != nil {
		return err
	}
	g.endArrival() // they are written at once
	return nil
}

// admit starts an attempt to copy the replica, if there is room.
func (g *Group) admit(a arrival) error {
	h := g.host
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	delete(h.arrivals.byGroup, g.number)
	if err := h.roomLocked().Check(a.promised); err != nil {
		a = arrival{refusal: err}
	}
	a.at = h.clock.Micros()
	h.arrivals.byGroup[g.number] = &a
	if a.refusal != nil {
		return fmt.Errorf("copy %s: %w", groupName(g.number), a.refusal)
	}
	return nil
}

// endArrival releases the space that was promised to the replica's copy.
func (g *Group) endArrival() {
	h := g.host
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	if a := h.arrivals.byGroup[g.number]; a != nil && a.refusal == nil {
		delete(h.arrivals.byGroup, g.number)
	}
}

// takeReplaced reports whether some bytes of a received snapshot only replace old data.
func (g *Group) takeReplaced(bytes int) bool {
	h := g.host
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	a := h.arrivals.byGroup[g.number]
	if a == nil || a.replaced < int64(bytes) {
		return false
	}
	a.replaced -= int64(bytes)
	return true
}

// receivedFile writes the file of a snapshot from the leader. Like the replica's own snapshot, it
// may use the reserve, but only for as much as it will free. It implements files.Arrival.
type receivedFile struct {
	g    *Group
	file io.Writer
}

func (f receivedFile) Write(b []byte) (int, error) {
	if f.g.takeReplaced(len(b)) {
		return f.file.Write(b)
	}
	return f.g.host.options.Space.Reserve().Writer(f.file).Write(b)
}

func (f receivedFile) Count(bytes int) {
	h := f.g.host
	h.arrivals.mu.Lock()
	defer h.arrivals.mu.Unlock()
	if a := h.arrivals.byGroup[f.g.number]; a != nil {
		a.at = h.clock.Micros()
		a.promised = max(0, a.promised-int64(bytes))
	}
}

func (f receivedFile) End() { f.g.endArrival() }

// discardedBytesMin is the least data of abandoned moves that is worth a snapshot.
const discardedBytesMin = 1 << 20

// hasDiscarded reports whether a snapshot would free much space that abandoned moves have left in
// the log, the last snapshot, the swap files and the segments.
func (f *fsm) hasDiscarded() bool {
	if f.g.machine == nil {
		return false
	}
	bytes := f.g.machine.DiscardedBytes() - f.discardedBefore.Load()
	return bytes >= max(discardedBytesMin, f.stateBytes.Load()/LogPerState)
}

// reclaim deletes the segments that a new snapshot has made unnecessary.
func (g *Group) reclaim() {
	if g.files == nil {
		return
	}
	_ = g.files.Collect()     // the next sweep tries again, and logs a failure
	if g.fsm.hasDiscarded() { // while the snapshot was written
		g.fsm.askSnapshot()
	}
}
