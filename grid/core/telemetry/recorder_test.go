package telemetry

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// Latency is recorded per class, measured from each request's arrival.
func TestWritten(t *testing.T) {
	const hour = int64(time.Hour)
	all := New(Options{})
	answer := func(came int64, c Class) Request {
		return Request{Came: came, Class: c}
	}
	for _, c := range []*Recorder{all.NewRecorder(), all.NewRecorder()} {
		c.Written([]Request{answer(2*hour, Read), answer(2*hour, Read), answer(2*hour, Write),
			answer(1*hour, Write), answer(2*hour, Read)}, 3*hour, nil)
	}
	for _, took := range all.Totals().Took {
		want := map[string]struct{ n, hours uint64 }{"read": {6, 6}, "write": {4, 6}}[took.Class]
		n, sum := took.Micros.Count(), took.Micros.Sum
		if n != want.n || sum != want.hours*uint64(time.Hour.Microseconds()) {
			t.Errorf("%s: %d answers took %d µs, want %d and %d hours", took.Class, n, sum, want.n, want.hours)
		}
	}
}

// Replies are counted by request kind and status code. All unknown kinds count as one kind, and unknown codes count as
// the highest known code.
func TestAnswered(t *testing.T) {
	all := New(Options{Ops: []grid.Op{{Kind: 0x0101, Name: "a.write", Write: true}}})
	all.Add(0x0002, "ping", Other)
	all.Add(0x0101, "another name", Other) // ignored, because the kind is already registered
	c := all.NewRecorder()
	for kind, codes := range map[grid.Kind][]fault.Code{
		0x0101: {fault.OK, fault.OK, fault.NotFound}, 0x0002: {fault.OK}, 0x7777: {fault.Unimplemented, 200},
	} {
		for _, code := range codes {
			c.Answered(&Request{Kind: kind}, code)
		}
	}
	want := []ReplyCount{
		{"other", fault.OK, 0}, {"other", fault.Unimplemented, 1}, {"other", fault.Unauthenticated, 1},
		{"a.write", fault.OK, 2}, {"a.write", fault.NotFound, 1}, {"ping", fault.OK, 1},
	}
	got := all.Totals().Replies
	if len(got) != len(want) {
		t.Fatalf("%+v, want %+v", got, want)
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%+v, want %+v", got[i], want[i])
		}
	}
	if c := all.ClassOf(0x0101); c != Write {
		t.Errorf("a write is of class %v", c)
	}
}

// After Wait, all queued slow requests are logged. Requests that overflow the queue are only counted.
func TestSlow(t *testing.T) {
	var text bytes.Buffer
	all := New(Options{Logger: slog.New(slog.NewTextHandler(&text, nil))})
	all.SetSlow(time.Second)
	c := all.NewRecorder()
	many := make([]Request, 2*SlowRequestsMax)
	for i := range many {
		many[i].Slot = NoSlot
	}
	c.Written(many, int64(time.Second)-1, nil)
	c.Written(many, int64(time.Second), &Sender{User: grid.ID{1}, Session: 7, Trace: "a-trace"})
	all.Wait()
	lines := strings.Count(text.String(), "a request was slow")
	if n := all.Totals().Slow; lines != SlowRequestsMax || n != 2*SlowRequestsMax {
		t.Errorf("%d are logged, %d are slow", lines, n)
	}
	for _, part := range []string{"ms=1000 ", "user=01000000-", "session=0000000000000007", "trace=a-trace"} {
		if !strings.Contains(text.String(), part) {
			t.Errorf("logged is %.300s, without %q", text.String(), part)
		}
	}
}
