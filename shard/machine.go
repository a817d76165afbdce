package shard

import (
	"io"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/segment"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/swap"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/fault"
)

// Apply releases its lock after every bytesPerLock bytes of commands, so that queries can run. A
// command counts as commandBytes plus its body, which may hold hundreds of outbox messages. A timer
// command may end hundreds of sessions, so it counts as dueBytes more.
const (
	bytesPerLock = 20 << 10
	commandBytes = 256
	dueBytes     = 2 << 10
)

// migrationLevel is the feature level from which shards execute the steps of a migration.
const migrationLevel = 2

// Machine is the state of one shard: a map of slots.
type Machine struct {
	// mu is write-locked while entries are applied, and read-locked by queries.
	mu      sync.RWMutex
	slots   slots
	fences  grid.Fences // per node, the lowest incarnation that is not dead
	level   uint64      // highest feature level of any applied entry
	applied uint64      // log index of the last entry applied
	halted  bool        // a command needed a damaged segment, so the state is incomplete

	segments     segment.Store // may be nil
	partsSwap    swap.Disk     // may be nil
	arrivals     Arrivals      // may be nil
	discarded    atomic.Int64  // see DiscardedBytes
	repairFailed atomic.Bool   // see SetRepairFailed

	// due is a time, in µs, before which no slot's timer expires. It is atomic because the Due
	// method updates it while holding only the read lock.
	due atomic.Int64

	moving grid.SlotSet // slots that are leaving or arriving
	// leaving is the immutable set of the slots that are leaving. It is nil if there are none.
	leaving atomic.Pointer[grid.SlotSet]
	// elsewhere is the same for the slots that are frozen, gone, or not activated yet.
	elsewhere atomic.Pointer[grid.SlotSet]

	turn grid.Turn // used only by the goroutine that applies entries
	run  run       // used only by the goroutine that applies entries
}

// NewMachine returns an empty shard.
func NewMachine() *Machine { return &Machine{level: 1} }

// UseSwap sets the disk where slots store data that exceeds their memory limits. Call it before the
// first Apply.
func (m *Machine) UseSwap(d swap.Disk) { m.turn.Swap = d }

// Results receives the outcomes of an entry's commands, in order.
type Results interface {
	// Buffer returns the slice to which the next command's outcome is appended.
	Buffer() []byte
	// Done receives the buffer after one outcome has been appended.
	Done(b []byte)
}

// Apply executes an entry's commands in order and appends their pushes to effects, which may be
// nil. After an error the machine must not be used: the entry cannot be decoded, or it cannot do
// without a damaged segment (*segment.ReadError). Only one goroutine, the applier, may call it.
func (m *Machine) Apply(index uint64, e *Entry, results Results, effects *grid.Effects) error {
	if e.Level > m.level {
		m.setLevel(e.Level)
	}
	m.turn.Fences = m.fences
	m.turn.FeatureLevel = m.level
	m.turn.Effects = effects
	defer m.run.release()
	for {
		more, err := m.run.read(e)
		m.prefetch(&m.run)
		if err := m.applyRun(index, e.At, results); err != nil {
			return err
		}
		if !more {
			return err
		}
	}
}

// applyRun executes the commands of m.run under the lock.
func (m *Machine) applyRun(index uint64, at int64, results Results) (err error) {
	m.mu.Lock()
	defer func() {
		m.halted = m.halted || err != nil
		m.mu.Unlock()
	}()
	defer segment.Catch(&err)
	m.applied = index
	for i := range m.run.commands {
		c := &m.run.commands[i]
		if c.Kind == slot.KindSweep {
			m.sweep(at, c)
		}
		results.Done(m.apply(at, c, results.Buffer()))
	}
	return nil
}

// setLevel sets the feature level that is in force from now on.
func (m *Machine) setLevel(level uint64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.level < fixedErrorsLevel && level >= forgetErrorsLevel {
		m.forgetErrorTexts()
	}
	m.level = level
}

// apply executes a command on its slot and appends the outcome to out.
func (m *Machine) apply(at int64, c *slot.Command, out []byte) []byte {
	if slot.IsMove(c.Kind) && m.level >= migrationLevel {
		return m.applyStep(c, out)
	}
	p := &m.slots.page(c.Slot)[c.Slot%slotsPerPage]
	if x := p.move; x != nil {
		if x.elsewhere() {
			return m.applyElsewhere(at, c, x, out)
		}
		if x.out != nil {
			x.out.keep(at, m.level, m.fences, c)
		}
	}
	if p.slot == nil {
		p.slot = slot.New()
	}
	out = p.slot.Apply(&m.turn, at, c, out)
	p.due = p.slot.Due()
	p.expiry = p.slot.ExpiryDue()
	p.upgrade = p.slot.NeedsUpgrade()
	m.lowerDue(p.dueAt())
	return out
}

// The cleanup after a dead node and Clone briefly release the lock after this many slots.
const (
	sweptPerLock  = 8
	clonedPerLock = 64
)

// admitQueries lets waiting queries run. Only the goroutine that applies entries may call it.
// SwapIdle and TakeCopy may run then too, so they must not change what a slot encodes.
func (m *Machine) admitQueries() {
	m.mu.Unlock()
	m.mu.Lock()
}

// sweep handles the command that cleans up after a dead node. It records the node's earlier
// incarnations as dead, and applies the command to every slot except c.Slot, even to slots frozen
// for migration. The caller applies it to c.Slot, which produces the reply.
func (m *Machine) sweep(at int64, c *slot.Command) {
	var w slot.Sweep
	if w.Decode(c.Body) != nil {
		return // the caller reports this error when it applies the command to c.Slot
	}
	m.fences = m.fences.With(w.Origin) // Apply holds mu
	m.turn.Fences = m.fences
	swept := 0
	one := func(i grid.Slot) {
		swept++
		if swept%sweptPerLock == 0 {
			m.admitQueries()
		}
		if i != c.Slot {
			other := *c
			other.Slot = i
			other.ID = grid.RequestID{}
			m.apply(at, &other, nil)
		}
	}
	for i := range m.slots.all() {
		one(i)
	}
	for i, x := range m.slots.allMoves() {
		if x.out != nil && x.out.held != nil {
			one(i)
		}
	}
}

// Stranded is a session that is still attached to a dead gateway.
type Stranded struct {
	Slot grid.Slot
	User grid.ID
	grid.Address
}

// Stranded returns up to limit sessions that are attached to gateways which the given fences
// declare dead. It holds the lock for one page of slots at a time, and is safe for concurrent use.
func (m *Machine) Stranded(fences grid.Fences, limit int) (all []Stranded) {
	for from := grid.Slot(0); from < grid.Slots && len(all) < limit; from += slotsPerPage {
		m.mu.RLock()
		for s := from; s < from+slotsPerPage && len(all) < limit; s++ {
			if one := m.slots.get(s); one != nil {
				one.Stranded(fences, func(user grid.ID, at grid.Address) bool {
					all = append(all, Stranded{Slot: s, User: user, Address: at})
					return len(all) < limit
				})
			}
		}
		m.mu.RUnlock()
	}
	return all
}

// Query runs a query on one slot and appends the reply to out. On failure it returns out unchanged
// and an error, as slot.Slot.Query does. It is safe for concurrent use.
func (m *Machine) Query(s grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
	inMemory := slot.WithoutDisk(kind)
	reply, err := m.query(s, inMemory, body, out)
	if miss, is := err.(*paged.Miss); is && kind != inMemory {
		miss.Load() // read from disk without the lock, so that other requests do not wait
		reply, err = m.query(s, kind, body, out)
	}
	if unreadable, is := err.(*segment.ReadError); is {
		return out, m.explain(unreadable)
	}
	return reply, err
}

func (m *Machine) query(s grid.Slot, kind grid.Kind, body, out []byte) (_ []byte, err error) {
	if s >= grid.Slots {
		return out, fault.New(fault.InvalidArgument, "slot %d: there are %d", s, grid.Slots)
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	if m.halted {
		return out, ErrUnreadable
	}
	defer segment.Catch(&err)
	if at := m.slots.get(s); at != nil {
		return at.Query(kind, body, out)
	}
	if m.slots.move(s).elsewhere() {
		return out, ErrMoving
	}
	return empty.Query(kind, body, out)
}

// empty is a read-only stand-in that answers queries for unused slots.
var empty = slot.New()

// Due appends the slots that have an expired timer at now (µs). It is safe for concurrent use.
func (m *Machine) Due(now int64, out []grid.Slot) []grid.Slot {
	if now < m.due.Load() {
		return out
	}
	m.mu.RLock()
	defer m.mu.RUnlock()
	first := int64(math.MaxInt64)
	for i, p := range m.slots.scan() {
		if p == nil {
			continue
		}
		for k := range p {
			due := p[k].dueAt()
			first = min(first, due)
			if due <= now {
				out = append(out, grid.Slot(i*slotsPerPage+k))
			}
		}
	}
	m.due.Store(first)
	return out
}

// FirstDue returns a time, in µs, before which no slot's timer expires. It is safe for concurrent
// use.
func (m *Machine) FirstDue() int64 { return m.due.Load() }

// lowerDue moves the shard's earliest timer deadline to due, if due is sooner. The caller holds mu.
func (m *Machine) lowerDue(due int64) {
	if due < m.due.Load() {
		m.due.Store(due)
	}
}

// Pending appends to out the slots that have undelivered outbox messages or unarchived chat
// messages. It is safe for concurrent use.
func (m *Machine) Pending(out []grid.Slot) []grid.Slot {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for i, s := range m.slots.all() {
		if s.Pending() {
			out = append(out, i)
		}
	}
	return out
}

// Deliveries iterates over a slot's pending outbox messages under the machine's read lock. See
// slot.Slot.Deliveries for the callbacks. It is safe for concurrent use.
func (m *Machine) Deliveries(
	s grid.Slot, want func(to grid.Slot, newest uint64) bool,
	each func(to grid.Slot, last uint64, body []byte),
) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		at.Deliveries(s, want, each)
	}
}

// pagesPerLock is how many pages of slots Sizes reads before it releases the lock.
const pagesPerLock = 4

// Sizes sums the sizes of all slots. It holds the lock for only a few µs at a time, so items that
// move between slots may be missed or counted twice. It is safe for concurrent use.
func (m *Machine) Sizes() (all slot.Sizes) {
	for pages := range slices.Chunk(m.slots.scan(), pagesPerLock) {
		m.mu.RLock()
		for _, p := range pages {
			p.addSizes(&all)
		}
		m.mu.RUnlock()
	}
	return all
}

func (p *page) addSizes(all *slot.Sizes) {
	if p == nil {
		return
	}
	for i := range p {
		if s := p[i].slot; s != nil {
			s.AddSizes(all)
		}
	}
}

// Backlog returns a slot's unarchived rows; see slot.Slot.Backlog. It is safe for concurrent use.
func (m *Machine) Backlog(s grid.Slot, bytesMax int) (rows []grid.ArchiveRow, done []grid.Done) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		return at.Backlog(bytesMax)
	}
	return nil, nil
}

// Redo calls slot.Slot.Redo, if the slot is here.
func (m *Machine) Redo(s grid.Slot, since int64) (r slot.Redo) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		r = at.Redo(since)
	}
	return r
}

// Applied returns the last applied log index, which snapshots preserve. Call it only on the
// goroutine that applies entries.
func (m *Machine) Applied() uint64 { return m.applied }

// Stamp returns the highest logical time of any slot, in µs.
func (m *Machine) Stamp() int64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var top int64
	for _, s := range m.slots.all() {
		top = max(top, s.Stamp())
	}
	return top
}

// Clone returns an immutable copy, which another goroutine can encode while the machine keeps
// applying entries. It costs a pointer or two per slot in use. Call it on the goroutine that
// applies entries.
func (m *Machine) Clone() *Machine {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := &Machine{applied: m.applied, fences: m.fences, level: m.level}
	cloned := 0
	for i, s := range m.slots.all() {
		c.slots.page(i)[i%slotsPerPage].slot = s.Clone()
		cloned++
		if cloned%clonedPerLock == 0 {
			m.admitQueries()
		}
	}
	for i, x := range m.slots.allMoves() {
		c.slots.page(i)[i%slotsPerPage].move = x.clone()
	}
	return c
}

// Snapshot captures the current state and returns a function that encodes it. That function may run
// on another goroutine. Call Snapshot on the goroutine that applies entries.
func (m *Machine) Snapshot() func(w io.Writer) (int64, error) { return m.Clone().Encode }

// Close stops the decoders of incoming slots. Call it after the replica has stopped.
func (m *Machine) Close() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.slots.close()
}

// Slots returns the slots in use that this shard serves. It is safe for concurrent use.
func (m *Machine) Slots() (all []grid.Slot) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for s := range m.slots.all() {
		all = append(all, s)
	}
	return all
}

// Reset empties the machine. Call it only on the goroutine that applies entries.
func (m *Machine) Reset() { m.take(NewMachine()) }

// Level returns the feature level in effect, which is the highest of any applied entry. It is safe
// for concurrent use.
func (m *Machine) Level() uint64 {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.level
}

// Fences returns each node's lowest incarnation that is not dead. The slots have already cleaned up
// after older incarnations. It is safe for concurrent use.
func (m *Machine) Fences() grid.Fences {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.fences
}

// take replaces m's state with the given machine's state.
func (m *Machine) take(from *Machine) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.slots.close()
	m.slots.pages = from.slots.pages
	m.fences = from.fences
	m.level = from.level
	m.applied = from.applied
	m.findMoving()
	m.lowerDue(0)
}

// Nodes appends the nodes that have members on a stream, in ascending order. It returns false if
// the slot is unused or not in service here. It is safe for concurrent use.
func (m *Machine) Nodes(s grid.Slot, key []byte, out []uint32) (_ []uint32, isKnown bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	if at := m.slots.get(s); at != nil {
		return at.Nodes(key, out), true
	}
	return out, false
}

// Announce appends pushes with the current state of a slot's streams to effects. See
// slot.Slot.Announce for the arguments. It is safe for concurrent use.
func (m *Machine) Announce(
	s grid.Slot, after string, limit int, effects *grid.Effects,
	recipients func(nodes []uint32) []uint32,
) (next string, more bool) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	at := m.slots.get(s)
	if at == nil {
		return "", false
	}
	turn := &grid.Turn{Slot: s, Stamp: at.Stamp(), Effects: effects}
	return at.Announce(turn, after, limit, recipients)
}
