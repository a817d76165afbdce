package follow

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
)

// read holds the requests and changes that wait for a read of one user's sessions.
type read struct {
	requests []*request
	changes  []presence.StatusChange
	isReread bool // the read counts toward rereadsMax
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
			return
		}
	}
	t.answered(ref, reply, err)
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
	if ref.Kind == presence.KindStatusPending {
		t.checked(ref.Conn, int(ref.ID), reply)
	} else {
		t.finishRead(userID(ref.ID), reply, err)
	}
}

// keyOf returns the key of a user's status stream, which is valid until the next call.
func (t *Tracker) keyOf(i userID) []byte {
	t.key = grid.StatusKey(t.key[:0], t.users.at(i).id)
	return t.key
}

// startRead reads a user's sessions, unless a read is in flight. The given requests continue when
// the read has finished.
func (t *Tracker) startRead(i userID, waiting ...*request) {
	r, reading := t.reads[i]
	r.requests = append(r.requests, waiting...)
	if t.reads[i] = r; !reading {
		t.sendRead(i)
	}
}

func (t *Tracker) sendRead(i userID) {
	delete(t.stale, i)
	key := t.keyOf(i)
	t.query = pack.AppendBytes(pack.AppendArray(t.query[:0], 3), key)
	t.query = pack.AppendInt(pack.AppendNil(t.query), presence.PageMembersMax)
	t.ask(grid.Ref{ID: uint32(i), Kind: presence.KindStampedList, Slot: grid.SlotOf(key)})
}

// finishRead caches the result of a read, and continues the changes and requests that waited.
func (t *Tracker) finishRead(i userID, reply []byte, err error) {
	r := t.reads[i]
	delete(t.reads, i)
	if r.isReread {
		t.rereads--
	}
	if err == nil {
		err = t.store(i, reply)
	}
	if err != nil {
		t.stale[i] = struct{}{}
	}
	for n := range r.changes {
		t.apply(i, &r.changes[n])
	}
	t.evict(i)
	for _, q := range r.requests {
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
	list, err := presence.DecodeListReply(&in)
	if err == nil {
		t.update(i, readAt(stamp), list.Members)
	}
	return err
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
	for end := min(t.scanAt+scanTurn, t.users.last); t.scanAt <= end; t.scanAt++ {
		i := t.scanAt
		if t.users.at(i).id != (grid.ID{}) && t.scanSlots.has(grid.SlotOf(t.keyOf(i))) &&
			!ignoreLoss {
			t.stale[i] = struct{}{}
		}
	}
	if t.scanAt > t.users.last {
		t.scanAt = 0
	}
}

// beginRefresh queues the stale users for a new read, unless the previous refresh is still running.
// It also deletes expired rate limiter entries.
func (t *Tracker) beginRefresh() {
	t.timerSet = false
	for i, paid := range t.debts {
		if paid <= t.now {
			delete(t.debts, i)
		}
	}
	if len(t.due) > 0 {
		return
	}
	if t.due = nil; len(t.stale) == 0 {
		t.stale = map[userID]struct{}{} // an emptied map keeps its memory
	}
	for i := range t.stale {
		if !t.isThrottled(i) {
			t.due = append(t.due, i)
		}
	}
}

// refreshSome starts to read some of the stale users.
func (t *Tracker) refreshSome() {
	for n := 0; n < refreshesTurn && t.canRefresh(); n++ {
		i := t.due[0]
		t.due = t.due[1:]
		_, stale := t.stale[i]
		if _, reading := t.reads[i]; stale && !reading {
			t.reads[i] = read{isReread: true}
			t.rereads++
			t.sendRead(i)
		}
	}
}

// canRefresh reports whether a stale user is due and may be read now.
func (t *Tracker) canRefresh() bool {
	return len(t.due) > 0 && t.rereads < rereadsMax && t.hasRoom()
}
