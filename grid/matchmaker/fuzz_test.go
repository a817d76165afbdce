package matchmaker

import (
	"bytes"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/pack"
)

var sample = Ticket{Min: 4, Max: 6, Multiple: 2, Query: "+properties.a:>1", Properties: `{"a":2,"b":"c"}`,
	Wider: []Stage{{time.Second, "*"}}}

// busy returns a world with a match, a waiting ticket and a party ticket.
func busy(t gridtest.TB) *world {
	w := newWorld(t)
	w.add(of(2, 2), 1)
	w.add(of(2, 2), 2)
	w.add(sample, 3)
	w.add(sample, 4, 5)
	w.pass(0)
	return w
}

// FuzzRequests checks that the pool can decode every request that passes validation.
func FuzzRequests(f *testing.F) {
	f.Add((&PartyRequest{Ticket: sample}).Append(nil))
	f.Add((&TicketRequest{}).Append(nil))
	f.Fuzz(func(t *testing.T, fields []byte) {
		in := pack.NewCursor(fields)
		_, _ = readPartyRequest(&in, ticketFields+1)
		in = pack.NewCursor(fields)
		_, _, _ = prepareTicket(callerOf(9), &in, 1, nil)
		in = pack.NewCursor(fields)
		if _, body, err := prepareAdd(callerOf(9), &in, ticketFields, nil); err == nil {
			w := busy(t)
			_, err := w.Repeat(t.Context(), 0, KindAdd, body)
			w.must(err)
			w.pass(time.Minute)
		}
	})
}

// FuzzApply checks that a rejected command changes nothing, and that the state after any command survives a snapshot
// round trip.
func FuzzApply(f *testing.F) {
	w := busy(f)
	tickets := w.pool.tickets.Values()
	_, own, _ := prepareOwn(callerOf(3), tickets[0].ID, nil)
	for kind, body := range map[grid.Kind][]byte{
		KindRemove: own, KindConfirm: own, KindGet: own, kindPut: tickets[1].appendCommand(nil, callerOf(4)),
		kindTake:    appendTakeCommand(nil, takeCommand{true, []proposal{{tickets: w.pool.tickets.Keys()}}}),
		kindEnded:   appendSessionMessage(nil, sessionMessage{user: memberOf(1).User, at: grid.Address{Session: 1}}),
		kindChanges: {0x92, 0, 0}, kindUnnamed: {0x91, 0},
	} {
		f.Add(byte(kind), body)
	}
	f.Fuzz(func(t *testing.T, low byte, body []byte) {
		w, kind := busy(t), Feature.Kinds|grid.Kind(low)
		before := gridtest.Encode(w.pool)
		_, _ = w.pool.Query(kind, body, nil)
		if _, err := w.Repeat(t.Context(), 0, kind, body); err != nil && !bytes.Equal(before, gridtest.Encode(w.pool)) {
			t.Fatalf("a failed command changed the state: %v", err)
		}
		w.failOver()
		w.pass(time.Minute)
	})
}

func FuzzReplies(f *testing.F) {
	p := busy(f).pool
	_, own, _ := prepareGet(callerOf(1), nil, 0, nil)
	for kind, body := range map[grid.Kind][]byte{KindGet: own, KindStats: {0x90}, kindChanges: {0x92, 0, 0}} {
		reply, _ := p.Query(kind, body, nil)
		f.Add(reply)
	}
	f.Fuzz(func(_ *testing.T, b []byte) {
		in := func() *pack.Cursor { return new(pack.NewCursor(b)) }
		_, _ = decodeStatus(in())
		_, _ = decodeStats(in())
		_, _ = decodeChanges(in())
		_, _ = DecodeMatched(in())
		_, _ = DecodeQueued(in())
	})
}

func FuzzDecode(f *testing.F) {
	gridtest.FuzzDecode(f, decodePool, func(t *testing.T, p *pool) {
		w := newWorld(t)
		w.pool = p
		for s := range grid.SessionID(6) {
			w.status(1 + s)
			w.end(1 + s)
		}
		w.turn(p.Tick)
		w.deliver()
	}, newPool(), busy(f).pool)
}
