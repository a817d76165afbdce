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

// ask sends p.query to the leader of ref.Slot. If this node is the leader, the reply is handled
// before ask returns.
func (p *partition) ask(ref grid.Ref) {
	if p.shards == nil {
		p.shards = p.open(func(o *grid.Outcomes) { p.post(func() { p.settle(o) }) })
	}
	reply, err := p.shards.Read(ref.Slot, grid.Leader, ref.Kind, p.query, p.reply[:0])
	p.reply = reply
	if err == grid.ErrRemote {
		err = p.shards.Ask(ref.Slot, grid.Leader, ref.Kind, p.query, ref)
		if err == nil {
			p.queries++
			p.unsent++
			return
		}
	}
	p.answered(ref, reply, err)
}

// flush sends the queries for other nodes, in one message per node. After many recent flushes it
// lets more queries collect first. The argument counts this iteration's rereads, which have their
// own pace and must not use up the allowance of new follows.
func (p *partition) flush(rereads int) {
	p.unsentRereads += rereads
	if p.unsent == 0 || p.flushSet {
		return
	}
	if wait := time.Duration(p.flushPaidAt-p.now)*time.Microsecond - flushBurst; wait > 0 {
		p.flushSet = true
		p.postAfter(wait, func() { p.flushSet = false })
		return
	}
	cost := min(time.Duration(p.unsent-p.unsentRereads)*queryCost, flushCostMax)
	p.flushPaidAt = max(p.flushPaidAt, p.now) + cost.Microseconds()
	p.unsent, p.unsentRereads = 0, 0
	p.shards.Flush()
}

// settle handles replies from other nodes.
func (p *partition) settle(o *grid.Outcomes) {
	defer o.Release()
	p.queries -= len(o.Refs)
	for i, ref := range o.Refs {
		if o.Err != nil {
			p.answered(ref, nil, o.Err)
		} else if status, body := o.Body(i); status == byte(fault.OK) {
			p.answered(ref, body, nil)
		} else {
			p.answered(ref, nil, fault.Read(new(pack.NewCursor(body))))
		}
	}
}

func (p *partition) answered(ref grid.Ref, reply []byte, err error) {
	if err != nil {
		reply = nil
	}
	switch i := userID(ref.ID); {
	case ref.Kind == presence.KindStatuses:
		p.loads--
		p.mirror.Load().finishLoad(ref.Slot, reply, err)
	case err != nil:
		p.finishRead(i, err)
	default:
		p.finishRead(i, p.store(i, reply))
	}
}

// keyOf returns the key of a user's status stream, which is valid until the next call.
func (p *partition) keyOf(i userID) []byte {
	p.key = grid.StatusKey(p.key[:0], p.users.at(i).id)
	return p.key
}

// startRead reads a user's sessions, unless a read is in flight.
func (p *partition) startRead(i userID) {
	u := p.users.at(i)
	if u.reading {
		return
	}
	u.reading = true
	u.stale = false
	slot := grid.SlotOfStream(p.keyOf(i), true)
	p.bySlot.Put(i, slot)
	if p.readMirror(i) {
		p.finishRead(i, nil)
		return
	}
	p.query = pack.AppendBytes(pack.AppendArray(p.query[:0], 3), p.keyOf(i))
	p.query = pack.AppendInt(pack.AppendNil(p.query), presence.PageMembersMax)
	p.ask(grid.Ref{ID: uint32(i), Kind: presence.KindStampedList, Slot: slot})
}

// readMirror caches a user's sessions from the mirror, and reports whether that was possible.
func (p *partition) readMirror(i userID) bool {
	m := p.mirror.Load()
	if m == nil {
		return false
	}
	u := p.users.at(i)
	var v version
	p.row, v = m.read(u.id, p.row[:0])
	if v == 0 || v < u.version {
		return false
	}
	var room [4]presence.Member
	members := unpackSessions(p.row, u.id, room[:0])
	p.update(i, v, members[:min(len(members), presence.PageMembersMax)])
	return true
}

// finishRead continues the changes and requests that waited for a read.
func (p *partition) finishRead(i userID, err error) {
	w, u := p.waiting[i], p.users.at(i)
	delete(p.waiting, i)
	if u.reread {
		p.rereads--
	}
	u.reading, u.reread = false, false
	if err != nil {
		p.markStale(i)
	} else {
		p.catchUp(i)
	}
	for _, change := range w.changes {
		p.apply(i, change)
	}
	p.evict(i)
	for _, q := range w.requests {
		if err != nil {
			q.done(nil, err)
		} else {
			p.advance(q)
		}
	}
}

// store caches the reply to a KindStampedList query.
func (p *partition) store(i userID, reply []byte) error {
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
		p.update(i, readAt(stamp), members)
	}
	return in.Err()
}

// markStale queues a user for a new read.
func (p *partition) markStale(i userID) {
	u := p.users.at(i)
	u.stale = true
	if u.version == 0 {
		p.noteMissed(i)
	}
	if !u.due {
		u.due = true
		p.due = append(p.due, i)
	}
}

// scanSome marks as stale the next batch of users whose slots have lost pushes.
func (p *partition) scanSome() {
	if !p.bySlot.Walking() {
		if p.lost.Empty() {
			return
		}
		p.bySlot.Walk(&p.lost)
		p.lost = grid.SlotSet{}
	}
	for range scanTurn {
		i, _, found := p.bySlot.Next()
		if !found {
			return
		}
		p.noteMissed(i) // the cache may have the lost change already
		p.markStale(i)
	}
}

// beginRefresh allows one pass over the stale users, with a limited number of remote reads.
func (p *partition) beginRefresh() {
	p.timerSet = false
	p.dueLeft = len(p.due)
	p.rereadsLeft = p.share(rereadsMax)
}

// refreshSome starts to read some of the stale users. It returns the number of queries for other
// nodes.
func (p *partition) refreshSome() int {
	before := p.rereadsLeft
	for n := 0; n < refreshesTurn && p.canRefresh(); n++ {
		i := p.due[0]
		u := p.users.at(i)
		p.due = p.due[1:]
		p.dueLeft--
		u.due = false
		switch {
		case !u.stale:
		case u.reading || p.isThrottled(i):
			p.markStale(i)
		default:
			u.reread = true
			p.rereads++
			p.startRead(i)
			if u.reading {
				p.rereadsLeft--
			}
		}
	}
	return before - p.rereadsLeft
}

// canRefresh reports whether a stale user is due and may be read now.
func (p *partition) canRefresh() bool {
	return p.dueLeft > 0 && p.rereadsLeft > 0 && p.rereads < p.share(rereadsMax) && p.hasRoom()
}

// loadSome starts to load slots into the mirror, and returns the number of queries for other nodes.
func (p *partition) loadSome() (sent int) {
	m := p.mirror.Load()
	for n := 0; n < loadsMax && p.canLoad(); n++ {
		at := p.unloaded[0]
		p.unloaded = p.unloaded[1:]
		query := m.beginLoad(at)
		p.query = query.Append(p.query[:0])
		before := p.loads
		p.loads++
		p.ask(grid.Ref{Kind: presence.KindStatuses, Slot: at})
		if p.loads > before {
			sent++
		} else {
			m.discard(at) // this node is the leader, and needs no copy
		}
	}
	return sent
}

func (p *partition) canLoad() bool {
	return len(p.unloaded) > 0 && p.loads < p.share(loadsMax)
}
