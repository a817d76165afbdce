package files

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// The log has only the names of a moved slot's files, so a restart cannot write them again. These
// rules keep them on disk until a snapshot takes over:
//
//	offered   until the move is cancelled, or the replica has applied the slot's parts
//	logged    from then on, until a snapshot covers those parts, even if the state drops the file
//	restart   nothing is deleted until the replica has applied the log that it started with

// leftoversKept is how long a restarted replica keeps unknown files while slots are moving to it.
// A source that still needs them offers them sooner, even during a pause.
const leftoversKept = time.Hour

// FetchGrace is how long the fetch of an awaited file may fail before it counts as damaged. Every
// slot of a batch can cause an attempt, so their number says nothing.
const FetchGrace = 10 * time.Second

// heldFiles keeps the files of arriving slots reachable, and therefore on disk.
type heldFiles struct {
	logEnd   uint64      // the log's last index when the replica started
	started  int64       // when it started, in µs
	replayed atomic.Bool // it has applied that log
	released atomic.Bool // offered files were freed since the last sweep
	// awaits is set if the state may refer to files that the replica was never offered.
	awaits atomic.Bool
	// failingSince is when the attempts to get those began to fail, in µs, or 0. damage.repairing
	// guards it.
	failingSince int64

	mu      sync.Mutex
	offered map[grid.Slot]offered
	logged  map[segment.Name]loggedFile
}

type offered struct {
	files []segment.File
	by    *transfer // nil if the files are only kept
}

type loggedFile struct {
	segment.File
	index uint64 // of the last entry that refers to it
}

// hold replaces the offered files of a slot, and ends the transfer of the earlier ones. It returns
// the files that no earlier offer has brought here.
func (r *Replica) hold(x shard.SlotFiles, by *transfer) (wanted []segment.File) {
	r.held.mu.Lock()
	defer r.held.mu.Unlock()
	was := r.held.offered[x.Slot]
	if was.by != nil {
		was.by.end()
	}
	earlier := namesOf(was.files)
	now := offered{by: by}
	for _, info := range x.Files {
		f := r.segments.Expect(info)
		now.files = append(now.files, f)
		if !r.segments.HasArrived(info.Name) || !earlier[info.Name] {
			wanted = append(wanted, f)
		}
	}
	r.held.offered[x.Slot] = now
	if bytesNotIn(was.files, now.files) > 0 {
		r.held.released.Store(true)
	}
	return wanted
}

// keepOnly handles the offer for slots that are waiting to move, as during a pause. It frees the
// files that the source has replaced, which may have the records of deleted players.
func (r *Replica) keepOnly(slots []shard.SlotFiles) {
	for _, x := range slots {
		if len(x.Files) > 0 || r.held.has(x.Slot) {
			r.hold(x, nil)
		}
	}
}

func (h *heldFiles) has(at grid.Slot) bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	_, isHeld := h.offered[at]
	return isHeld
}

// release frees the files of a transfer, but keeps its status. It skips the slots that a newer
// offer has taken over, because that offer may already count their files as arrived.
func (h *heldFiles) release(t *transfer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, x := range t.offer.Slots {
		if h.offered[x.Slot].by == t {
			h.offered[x.Slot] = offered{by: t}
			h.released.Store(true)
		}
	}
}

// transfer returns the transfer of the offer with the given ID, or nil.
func (h *heldFiles) transfer(id uint64) *transfer {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, x := range h.offered {
		if x.by != nil && x.by.offer.ID == id && !x.by.isReplaced(h) {
			return x.by
		}
	}
	return nil
}

// isReplaced reports whether another offer has taken over one of the slots. The caller holds h.mu.
func (t *transfer) isReplaced(h *heldFiles) bool {
	return slices.ContainsFunc(t.offer.Slots,
		func(x shard.SlotFiles) bool { return h.offered[x.Slot].by != t })
}

// forget drops a transfer that has failed, and keeps its files.
func (h *heldFiles) forget(t *transfer) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, x := range t.offer.Slots {
		if was := h.offered[x.Slot]; was.by == t {
			h.offered[x.Slot] = offered{files: was.files}
		}
	}
}

// releaseOffered frees the offered files of the moves that have ended.
func (r *Replica) releaseOffered() {
	r.held.mu.Lock()
	slots := slices.Sorted(maps.Keys(r.held.offered))
	r.held.mu.Unlock()
	for _, at := range slots {
		table := r.node.options.Table()
		if r.expects(table, at) {
			continue
		}
		r.held.mu.Lock()
		// With a newer table, the replica may have taken another offer meanwhile.
		if x := r.held.offered[at]; table == r.node.options.Table() {
			if x.by != nil {
				x.by.end()
			}
			delete(r.held.offered, at)
			r.held.released.Store(true)
		}
		r.held.mu.Unlock()
	}
	if r.held.released.Swap(false) {
		r.node.options.Trim()
	}
}

// maintainHeld frees the files that only the log needs, and looks for those that the state awaits.
func (r *Replica) maintainHeld(used []segment.File) {
	if bytesNotIn(r.held.loggedFiles(), append(r.held.offeredFiles(), used...)) > 0 {
		r.group.AskSnapshot()
	}
	if slices.ContainsFunc(used, r.isAwaited) {
		r.askForAwaited()
	}
}

func (r *Replica) isAwaited(f segment.File) bool { return r.segments.IsAwaited(f.Info().Name) }

// expects reports whether the replica has yet to apply the parts of a slot.
func (r *Replica) expects(table *shard.Table, at grid.Slot) bool {
	if move, isPending := table.Migration(at); isPending && move.To == r.number {
		return true
	}
	last := shard.Move{Slot: at, Epoch: table.Since(at)}
	return table.Shard(at) == r.number && last.Epoch > 0 && !r.machine.HasDecoded(last)
}

func (h *heldFiles) offeredFiles() (all []segment.File) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, at := range slices.Sorted(maps.Keys(h.offered)) {
		all = append(all, h.offered[at].files...)
	}
	return all
}

// loggedFiles returns the files that a restart would need for the log.
func (h *heldFiles) loggedFiles() (all []segment.File) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, f := range h.logged {
		all = append(all, f.File)
	}
	slices.SortFunc(all, func(a, b segment.File) int {
		return strings.Compare(a.Info().Name.String(), b.Info().Name.String())
	})
	return all
}

// releaseLogged frees the files of the entries that a snapshot covers.
func (h *heldFiles) releaseLogged(index uint64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	maps.DeleteFunc(h.logged, func(_ segment.Name, f loggedFile) bool { return f.index <= index })
}

// partFiles implements shard.Arrivals.
type partFiles struct{ replica *Replica }

func (p partFiles) Refer(info segment.Info) segment.File {
	r := p.replica
	f := r.segments.Expect(info)
	r.held.mu.Lock()
	defer r.held.mu.Unlock()
	r.held.logged[info.Name] = loggedFile{f, r.machine.Applied()}
	return f
}

func (p partFiles) Decoded(files []segment.File) {
	// A repair visits every period of the shard, so most moves should not start one.
	if slices.ContainsFunc(files, p.replica.isAwaited) {
		p.replica.askForAwaited()
	}
}

// askForAwaited has the next repair look for files that are awaited. The replica has missed their
// offer, or has restarted since.
func (r *Replica) askForAwaited() {
	r.held.awaits.Store(true)
	chans.Wake(r.node.damageFound)
}

// awaitedFiles returns the files of the state that have not been verified here.
func (r *Replica) awaitedFiles() []segment.File {
	isHere := func(f segment.File) bool { return !r.isAwaited(f) }
	return slices.DeleteFunc(r.machine.Segments(), isHere)
}

// fetchAwaited gets the files that the replica was never offered. The other nodes may still be
// starting, so failures are ignored for FetchGrace. The file then counts as damaged, and a repair
// looks for its period instead. Each sweep causes a call while files are awaited.
func (r *Replica) fetchAwaited() {
	r.held.awaits.Store(false)
	awaited := r.awaitedFiles()
	pause := r.group.Pacer()
	now := r.node.options.Clock.Micros()
	failingSince := cmp.Or(r.held.failingSince, now)
	isGraceOver := now-failingSince >= FetchGrace.Microseconds()
	r.held.failingSince = 0
	for _, f := range awaited {
		if r.findOnNode(f, pause) {
			continue
		}
		err := r.fetchFile(f.Info().Name, &r.node.movedFileBytes)
		if err == nil || chans.Closed(r.stop) {
			continue
		}
		r.held.failingSince = failingSince
		if isGraceOver && r.uses(f) {
			r.noteDamage(f.Fail(err))
		}
	}
	if len(awaited) > 0 {
		_ = r.segments.SyncDirs() // after a power cut, the replica would get the files again
	}
}

// uses reports whether the state refers to a file. It may have replayed an abandoned move.
func (r *Replica) uses(f segment.File) bool { return slices.Contains(r.machine.Segments(), f) }

// Collect deletes the files that nothing needs. A file is needed while its segment.File is
// reachable, so this package frees one by dropping its reference.
func (r *Replica) Collect() error {
	if !r.hasReplayed() {
		return nil
	}
	if r.keepsLeftovers() {
		return r.segments.CollectKnown()
	}
	return r.segments.Collect()
}

func (r *Replica) hasReplayed() bool {
	if !r.held.replayed.Load() && r.group.HasReplayed(r.held.logEnd) {
		r.held.replayed.Store(true)
	}
	return r.held.replayed.Load()
}

// keepsLeftovers reports whether unknown files may have arrived for a move before the restart.
func (r *Replica) keepsLeftovers() bool {
	o := &r.node.options
	table := o.Table()
	if table == nil || o.Clock.Micros()-r.held.started > leftoversKept.Microseconds() {
		return false
	}
	return slices.ContainsFunc(table.Migrations(),
		func(move shard.Migration) bool { return move.To == r.number })
}
