package sessions

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/byslot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
)

// errOldAnswer means that a reply may be stale, so the query must be repeated.
var errOldAnswer = &fault.Error{Code: fault.Aborted, Retry: 1}

// Recheck recovers from lost pushes. It compares the loop's view of each session with the state in
// the user's slot, for the given slots. If a session has ended or moved,
// Recheck closes its connection. Otherwise it corrects the connection's streams and names. It is
// safe for concurrent use.
func (l *Loop) Recheck(slots *grid.SlotSet) {
	l.Inbox.Lock()
	l.asked.Merge(slots)
	l.Inbox.Unlock()
	l.Post()
}

// recheck is the state of a sweep that compares a loop's sessions with their users' slots. Slots
// requested during a sweep are checked in the next sweep.
type recheck struct {
	sessions byslot.Index // the connection table's rows that have a session, by the user's slot
	wanted   grid.SlotSet // the slots of the next sweep
	wants    bool         // wanted is not empty
	inFlight int          // queries that are not answered yet
	failed   grid.SlotSet // slots to retry at the next tick
	// movers holds connections whose streams or name changed while queries were in flight, so the
	// replies may be stale.
	movers map[uint64]struct{}
}

// moved records that a connection's streams or name changed.
func (r *recheck) moved(conn uint64) {
	if r.inFlight == 0 {
		return
	}
	if r.movers == nil {
		r.movers = make(map[uint64]struct{})
	}
	r.movers[conn] = struct{}{}
}

// answered records that a session query was answered. It reports whether the reply may be stale
// because the connection's streams or name changed meanwhile.
func (r *recheck) answered(conn uint64) (old bool) {
	_, old = r.movers[conn]
	if r.inFlight--; r.inFlight == 0 {
		clear(r.movers)
	}
	return old
}

// want schedules the sessions in the given slots for the next sweep, and empties the given set.
func (r *recheck) want(slots *grid.SlotSet) {
	if slots.Empty() {
		return
	}
	r.wanted.Merge(slots)
	r.wants = true
	*slots = grid.SlotSet{}
}

// takeRechecks collects the slots requested by Recheck.
func (l *Loop) takeRechecks() {
	l.Inbox.Lock()
	defer l.Inbox.Unlock()
	l.recheck.want(&l.asked)
}

// busy reports whether the session sweep can make progress. That requires a running or requested
// sweep, and fewer than rechecksMax queries in flight.
func (r *recheck) busy() bool {
	return (r.wants || r.sessions.Walking()) && r.inFlight < rechecksMax
}

// recheckSome compares up to n of the loop's sessions with the state in their users' slots.
func (l *Loop) recheckSome(n int) {
	r := &l.recheck
	if r.wants && !r.sessions.Walking() {
		r.sessions.Walk(&r.wanted)
		r.wanted = grid.SlotSet{}
		r.wants = false
	}
	for range min(n, rechecksMax-r.inFlight) {
		row, slot, found := r.sessions.Next()
		if !found {
			return
		}
		c, _ := l.Row(int(row))
		k := sessionOf(c)
		if l.missedRelease(k) { // the slot's former leader may have lost the command
			l.release(k)
		}
		if k.State == conns.Open {
			l.askBound(k, slot)
		}
	}
}

// FollowSession synchronises a connection's subscriptions with its session's streams.
func (l *Loop) FollowSession(k *Client) { l.askBound(k, grid.SlotOf(k.User[:])) }

// askBound asks the user's slot whether k's session still belongs to this connection.
func (l *Loop) askBound(k *Client, slot grid.Slot) {
	k.Blame()
	q := l.binding(k)
	l.scratch = q.Append(pack.AppendArray(l.scratch[:0], q.Fields()))
	var room [16]byte
	reply, err := l.Shards.Read(slot, grid.Leader, session.KindBound, l.scratch, room[:0])
	if err == grid.ErrRemote {
		ref := grid.Ref{Conn: k.Number(), Kind: session.KindBound, Slot: slot}
		err = l.Shards.Ask(slot, grid.Leader, session.KindBound, l.scratch, ref)
		if err == nil {
			l.Staged = true
			l.recheck.inFlight++
			return
		}
	}
	l.rechecked(k, slot, reply, err)
}

// rechecked handles the slot's reply about k's session, by closing the connection or correcting its
// streams. Failed and stale queries are retried later. k is nil if the connection has closed.
func (l *Loop) rechecked(k *Client, slot grid.Slot, reply []byte, err error) {
	if err != nil {
		if fault.Of(err).Retry > 0 && k != nil {
			l.recheck.failed.Add(slot)
		}
		return
	}
	in := pack.NewCursor(reply)
	r, err := session.DecodeBoundReply(&in)
	switch {
	case k == nil || k.State != conns.Open || err != nil || l.isTakenOver(k):
	case r.Why != session.Bound:
		l.sessionEnded(k, r.Why)
	case r.Keys != nil:
		for _, key := range l.Follow(&k.Member, r.Keys) {
			// The push that reported the session's removal from this stream was lost, so send it
			// now. Skip Nakama clients, whose protocol has no such message.
			if session.ReportsRemoval([]byte(key)) && k.Protocol() == nil {
				k.Push(session.KindRefused, session.AppendRemoval(nil, []byte(key)))
			}
		}
		for _, u := range r.Unfollows {
			l.endFollow(k, grid.StatusKey(nil, u.Followed), u.At)
		}
		l.named(k, &r)
	}
}
