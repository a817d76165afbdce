package authoritative

import (
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
)

// inputReader turns a match's queued inputs into the messages of a tick. It reuses its buffers.
type inputReader struct {
	l        *loop
	queue    inputs
	messages []Input
}

// take returns the players' inputs for this tick. If a session is still joining, or the tick is
// full, inputs are queued again.
func (r *inputReader) take() []Input {
	l := r.l
	r.queue = l.inbox.swap(r.queue)
	r.messages = r.messages[:0]
	for session, count := range l.inbox.takeOverflows() {
		l.output.reportDropped(session, count)
	}
	if len(r.queue.arrivals) > 0 && l.roster.Arriving() > 0 {
		l.attendance.sync() // a session may have joined just before its data arrived
	}
	var early inputs
	limit := r.messagesMax()
	for in, event := range r.queue.all {
		switch m := l.roster.Member(in.Session); {
		case m != nil && m.Kicked:
		case m == nil || m.State == roster.Outside:
			l.host.dropped.Add(1)
		case m.IsArriving(), len(r.messages) >= limit:
			early.add(event, in.arrival)
		default:
			r.receive(&in.Input, m.Role)
		}
	}
	if len(early.arrivals) > 0 {
		l.host.dropped.Add(l.inbox.putBack(early))
	}
	return r.messages
}

// undoBytesMax limits the state that a durable match copies in one tick, once for each message.
const undoBytesMax = 4 << 20

// messagesMax returns how many messages a tick may have, so that no player can exhaust its time.
func (r *inputReader) messagesMax() int {
	l := r.l
	isLastTick := l.stopping || l.host.isDrained.Load()
	if !l.rules.Durable || isLastTick {
		return math.MaxInt
	}
	return 1 + undoBytesMax/(1+len(l.steps.state))
}

// receive adds an input to this tick's messages, unless the loop handles it itself.
func (r *inputReader) receive(in *Input, role roster.Role) {
	l := r.l
	switch {
	case l.sharing.receive(in):
	case role == roster.Spectator:
		e := match.DataEvent{OpCode: named.OpCode, Reliable: true,
			Data: named.Rejection("", "a spectator cannot send to the match")}
		l.output.send(e, []grid.SessionID{in.Session})
	case l.rules.Answers && in.OpCode == named.OpCall:
		if l.calls.admit(in, l.host.Clock.Micros()) {
			r.messages = append(r.messages, *in)
		}
	default:
		r.messages = append(r.messages, *in)
	}
}
