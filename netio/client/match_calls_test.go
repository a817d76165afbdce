package client

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/pack"
)

// callingStream is a match whose client has no connection, so that the test plays the server.
type callingStream struct {
	*Stream
	t   *testing.T
	now time.Time
}

func newCallingStream(t *testing.T) *callingStream {
	c := new(Client)
	c.pool.New = func() any { return new(call) }
	c.mu.frameMax = 4096
	s := &Stream{client: c, key: string(match.Key(grid.ID{1}))}
	s.startCalls(&authoritative.JoinReply{Calls: true})
	return &callingStream{s, t, time.Now()}
}

func (s *callingStream) add(name string, value any) *matchCall {
	s.t.Helper()
	k, err := newMatchCall(s.t.Context(), name, value)
	if err == nil {
		err = s.addCall(k)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	return k
}

func (s *callingStream) answer(caller string, number uint64) {
	s.calls.onAnswer(named.Call{Caller: caller, Number: number}.Answer(named.Outcome{}))
}

// sends checks the calls that are sent next, each as "number oldest name".
func (s *callingStream) sends(want ...string) {
	s.t.Helper()
	s.flushCalls(s.now)
	var got []string
	for k := s.client.mu.reads.pop(); k != nil; k = s.client.mu.reads.pop() {
		k.finish(nil, nil)
		in := pack.NewCursor(k.body)
		in.Skip() // the stream
		op, data := in.Int(), in.Bytes()
		c, _ := named.ParseCall(data)
		m, _ := named.ParseInput(op, data)
		got = append(got, fmt.Sprint(c.Number, " ", c.Oldest, " ", m.Name))
	}
	if !slices.Equal(got, want) {
		s.t.Fatalf("sent %q, want %q", got, want)
	}
}

func TestMatchCallsAreResentInOrder(t *testing.T) {
	s := newCallingStream(t)
	s.client.mu.leaving = true
	s.add("a", nil)
	large := s.add("large", strings.Repeat("x", 4000))
	s.add("b", nil)
	s.sends()
	if e := fault.Of(large.err); e.Code != fault.InvalidArgument || e.Unknown {
		t.Errorf("a large call gets %v", e)
	}
	s.client.mu.leaving = false
	s.sends("1 1 a", "2 1 b")

	s.answer("another caller", 1)
	s.now = s.now.Add(1500 * time.Millisecond)
	s.sends("1 1 a", "2 1 b")
	s.now = s.now.Add(1500 * time.Millisecond) // the wait has doubled
	s.sends()

	s.answer(s.calls.caller, 1)
	last := s.add("c", nil)
	s.pushesLost()
	s.sends("2 2 b", "3 2 c")

	s.now = s.now.Add(2 * callTimeout)
	s.sends()
	if e := fault.Of(last.err); e.Code != fault.DeadlineExceeded || !e.Unknown {
		t.Errorf("an unanswered call gets %v", e)
	}
}

func TestMatchCallsStayCloseToTheOldest(t *testing.T) {
	s := newCallingStream(t)
	for n := uint64(1); n <= named.CallsMax; n++ {
		s.add("a", nil)
		s.sends(fmt.Sprint(n, " 1 a"))
		if n > 1 {
			s.answer(s.calls.caller, n)
		}
	}
	s.add("b", nil)
	s.sends()
	s.answer(s.calls.caller, 1)
	s.sends("33 33 b")
}

func TestHeldAnswerWinsOverTheEnd(t *testing.T) {
	s := newCallingStream(t)
	k := s.add("a", nil)
	s.sends("1 1 a")
	s.calls.noteFrame(false)
	s.answer(s.calls.caller, 1)
	if isClosed(k.done) {
		t.Fatal("the call has returned before the shared state was repaired")
	}
	s.calls.end(errLeft)
	if _, err := k.result(); !isClosed(k.done) || err != nil {
		t.Errorf("got %v", err)
	}
}
