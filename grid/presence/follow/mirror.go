package follow

import (
	"bytes"
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/packed"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// mirror is a copy of all visible statuses in the slots that other nodes lead. It stands in for the
// reads of single users. Where it has no copy, those reads go to the slot's leader.
type mirror struct {
	slots [grid.Slots]mirroredSlot
	due   []grid.Slot // the slots to load
	loads int         // loads in flight
	bytes int64

	slotBytesMax int64 // each slot's share of the memory
	measuring    bool  // a call of Tracker.measure is scheduled
}

type mirroredSlot struct {
	users    packed.Table // user id → the result of packSessions
	version  version      // zero if there is no copy
	held     []byte       // user ids and changes that have arrived during the load
	loading  bool
	overfull bool // there is no copy, because it would exceed the slot's share
	lost     bool // the load in flight may miss a change
	due      bool // the slot is in mirror.due, or a timer will add it
}

// Mirror makes the Tracker keep all statuses, so that a follow asks no other node. Call it once
// HandlePush receives the gateway's pushes. It takes effect at grid.StatusLevel.
//
// An online player takes about 38 bytes, plus the status. Every slot has an equal share of
// bytesMax. Follows of the users in a slot that exceeds it ask the slot's leader.
func (t *Tracker) Mirror(bytesMax int64) {
	t.used.Store(true)
	t.post(func() {
		t.mirror = &mirror{slotBytesMax: bytesMax / grid.Slots}
		t.lose(allSlots())
	})
}

func allSlots() []byte { return bytes.Repeat([]byte{0xff}, len(slotSet{})) }

// lose records that changes from the slots in a bitmap may be missing.
func (t *Tracker) lose(bitmap []byte) {
	var slots slotSet
	slots.addAll(bitmap)
	t.lost.addAll(bitmap)
	for at := grid.Slot(0); at < grid.Slots && t.mirror != nil && t.moved; at++ {
		if slots.has(at) {
			t.reload(at, 0)
		}
	}
}

// reload drops the copy of a slot, and loads it again after a pause.
func (t *Tracker) reload(at grid.Slot, pause time.Duration) {
	m, s := t.mirror, &t.mirror.slots[at]
	m.bytes -= s.users.Bytes()
	s.users, s.version, s.held, s.lost = packed.Table{}, 0, nil, s.loading
	if s.loading || s.due {
		return
	}
	if s.due = true; pause == 0 {
		m.due = append(m.due, at)
	} else {
		t.postAfter(pause, func() { m.due = append(m.due, at) })
	}
}

// loadSome starts loads, and returns the number of queries for other nodes.
func (t *Tracker) loadSome() (sent int) {
	for n := 0; n < loadsMax && t.canLoad(); n++ {
		m := t.mirror
		at := m.due[0]
		s := &m.slots[at]
		m.due, s.due = m.due[1:], false
		replyBytesMax := 2 * int(m.slotBytesMax) // its encoding is longer
		q := presence.StatusesQuery{Slot: at, BytesMax: replyBytesMax}
		t.query = q.Append(t.query[:0])
		s.loading = true
		m.loads++
		if t.ask(grid.Ref{Kind: presence.KindStatuses, Slot: at}); s.loading {
			sent++
		} else if s.version != 0 { // this node is the leader, and needs no copy
			m.bytes -= s.users.Bytes()
			*s = mirroredSlot{}
		}
	}
	return sent
}

func (t *Tracker) canLoad() bool {
	return t.mirror != nil && len(t.mirror.due) > 0 && t.mirror.loads < loadsMax
}

// loaded handles the reply to presence.KindStatuses.
func (t *Tracker) loaded(at grid.Slot, reply []byte, err error) {
	s, in := &t.mirror.slots[at], pack.NewCursor(reply)
	held := pack.NewCursor(s.held)
	s.loading, s.held = false, nil
	t.mirror.loads--
	in.Fields(2)
	stamp, all := in.Int(), pack.NewCursor(in.Bytes())
	switch {
	case fault.CodeOf(err) == fault.OutOfRange:
		t.overflow(at)
		return
	case s.lost || in.Err() != nil:
		t.reload(at, reloadPause)
		return
	}
	s.version = readAt(stamp)
	s.overfull = false
	t.measureSoon()
	for len(all.Rest()) > 0 && s.version != 0 {
		user, c := all.Bytes(), presence.StatusChange{Visible: true}
		if c.Member, err = presence.ViewMember(&all, 3); err != nil || len(user) != len(grid.ID{}) {
			t.reload(at, fullPause)
		} else {
			t.setMirrored(at, grid.ID(user), &c)
		}
	}
	for len(held.Rest()) > 0 {
		t.mirrorChange(grid.ID(held.Bytes()), held.Bytes())
	}
}

// mirrorChange applies a status change to the mirror.
func (t *Tracker) mirrorChange(user grid.ID, body []byte) {
	at := grid.SlotOf(user[:])
	s := &t.mirror.slots[at]
	c, err := viewChange(body)
	switch v := changedAt(c.Stamp); {
	case s.loading && int64(len(s.held)) < t.mirror.slotBytesMax:
		s.held = pack.AppendBytes(pack.AppendBytes(s.held, user[:]), body)
	case s.loading, err != nil:
		t.reload(at, reloadPause)
	case s.version == 0, s.version.includes(v):
	case v < s.version: // a change from a new leader has overtaken this one
		t.reload(at, reloadPause)
	default:
		s.version = v
		t.setMirrored(at, user, &c)
	}
}

func (t *Tracker) setMirrored(at grid.Slot, user grid.ID, c *presence.StatusChange) {
	var room [4]presence.Member
	s := &t.mirror.slots[at]
	members, before := withChange(t.mirrored(s, user, room[:0]), c), s.users.Bytes()
	if t.packed = packSessions(t.packed[:0], user, members); len(members) == 0 {
		s.users.Delete(pack.View(user[:]))
	} else {
		s.users.Set(pack.View(user[:]), pack.View(t.packed))
	}
	t.mirror.bytes += s.users.Bytes() - before
	t.measureSoon()
	if s.users.Bytes() > t.mirror.slotBytesMax {
		t.overflow(at)
	}
}

// overflow drops the copy of a slot that exceeds its share.
func (t *Tracker) overflow(at grid.Slot) {
	t.mirror.slots[at].overfull = true
	t.measureSoon()
	t.reload(at, fullPause)
}

func (t *Tracker) measureSoon() {
	if !t.mirror.measuring {
		t.mirror.measuring = true
		t.postAfter(measurePause, t.measure)
	}
}

// measure updates Stats.MirrorNeeds.
func (t *Tracker) measure() {
	m := t.mirror
	m.measuring = false
	var fullest int64
	for i := range m.slots {
		if s := &m.slots[i]; s.overfull {
			fullest = m.slotBytesMax
		} else {
			fullest = max(fullest, s.users.Bytes())
		}
	}
	t.stats.MirrorNeeds = fullest * grid.Slots
}

// mirrored appends a user's sessions to out. Their texts are valid until the next call.
func (t *Tracker) mirrored(s *mirroredSlot, user grid.ID, out []presence.Member) []presence.Member {
	row, _ := s.users.Get(pack.View(user[:]))
	t.row = append(t.row[:0], row...)
	return unpackSessions(t.row, user, out)
}

// readMirror caches a user's sessions from the mirror, and reports whether that was possible.
func (t *Tracker) readMirror(i userID) bool {
	if t.mirror == nil {
		return false
	}
	u := t.users.at(i)
	s := &t.mirror.slots[grid.SlotOf(u.id[:])]
	if s.version == 0 || s.version < u.version {
		return false
	}
	var room [4]presence.Member
	members := t.mirrored(s, u.id, room[:0])
	t.update(i, s.version, members[:min(len(members), presence.PageMembersMax)])
	return true
}

// Online returns the users who appear online in the mirror, and the users whose slots are not
// mirrored. It waits for Run.
func (t *Tracker) Online(ctx context.Context, users []grid.ID) (online, unknown []grid.ID) {
	done := make(chan [2][]grid.ID, 1)
	t.post(func() {
		var online, unknown []grid.ID
		for _, user := range users {
			if at := grid.SlotOf(user[:]); t.mirror == nil || t.mirror.slots[at].version == 0 {
				unknown = append(unknown, user)
			} else if _, found := t.mirror.slots[at].users.Get(pack.View(user[:])); found {
				online = append(online, user)
			}
		}
		done <- [2][]grid.ID{online, unknown}
	})
	select {
	case r := <-done:
		return r[0], r[1]
	case <-ctx.Done():
		return nil, users
	}
}
