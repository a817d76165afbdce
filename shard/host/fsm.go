package host

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/shard"
)

// fsm applies a group's committed log entries, and is called the applier in this package. Raft
// calls it on a single goroutine. Only snapshots are written on another.
type fsm struct {
	g        *Group
	collect  collector
	effects  grid.Effects // effects of the current entry
	restored error        // why the last Restore failed
	took     int64        // when the current batch of entries arrived, in µs

	// The between lock is held while applying an entry or restoring a snapshot. It also guards the
	// term field.
	between turnstile
	term    uint64 // term of the last applied entry; 0 right after a restore

	// members is the latest committed configuration. Raft exposes its configuration but not the log
	// index.
	members atomic.Pointer[members]

	progress struct {
		sync.Mutex
		index  uint64 // log index of the last applied command or configuration
		moved  *sync.Cond
		closed bool
	}

	// sinceSnapshot is the total size of the entries applied since the last snapshot began.
	// stateBytes is the uncompressed size of the last snapshot.
	sinceSnapshot atomic.Int64
	stateBytes    atomic.Int64
	snapshotting  atomic.Bool // a snapshot is being taken
	// discardedBefore is Machine.DiscardedBytes when the last snapshot began.
	discardedBefore atomic.Int64

	busy atomic.Uint64 // total time spent applying entries, in µs
}

// members is a group's configuration and its log index, which is 0 if unknown.
type members struct {
	index uint64
	raft.Configuration
}

var _ raft.BatchingFSM = (*fsm)(nil)

func newFSM(g *Group) *fsm {
	f := &fsm{g: g}
	f.progress.moved = sync.NewCond(&f.progress)
	f.between.free = sync.NewCond(&f.between)
	f.members.Store(&members{})
	return f
}

// ApplyBatch applies committed entries.
func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	last := logs[len(logs)-1].Index
	synced := f.g.unsynced.limit(last)
	// The synced entries must not wait, because reads depend on them even if the disk hangs.
	n := max(0, slices.IndexFunc(logs, func(l *raft.Log) bool { return l.Index > synced }))
	if n > 0 {
		f.applyAll(logs[:n])
	}
	f.g.unsynced.await(last) // a failure is fatal, so applyAll skips the entries
	f.applyAll(logs[n:])
	return make([]any, len(logs))
}

func (f *fsm) applyAll(logs []*raft.Log) {
	f.took = f.g.host.clock.Micros()
	for _, l := range logs {
		switch {
		case f.g.host.dead.Load():
		case l.Type == raft.LogCommand && f.g.halted.Load():
			f.skip(l.Data)
		case l.Type == raft.LogCommand:
			f.apply(l.Term, l.Index, l.Data)
		case l.Type == raft.LogConfiguration:
			f.members.Store(&members{l.Index, raft.DecodeConfiguration(l.Data)})
			f.g.lease.refresh() // the quorum may have changed
		}
	}
	f.busy.Add(micros(f.took, f.g.host.clock.Micros()))
	if f.g.halted.Load() {
		return
	}
	f.advance(logs[len(logs)-1].Index)
	if f.sinceSnapshot.Load() > f.logBytesMax() || f.hasDiscarded() {
		f.askSnapshot()
	}
}

// logBytesMax returns the log growth, in bytes, that triggers a snapshot.
func (f *fsm) logBytesMax() int64 {
	least := max(f.g.host.options.LogBytesMax, LogPerState*f.stateBytes.Load())
	return least + turn(f.g.host.origin.Node(), f.g.number)*least/(2*turns)
}

// turns is the number of different snapshot thresholds over which replicas are staggered.
const turns = 4

// turn returns a number in [0, turns) that staggers a replica's snapshot threshold. Logs grow at
// similar rates, so otherwise all replicas would take snapshots at once.
func turn(node uint32, group int) int64 { return (int64(node) - 1 + int64(group)) % turns }

// askSnapshot starts a snapshot, unless one is being taken. It is safe for concurrent use.
func (f *fsm) askSnapshot() {
	if !f.snapshotting.CompareAndSwap(false, true) {
		return
	}
	started := f.g.goroutines.start(f.g.takeSnapshot)
	if !started {
		f.snapshotting.Store(false)
	}
}

// Apply applies one committed entry.
func (f *fsm) Apply(l *raft.Log) any { return f.ApplyBatch([]*raft.Log{l})[0] }

// apply executes one log entry. If this incarnation proposed the entry, apply also delivers the
// results and pushes.
func (f *fsm) apply(term, index uint64, data []byte) {
	f.sinceSnapshot.Add(int64(len(data)))
	var e shard.Entry
	if err := e.Decode(data); err != nil {
		f.fatal(index, err)
		return
	}
	var b *batch
	if e.Origin == uint64(f.g.host.origin) {
		b = f.g.pending.take(e.Number)
	}
	effects := f.effectsOf(&e)
	f.collect.begin(b, effects)
	if err := f.execute(term, index, &e, effects); err != nil {
		if b != nil {
			f.g.pending.add(b) // skip or Close will report the outcome as unknown
		}
		if !f.g.halted.Load() {
			f.fatal(index, err)
			return
		}
		f.g.halt(index, err)
		f.skip(data)
		return
	}
	if observe := f.g.host.options.OnApplied; observe != nil {
		observe(AppliedEntry{Group: f.g.number, Term: term, Index: index, Data: data,
			State: f.g.state})
	}
	if e.Count == 0 {
		f.marked(index, &e)
	}
	// If Host.Watch is measuring hot spots, count the entry's commands. Count before replying, so
	// that a Watch started after the reply does not include them.
	if w := f.g.host.watcher.Load(); w != nil && f.g.machine != nil {
		w.note(f.g.number, data)
	}
	var held []part
	if b != nil {
		parks := len(f.collect.missed) > 0 && f.g.host.evictor != nil
		if parks { // park before settling the batch, so that later commands cannot overtake
			f.g.parkMissed(b, f.collect.missed)
		}
		now := f.g.host.clock.Micros()
		f.g.host.batcher.noteLatency(b, now)
		f.g.host.batcher.settled(f.g, b)
		f.g.host.count.applied(b, &f.collect.tally, f.took, now)
		steps := b.steps(f.took, now)
		pushes := effects != nil && len(effects.Pushes) > 0
		held = f.hold(b, steps)
		answersSomeLater := f.collect.moving || parks || len(held) > 0
		for i := range b.parts {
			if answersSomeLater {
				b.parts[i].returnMoving(f.g.host, b)
			}
			if len(b.parts[i].out.Refs) == 0 { // all its commands were returned, parked or held
				b.parts[i].out.Release()
				continue
			}
			b.parts[i].out.Steps = steps
			b.parts[i].out.PushesFollow = pushes
			b.parts[i].client.deliver(b.parts[i].out)
		}
		f.g.host.putBatch(b)
	}
	f.invalidate(term, effects, held)
	f.emit(effects, len(data))
}

// execute applies a log entry to the state machine. It blocks while a backup has paused the shard.
func (f *fsm) execute(term, index uint64, e *shard.Entry, effects *grid.Effects) error {
	f.between.enter()
	defer f.between.leave()
	f.term = term
	err := f.g.state.Apply(index, e, &f.collect, effects)
	if _, is := err.(*segment.ReadError); is {
		f.g.halted.Store(true) // before a backup can clone half of the entry
	}
	return err
}

func (f *fsm) fatal(index uint64, err error) {
	f.g.host.fatal(fmt.Errorf("apply entry %d of %s: %w", index, groupName(f.g.number), err))
}

// advance records the last applied index and wakes the goroutines waiting for it.
func (f *fsm) advance(index uint64) {
	f.progress.Lock()
	defer f.progress.Unlock()
	f.progress.index = index
	f.progress.moved.Broadcast()
}

func (f *fsm) applied() uint64 {
	f.progress.Lock()
	defer f.progress.Unlock()
	return f.progress.index
}

// wait blocks until a log index is applied. It returns false if the group is closed first.
func (f *fsm) wait(index uint64) bool {
	f.progress.Lock()
	defer f.progress.Unlock()
	for f.progress.index < index && !f.progress.closed {
		f.progress.moved.Wait()
	}
	return f.progress.index >= index
}

func (f *fsm) close() {
	f.progress.Lock()
	defer f.progress.Unlock()
	f.progress.closed = true
	f.progress.moved.Broadcast()
}

// Snapshot quickly clones the state. The clone is written to disk while new entries are applied.
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) {
	// Raft counts entries as applied that the state does not have.
	if f.g.host.dead.Load() || f.g.halted.Load() {
		return nil, errDead
	}
	f.sinceSnapshot.Store(0)
	if f.g.machine != nil {
		f.discardedBefore.Store(f.g.machine.DiscardedBytes())
		return &frozen{g: f.g, shard: f.g.machine.Clone()}, nil
	}
	return &frozen{g: f.g, writeMeta: f.g.state.Snapshot()}, nil
}

// Restore replaces the state with a snapshot. Raft closes the reader.
func (f *fsm) Restore(r io.ReadCloser) error {
	f.between.enter()
	defer f.between.leave()
	f.term = 0
	size, files, err := f.decode(f.g.loading(r))
	if err == nil {
		err = f.adoptSnapshot(files)
	}
	if err == nil {
		f.stateBytes.Store(size)
		f.advance(f.g.state.Applied())
		if f.g.raft.Load() != nil { // count snapshots from a leader, not the one loaded at startup
			f.g.host.count.installed.Add(1)
		}
	}
	f.restored = err
	if damage := f.g.snapshots.Damage(); damage != nil && err != nil && f.g.raft.Load() != nil {
		f.g.host.fatal(damage) // the state is neither the old one nor the leader's
	}
	return err
}

// decode loads a snapshot, and returns its uncompressed size and the segments that it refers to.
func (f *fsm) decode(r io.Reader) (size int64, files []segment.File, err error) {
	if f.g.machine != nil {
		return f.g.machine.DecodeOwn(r)
	}
	size, err = f.g.state.Decode(r)
	return size, nil, err
}

// adoptSnapshot records the Raft configuration and the segments of the newest snapshot.
func (f *fsm) adoptSnapshot(files []segment.File) error {
	metas, err := f.g.snapshots.List()
	if err != nil || len(metas) == 0 {
		return err
	}
	f.members.Store(&members{metas[0].ConfigurationIndex, metas[0].Configuration})
	if f.g.files != nil {
		f.g.files.AdoptSnapshot(metas[0].Index, files)
	}
	return nil
}

// frozen is a copy of a group's state that Raft writes to its snapshot store.
type frozen struct {
	g         *Group
	shard     *shard.Machine // nil for the meta group
	writeMeta func(io.Writer) (int64, error)
}

func (s *frozen) write(sink raft.SnapshotSink) (size int64, err error) {
	w := newThrottled(sink, s.g)
	if s.shard == nil {
		return s.writeMeta(w)
	}
	return s.g.files.WriteSnapshot(sink, w, s.shard)
}

// Persist writes the cloned state machine to the snapshot sink. Raft calls it on a separate
// goroutine.
func (s *frozen) Persist(sink raft.SnapshotSink) error {
	size, err := s.write(sink)
	if err != nil {
		if cancel := sink.Cancel(); cancel != nil {
			return fmt.Errorf("write a snapshot: %w; and cancel it: %v", err, cancel)
		}
		return fmt.Errorf("write a snapshot: %w", err)
	}
	if err := sink.Close(); err != nil {
		return fmt.Errorf("finish a snapshot: %w", err)
	}
	s.g.fsm.stateBytes.Store(size)
	return nil
}

// Release drops the cloned state. That can free as much memory as the whole state uses, so Release
// also calls Options.Trim to return the memory to the operating system.
func (s *frozen) Release() {
	s.shard = nil
	s.writeMeta = nil
	s.g.host.options.Trim()
}

// collector distributes the results of an entry's commands to the clients that sent them. If the
// entry has no local batch, the results are discarded.
type collector struct {
	batch   *batch
	part    int
	scratch []byte
	tally   tally
	moving  bool // a command was rejected because its slot is migrating
	effects *grid.Effects
	missed  []missed // the commands that needed evicted objects

	changes  int      // the length of effects.Accounts after the previous command
	accounts []result // the commands that may have changed accounts
}

func (c *collector) begin(b *batch, effects *grid.Effects) {
	c.effects = effects
	c.missed = nil
	c.changes = 0
	c.accounts = c.accounts[:0]
	c.batch = b
	c.part = 0
	c.tally = tally{}
	c.moving = false
}

// Buffer returns the slice to which the next command's result must be appended.
func (c *collector) Buffer() []byte {
	if c.batch == nil {
		return c.scratch[:0]
	}
	for o := c.out(); len(o.Ends) == len(o.Refs); o = c.out() {
		c.part++
	}
	return c.out().Bytes
}

func (c *collector) out() *grid.Outcomes { return c.batch.parts[c.part].out }

// Done records the outcome that was appended to the slice from Buffer.
func (c *collector) Done(b []byte) {
	if c.batch == nil {
		c.scratch = b
		return
	}
	o := c.out()
	status := b[len(o.Bytes)]
	if e := c.effects; e != nil && e.Miss != nil {
		if status == byte(grid.ErrEvicted.Code) {
			c.missed = append(c.missed, missed{Miss: e.Miss, part: c.part, index: len(o.Ends)})
			status = grid.StatusRedirect // for the statistics: the command will be retried
		}
		e.Miss = nil
	}
	if e := c.effects; e != nil && status != shard.StatusMoving {
		hasChanged := len(e.Accounts) > c.changes
		// A repeated command changes nothing, but the first may still be waiting for the caches.
		if hasChanged || account.MayChange(o.Refs[len(o.Ends)].Kind) {
			c.changes = len(e.Accounts)
			c.accounts = append(c.accounts, result{c.part, len(o.Ends)})
		}
	}
	c.tally.note(status)
	c.moving = c.moving || status == shard.StatusMoving
	o.Bytes = b
	o.Ends = append(o.Ends, uint32(len(b)))
}
