package host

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

// fetchGrace is how long the fetch of an awaited file may fail before it counts as damaged. Every
// slot of a batch can cause an attempt, so their number says nothing.
const fetchGrace = 10 * time.Second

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
func (g *Group) hold(x shard.SlotFiles, by *transfer) (wanted []segment.File) {
	g.held.mu.Lock()
	defer g.held.mu.Unlock()
	was := g.held.offered[x.Slot]
	if was.by != nil {
		was.by.end()
	}
	earlier := namesOf(was.files)
	now := offered{by: by}
	for _, info := range x.Files {
		f := g.segments.Expect(info)
		now.files = append(now.files, f)
		if !g.segments.HasArrived(info.Name) || !earlier[info.Name] {
			wanted = append(wanted, f)
		}
	}
	g.held.offered[x.Slot] = now
	if bytesNotIn(was.files, now.files) > 0 {
		g.held.released.Store(true)
	}
	return wanted
}

// keepOnly handles the offer for slots that are waiting to move, as during a pause. It frees the
// files that the source has replaced, which may have the records of deleted players.
func (g *Group) keepOnly(slots []shard.SlotFiles) {
	for _, x := range slots {
		if len(x.Files) > 0 || g.held.has(x.Slot) {
			g.hold(x, nil)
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
func (g *Group) releaseOffered() {
	g.held.mu.Lock()
	slots := slices.Sorted(maps.Keys(g.held.offered))
	g.held.mu.Unlock()
	for _, at := range slots {
		table := g.host.table.Load()
		if g.expects(table, at) {
			continue
		}
		g.held.mu.Lock()
		// With a newer table, the replica may have taken another offer meanwhile.
		if x := g.held.offered[at]; table == g.host.table.Load() {
			if x.by != nil {
				x.by.end()
			}
			delete(g.held.offered, at)
			g.held.released.Store(true)
		}
		g.held.mu.Unlock()
	}
	if g.held.released.Swap(false) {
		g.host.options.Trim() // the store learns from the garbage collector that a file is unused
	}
}

// maintainHeld frees the files that only the log needs, and looks for those that the state awaits.
func (g *Group) maintainHeld(used []segment.File) {
	if bytesNotIn(g.held.loggedFiles(), append(g.held.offeredFiles(), used...)) > 0 {
		g.fsm.askSnapshot()
	}
	if slices.ContainsFunc(used, g.isAwaited) {
		g.askForAwaited()
	}
}

func (g *Group) isAwaited(f segment.File) bool { return g.segments.IsAwaited(f.Info().Name) }

// expects reports whether the replica has yet to apply the parts of a slot.
func (g *Group) expects(table *shard.Table, at grid.Slot) bool {
	if move, isPending := table.Migration(at); isPending && move.To == g.number {
		return true
	}
	last := shard.Move{Slot: at, Epoch: table.Since(at)}
	return table.Shard(at) == g.number && last.Epoch > 0 && !g.machine.HasDecoded(last)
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
type partFiles struct{ g *Group }

func (p partFiles) Refer(info segment.Info) segment.File {
	g := p.g
	f := g.segments.Expect(info)
	g.held.mu.Lock()
	defer g.held.mu.Unlock()
	g.held.logged[info.Name] = loggedFile{f, g.machine.Applied()}
	return f
}

func (p partFiles) Decoded(files []segment.File) {
	// A repair visits every period of the shard, so most moves should not start one.
	if slices.ContainsFunc(files, p.g.isAwaited) {
		p.g.askForAwaited()
	}
}

// askForAwaited has the next repair look for files that are awaited. The replica has missed their
// offer, or has restarted since.
func (g *Group) askForAwaited() {
	g.held.awaits.Store(true)
	chans.Wake(g.host.damageFound)
}

// awaitedFiles returns the files of the state that have not been verified here.
func (g *Group) awaitedFiles() []segment.File {
	isHere := func(f segment.File) bool { return !g.isAwaited(f) }
	return slices.DeleteFunc(g.machine.Segments(), isHere)
}

// fetchAwaited gets the files that the replica was never offered. The other nodes may still be
// starting, so failures are ignored for fetchGrace. The file then counts as damaged, and a repair
// looks for its period instead. Each sweep causes a call while files are awaited.
func (g *Group) fetchAwaited() {
	g.held.awaits.Store(false)
	awaited := g.awaitedFiles()
	pause := g.pacer()
	now := g.host.clock.Micros()
	failingSince := cmp.Or(g.held.failingSince, now)
	isGraceOver := now-failingSince >= fetchGrace.Microseconds()
	g.held.failingSince = 0
	for _, f := range awaited {
		if g.findOnNode(f, pause) {
			continue
		}
		err := g.fetchFile(f.Info().Name, &g.host.count.movedFileBytes)
		if err == nil || chans.Closed(g.stop) {
			continue
		}
		g.held.failingSince = failingSince
		if isGraceOver && g.uses(f) {
			g.noteDamage(f.Fail(err))
		}
	}
	if len(awaited) > 0 {
		_ = g.segments.SyncDirs() // after a power cut, the replica would get the files again
	}
}

// uses reports whether the state refers to a file. It may have replayed an abandoned move.
func (g *Group) uses(f segment.File) bool { return slices.Contains(g.machine.Segments(), f) }

// collect deletes the files that nothing needs. A file is needed while its segment.File is
// reachable, so the functions above free one by dropping their reference.
func (g *Group) collect() error {
	if !g.hasReplayed() {
		return nil
	}
	if g.keepsLeftovers() {
		return g.segments.CollectKnown()
	}
	return g.segments.Collect()
}

func (g *Group) hasReplayed() bool {
	// A new leader may have replaced the end of the log with fewer entries.
	if !g.held.replayed.Load() && g.hasApplied(min(g.held.logEnd, g.raft.Load().LastIndex())) {
		g.held.replayed.Store(true)
	}
	return g.held.replayed.Load()
}

// keepsLeftovers reports whether unknown files may have arrived for a move before the restart.
func (g *Group) keepsLeftovers() bool {
	table := g.host.table.Load()
	if table == nil || g.host.clock.Micros()-g.held.started > leftoversKept.Microseconds() {
		return false
	}
	return slices.ContainsFunc(table.Migrations(),
		func(move shard.Migration) bool { return move.To == g.number })
}
