package follow

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// mirror is a copy of all visible statuses in the slots that other nodes lead. It stands in for the
// reads of single users. Where it has no copy, those reads go to the slot's leader.
//
// Each slot has its own lock. The methods that take a *mirroredSlot need it to be locked.
type mirror struct {
	slots        [grid.Slots]mirroredSlot
	slotBytesMax int64 // each slot's share of the memory
	scheduleLoad func(at grid.Slot, pause time.Duration)
	buffers      sync.Pool // of *rowBuffers
}

type mirroredSlot struct {
	sync.Mutex
	number  grid.Slot
	users   packed.Table // user id → the result of packSessions
	version version      // zero if there is no copy
	held    []byte       // user ids and changes that have arrived during the load
	loading bool
	lost    bool // the load in flight may miss a change
	due     bool // a load is scheduled

	// Heartbeats collect the statistics, so these are read without the lock.
	bytes    atomic.Int64
	overfull atomic.Bool // there is no copy, because it would exceed the slot's share
}

// rowBuffers holds a user's packed sessions before and after a change.
type rowBuffers struct{ before, after []byte }

func newMirror(bytesMax int64, scheduleLoad func(grid.Slot, time.Duration)) *mirror {
	m := &mirror{slotBytesMax: bytesMax / grid.Slots, scheduleLoad: scheduleLoad}
	m.buffers.New = func() any { return new(rowBuffers) }
	for at := range grid.Slot(grid.Slots) {
		m.slots[at].number = at
	}
	return m
}

// lock returns a slot, which the caller must unlock.
func (m *mirror) lock(at grid.Slot) *mirroredSlot {
	s := &m.slots[at]
	s.Lock()
	return s
}

// read appends a user's packed sessions to row. The version is zero if the slot has no copy.
func (m *mirror) read(user grid.ID, row []byte) ([]byte, version) {
	s := m.lock(grid.SlotOf(user[:]))
	defer s.Unlock()
	return appendRow(row, &s.users, user), s.version
}

func appendRow(row []byte, users *packed.Table, user grid.ID) []byte {
	stored, _ := users.Get(pack.View(user[:]))
	return append(row, stored...)
}

func (s *mirroredSlot) drop() {
	s.users = packed.Table{}
	s.bytes.Store(0)
	s.version = 0
	s.held = nil
}

// lose loads the given slots again.
func (m *mirror) lose(slots *grid.SlotSet) {
	for at := range slots.All() {
		s := m.lock(at)
		m.reload(s, 0)
		s.Unlock()
	}
}

// reload drops the copy of a slot, and loads it again after a pause.
func (m *mirror) reload(s *mirroredSlot, pause time.Duration) {
	s.drop()
	s.lost = s.loading
	if !s.loading && !s.due {
		s.due = true
		m.scheduleLoad(s.number, pause)
	}
}

// discard drops the copy of a slot, without loading it again.
func (m *mirror) discard(at grid.Slot) {
	s := m.lock(at)
	defer s.Unlock()
	s.drop()
}

// beginLoad returns the query whose reply the caller must pass to finishLoad.
func (m *mirror) beginLoad(at grid.Slot) presence.StatusesQuery {
	s := m.lock(at)
	defer s.Unlock()
	s.due = false
	s.loading = true
	replyBytesMax := 2 * int(m.slotBytesMax) // its encoding is longer
	return presence.StatusesQuery{Slot: at, BytesMax: replyBytesMax}
}

// finishLoad handles the reply to presence.KindStatuses.
func (m *mirror) finishLoad(at grid.Slot, reply []byte, err error) {
	in := pack.NewCursor(reply)
	in.Fields(2)
	stamp := in.Int()
	users, valid := m.decode(in.Bytes()) // before locking, so that pushes do not wait

	s := m.lock(at)
	defer s.Unlock()
	held := pack.NewCursor(s.held)
	s.held = nil
	s.loading = false
	switch {
	case fault.CodeOf(err) == fault.OutOfRange:
		m.overflow(s)
	case s.lost || in.Err() != nil:
		m.reload(s, reloadPause)
	case !valid:
		m.reload(s, fullPause)
	default:
		s.users = users
		s.version = readAt(stamp)
		s.overfull.Store(false)
		m.checkSize(s)
		for len(held.Rest()) > 0 {
			m.apply(s, grid.ID(held.Bytes()), held.Bytes())
		}
	}
}

// decode reads the statuses of a load.
func (m *mirror) decode(statuses []byte) (users packed.Table, valid bool) {
	in := pack.NewCursor(statuses)
	for len(in.Rest()) > 0 {
		user := in.Bytes()
		member, err := presence.ViewMember(&in, 3)
		if err != nil || len(user) != len(grid.ID{}) {
			return users, false
		}
		m.set(&users, grid.ID(user), &presence.StatusChange{Member: member, Visible: true})
	}
	return users, true
}

// change handles a change on a status stream.
func (m *mirror) change(key, body []byte) {
	if c, err := viewChange(body); err == nil && isFromFormerSlot(key, &c) {
		return
	}
	user := grid.ID(key[1:])
	s := m.lock(grid.SlotOf(user[:]))
	defer s.Unlock()
	m.apply(s, user, body)
}

func (m *mirror) apply(s *mirroredSlot, user grid.ID, body []byte) {
	c, err := viewChange(body)
	switch v := changedAt(c.Stamp); {
	case s.loading && int64(len(s.held)) < m.slotBytesMax:
		s.held = pack.AppendBytes(pack.AppendBytes(s.held, user[:]), body)
	case s.loading, err != nil:
		m.reload(s, reloadPause)
	case s.version == 0, s.version.includes(v):
	case v < s.version: // a change from a new leader has overtaken this one
		m.reload(s, reloadPause)
	default:
		s.version = v
		m.set(&s.users, user, &c)
		m.checkSize(s)
	}
}

func (m *mirror) set(users *packed.Table, user grid.ID, c *presence.StatusChange) {
	rows := m.buffers.Get().(*rowBuffers)
	defer m.buffers.Put(rows)
	rows.before = appendRow(rows.before[:0], users, user)
	var room [4]presence.Member
	members := withChange(unpackSessions(rows.before, user, room[:0]), c)
	if len(members) == 0 {
		users.Delete(pack.View(user[:]))
		return
	}
	rows.after = packSessions(rows.after[:0], user, members)
	users.Set(pack.View(user[:]), pack.View(rows.after))
}

func (m *mirror) checkSize(s *mirroredSlot) {
	s.bytes.Store(s.users.Bytes())
	if s.users.Bytes() > m.slotBytesMax {
		m.overflow(s)
	}
}

// overflow drops the copy of a slot that exceeds its share.
func (m *mirror) overflow(s *mirroredSlot) {
	s.overfull.Store(true)
	m.reload(s, fullPause)
}

func (m *mirror) addStats(stats *Stats) {
	var fullest int64
	for i := range m.slots {
		s := &m.slots[i]
		bytes := s.bytes.Load()
		stats.Mirrored += bytes
		fullest = max(fullest, bytes)
		if s.overfull.Load() {
			fullest = m.slotBytesMax
		}
	}
	stats.MirrorNeeds = fullest * grid.Slots
}
