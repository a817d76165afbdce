package follow

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// waiters holds the requests and encoded changes that wait for a read of one user's sessions.
type waiters struct {
	requests []*request
	changes  [][]byte
}

// ask sends t.query to the leader of ref.Slot. If this node is the leader, the reply is handled
// before ask returns.
func (t *Tracker) ask(ref grid.Ref) {
	if t.shards == nil {
		t.shards = t.open(func(o *grid.Outcomes) { t.post(func() { t.settle(o) }) })
	}
	reply, err := t.shards.Read(ref.Slot, grid.Leader, ref.Kind, t.query, t.reply[:0])
	if t.reply = reply; err == grid.ErrRemote {
		if err = t.shards.Ask(ref.Slot, grid.Leader, ref.Kind, t.query, ref); err == nil {
			t.queries++
			t.unsent++
			return
		}
	}
	t.answered(ref, reply, err)
}

// flush sends the queries for other nodes, in one message per node. After many recent flushes it
// lets more queries collect first. The argument counts this iteration's rereads, which have their
// own pace and must not use up the allowance of new follows.
func (t *Tracker) flush(rereads int) {
	t.unsentRereads += rereads
	if t.unsent == 0 || t.flushSet {
		return
	}
	if wait := time.Duration(t.flushPaidAt-t.now)*time.Microsecond - flushBurst; wait > 0 {
		t.flushSet = true
		t.postAfter(wait, func() { t.flushSet = false })
		return
	}
	cost := min(time.Duration(t.unsent-t.unsentRereads)*queryCost, flushCostMax)
	t.flushPaidAt = max(t.flushPaidAt, t.now) + cost.Microseconds()
	t.unsent, t.unsentRereads = 0, 0
	t.shards.Flush()
}

// settle handles replies from other nodes.
func (t *Tracker) settle(o *grid.Outcomes) {
	defer o.Release()
	t.queries -= len(o.Refs)
	for i, ref := range o.Refs {
		if o.Err != nil {
			t.answered(ref, nil, o.Err)
		} else if status, body := o.Body(i); status == byte(fault.OK) {
			t.answered(ref, body, nil)
		} else {
			t.answered(ref, nil, fault.Read(new(pack.NewCursor(body))))
		}
	}
}

func (t *Tracker) answered(ref grid.Ref, reply []byte, err error) {
	if err != nil {
		reply = nil
	}
	switch i := userID(ref.ID); {
	case ref.Kind == presence.KindStatuses:
		t.loaded(ref.Slot, reply, err)
	case ref.Kind == presence.KindStatusPending:
		t.checked(ref.Conn, int(ref.ID), reply)
	case err != nil:
		t.finishRead(i, err)
	default:
		t.finishRead(i, t.store(i, reply))
	}
}

// keyOf returns the key of a user's status stream, which is valid until the next call.
func (t *Tracker) keyOf(i userID) []byte {
	t.key = grid.StatusKey(t.key[:0], t.users.at(i).id)
	return t.key
}

// startRead reads a user's sessions, unless a read is in flight.
func (t *Tracker) startRead(i userID) {
	u := t.users.at(i)
	if u.reading {
		return
	}
	if u.reading, u.stale = true, false; t.readMirror(i) {
		t.finishRead(i, nil)
		return
	}
	key := t.keyOf(i)
	t.query = pack.AppendBytes(pack.AppendArray(t.query[:0], 3), key)
	t.query = pack.AppendInt(pack.AppendNil(t.query), presence.PageMembersMax)
	t.ask(grid.Ref{ID: uint32(i), Kind: presence.KindStampedList,
		Slot: grid.SlotOfStream(key, t.moved)})
}

// finishRead continues the changes and requests that waited for a read.
func (t *Tracker) finishRead(i userID, err error) {
	w, u := t.waiting[i], t.users.at(i)
	delete(t.waiting, i)
	if u.reread {
		t.rereads--
	}
	u.reading, u.reread = false, false
	if err != nil {
		t.markStale(i)
	}
	for _, change := range w.changes {
		t.apply(i, change)
	}
	t.evict(i)
	for _, q := range w.requests {
		if err != nil {
			q.done(nil, err)
		} else {
			t.advance(q)
		}
	}
}

// store caches the reply to a KindStampedList query.
func (t *Tracker) store(i userID, reply []byte) error {
	in := pack.NewCursor(reply)
	in.Fields(2)
	stamp := in.Int()
	in.Fields(3)
	in.Uint()
	var room [4]presence.Member
	members := room[:0]
	for range min(in.Array(), presence.PageMembersMax) {
		m, err := presence.ViewMember(&in, 3)
		if err != nil {
			return err
		}
		members = append(members, m)
	}
	if in.Err() == nil {
		t.update(i, readAt(stamp), members)
	}
	return in.Err()
}

// markStale queues a user for a new read.
func (t *Tracker) markStale(i userID) {
	u := t.users.at(i)
	if u.stale = true; !u.due {
		u.due, t.due = true, append(t.due, i)
	}
}

// scanSome scans the next batch of cached users, and marks a user as stale if pushes from the slot
// of the user's status stream were lost.
func (t *Tracker) scanSome() {
	if t.scanAt == 0 {
		if t.lost == (slotSet{}) {
			return
		}
		t.scanSlots, t.lost, t.scanAt = t.lost, slotSet{}, 1
	}
	for end := min(t.scanAt+scanTurn, t.users.last()); t.scanAt <= end; t.scanAt++ {
		i := t.scanAt
		if t.users.at(i).id != (grid.ID{}) &&
			t.scanSlots.has(grid.SlotOfStream(t.keyOf(i), t.moved)) {
			t.markStale(i)
		}
	}
	if t.scanAt > t.users.last() {
		t.scanAt = 0
	}
}

// beginRefresh allows one pass over the stale users, with up to rereadsMax reads from other nodes.
func (t *Tracker) beginRefresh() {
	t.timerSet, t.dueLeft, t.rereadsLeft = false, len(t.due), rereadsMax
}

// refreshSome starts to read some of the stale users. It returns the number of queries for other
// nodes.
func (t *Tracker) refreshSome() int {
	before := t.rereadsLeft
	for n := 0; n < refreshesTurn && t.canRefresh(); n++ {
		i := t.due[0]
		u := t.users.at(i)
		t.due, t.dueLeft, u.due = t.due[1:], t.dueLeft-1, false
		switch {
		case !u.stale:
		case u.reading || t.isThrottled(i):
			t.markStale(i)
		default:
			u.reread = true
			t.rereads++
			if t.startRead(i); u.reading {
				t.rereadsLeft--
			}
		}
	}
	return before - t.rereadsLeft
}

// canRefresh reports whether a stale user is due and may be read now.
func (t *Tracker) canRefresh() bool {
	return t.dueLeft > 0 && t.rereadsLeft > 0 && t.rereads < rereadsMax && t.hasRoom()
}
