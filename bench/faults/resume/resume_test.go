package resume

import (
	"errors"
	"net"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/thronggrid/throng/bench/report"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m, goleak.IgnoreCurrent()) }

func TestVerdict(t *testing.T) {
	right := outcome{
		took: 10 * time.Second, rate: 100, sent: 990, given: 9900, lost: 20, connects: 20, resumed: 19,
		nodes: 3, moved: 19, extra: 1,
	}
	for _, c := range []struct {
		name  string
		spoil func(*outcome)
		ok    bool
	}{
		{"right", func(*outcome) {}, true},
		{"a member behind", func(o *outcome) { o.behind = 1 }, false},
		{"messages gone", func(o *outcome) { o.gone = 1 }, false},
		{"something wrong", func(o *outcome) { o.wrong = []string{"x"} }, false},
		{"a message unanswered", func(o *outcome) { o.failed = 1 }, false},
		{"half of the load", func(o *outcome) { o.sent = 499 }, false},
		{"no load", func(o *outcome) { o.sent, o.rate = 0, 0 }, false},
		{"nothing lost", func(o *outcome) { o.lost, o.resumed = 0, 0 }, false},
		{"sessions opened anew", func(o *outcome) { o.resumed = 17 }, false},
		{"sessions resumed where they were", func(o *outcome) { o.moved = 17 }, false},
		{"one server", func(o *outcome) { o.nodes, o.moved = 1, 0 }, true},
		{"somebody left", func(o *outcome) { o.leaves = 1 }, false},
		{"somebody is not there", func(o *outcome) { o.missing = 1 }, false},
		{"a ghost", func(o *outcome) { o.extra = 2 }, false},
	} {
		o := right
		c.spoil(&o)
		r := report.New("resume")
		o.note(r)
		if r.OK != c.ok {
			t.Errorf("%s: %+v", c.name, r.Checks)
		}
	}
}

// Cutting a socket looks like an abrupt disconnect to the server.
func TestCut(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	var s socket
	if s.cut() {
		t.Error("cut what never was")
	}
	if _, err := s.dial(t.Context(), l.Addr().String()); err != nil {
		t.Fatal(err)
	}
	there, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer there.Close()
	if !s.cut() || s.cut() {
		t.Error("cut not once")
	}
	if _, err := there.Read(make([]byte, 1)); !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("a cut connection ends with %v", err)
	}
	if conn, err := s.dial(t.Context(), l.Addr().String()); err != nil || conn.Close() != nil || s.cut() {
		t.Errorf("cut what was closed: %v", err)
	}
}
