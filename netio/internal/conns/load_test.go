package conns

import (
	"bytes"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/netio/wire"
)

// modelNode serves admitted requests in order on one CPU. Each then waits for a dependency.
type modelNode struct {
	backlog
	capacity   int // requests per second
	dependency time.Duration

	now     time.Duration
	busyTo  time.Duration // when the CPU will have served all admitted requests
	running []modelRequest
}

type modelRequest struct {
	ticket ticket
	ends   time.Duration
}

// offer sends requests at a steady rate, and returns the sorted latencies of the accepted ones.
func (n *modelNode) offer(rate int, d time.Duration) (accepted []time.Duration, refused int) {
	const tick = 100 * time.Millisecond
	for end := n.now + d; n.now < end; n.now += time.Second / time.Duration(rate) {
		for ; len(n.running) > 0 && n.running[0].ends <= n.now; n.running = n.running[1:] {
			n.finish(&n.running[0].ticket)
		}
		n.busyTo = max(n.busyTo, n.now)
		if n.now >= n.tickDue {
			n.noteTick(n.now, (n.busyTo-n.now)/8, tick) // a tick overtakes most of the backlog
		}
		t := n.admit(n.now)
		if t == 0 {
			refused++
			continue
		}
		n.busyTo += time.Second / time.Duration(n.capacity)
		n.running = append(n.running, modelRequest{t, n.busyTo + n.dependency})
		accepted = append(accepted, n.busyTo-n.now)
	}
	slices.Sort(accepted)
	return accepted, refused
}

func TestTwiceTheCapacity(t *testing.T) {
	for _, capacity := range []int{250, 2000, 10_000} {
		n := &modelNode{capacity: capacity, now: (ticketsMax - 400) * loadPeriod} // the tickets will wrap around
		for range 2 {
			if _, refused := n.offer(capacity*9/10, 5*time.Second); refused > 0 || n.limited() {
				t.Errorf("capacity %d: %d requests were refused below it", capacity, refused)
			}
			accepted, _ := n.offer(2*capacity, time.Minute)
			p99 := accepted[len(accepted)*99/100]
			if len(accepted) < 60*capacity*9/10 || p99 > 500*time.Millisecond {
				t.Errorf("capacity %d: %d a second were served, with a p99 of %v", capacity, len(accepted)/60, p99)
			}
			n.offer(capacity/2, 2*time.Second)
		}
	}
}

func TestBurstIsNotRefused(t *testing.T) {
	n := &modelNode{capacity: 2000}
	n.offer(100, time.Second)
	if _, refused := n.offer(20_000, 100*time.Millisecond); refused > 0 {
		t.Errorf("%d requests were refused", refused)
	}
}

// Budgets deal with a slow dependency, and leave the other requests alone.
func TestSlowDependencyIsNoOverload(t *testing.T) {
	for _, slow := range []time.Duration{300 * time.Millisecond, 3 * time.Second} {
		n := &modelNode{capacity: 2000, dependency: slow}
		if _, refused := n.offer(1000, 10*time.Second); refused > 0 {
			t.Errorf("%v: %d requests were refused", slow, refused)
		}
		n.now += 200 * time.Millisecond
		n.noteTick(n.now, 200*time.Millisecond, 100*time.Millisecond)
		if _, refused := n.offer(1000, time.Second); refused > 0 {
			t.Errorf("%v: %d requests were refused after one pause", slow, refused)
		}
		n.offer(4000, 10*time.Second)
		n.offer(1000, 4*time.Second)
		if _, refused := n.offer(1000, 10*time.Second); refused > 0 {
			t.Errorf("%v: %d requests were refused after an overload", slow, refused)
		}
	}
}

func TestAdmissionByLevelAndPriority(t *testing.T) {
	for level, c := range map[loadLevel]struct {
		cause   func(*load)
		refused []grid.Priority
	}{
		onTime:  {func(*load) {}, nil},
		lagging: {func(d *load) { d.lateTicks = lateTicksMax }, nil},
		backlogged: {func(d *load) { d.backlog = backlog{limit: 1, inProgress: 1} },
			[]grid.Priority{grid.Ordinary, grid.NewMatch}},
		full: {func(d *load) { d.matchDelay, d.matchRate = 2*lagMax, fullMessages },
			[]grid.Priority{grid.NewMatch, grid.NewPlayer}},
	} {
		l, _ := newFakeLoop(t)
		l.server.options.Now = func() int64 { return 1 }
		c.cause(&l.load)
		var refused []grid.Priority
		for p := grid.Essential; p <= grid.NewPlayer; p++ {
			if !connect(l).k.Admit(p) {
				refused = append(refused, p)
			}
		}
		if l.load.level() != level || !slices.Equal(refused, c.refused) {
			t.Errorf("level %d refuses %v, want level %d and %v", l.load.level(), refused, level, c.refused)
		}
	}
}

func (c *httpClient) refused() bool {
	return bytes.HasPrefix(c.Got, []byte("HTTP/1.1 503")) && bytes.Contains(c.Got, []byte("Retry-After"))
}

func TestOverloadRefusesBeforeTheHandler(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBusyLoop(t)
		l.load.backlog.limit = 2
		ann, bob := connect(l.Loop).k, connect(l.Loop).k
		save, first, second := l.request("/v2/storage"), ann.Admit(grid.Ordinary), ann.Admit(grid.Ordinary)
		if !first || !second || bob.Admit(grid.Ordinary) {
			t.Error("the limit does not leave room for exactly one socket")
		}
		excess, refresh := l.request("/v2/storage"), l.request(refreshPath)
		stream := httptest.NewRecorder()
		h2 := &http2Conn{conn: &Conn{loop: l.Loop, State: HTTP}}
		h2.client = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)}
		h2.ServeHTTP(stream, httptest.NewRequest("POST", "/v2/storage", nil))
		if !excess.refused() || stream.Code != http.StatusServiceUnavailable {
			t.Errorf("the excess got %q, and %d over HTTP/2", excess.Got, stream.Code)
		}
		if n := l.tickLate(0); n != 2 || save.refused() || refresh.refused() {
			t.Errorf("%d handlers ran, want the first save and the refresh", n)
		}
		ann.AnswerEmpty(wire.KindPing, wire.Reply, 1)
		h2.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("POST", "/v2/storage", nil))
		if n := l.load.backlog.inProgress; n != 0 || l.handled.Swap(0) != 1 {
			t.Errorf("%d requests still count after their replies", n)
		}

		var last *httpClient
		for range perTick + 1 {
			last = l.request(loginPath)
		}
		if n := l.tickLate(0); n != perTick || !last.refused() {
			t.Errorf("%d logins ran, and the last got %q", n, last.Got)
		}
	})
}

func TestLateMatchesKeepNewPlayersOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newBusyLoop(t)
		for _, c := range []struct {
			name            string
			ticks, messages int
			delay           time.Duration
			full            bool
		}{
			{"few matches on a slow machine", 30, 10, time.Second, false},
			{"on time", 30, 1000, time.Millisecond, false},
			{"one pause", 1, 1000, time.Second, false},
			{"late", 10, 1000, 2 * lagMax, true},
			{"on time again", 10, 1000, time.Millisecond, false},
		} {
			for range c.ticks {
				l.NoteMatchData(c.messages, c.delay)
				l.tickLate(0)
			}
			login, save := l.request(loginPath), l.request("/v2/storage")
			l.tickLate(0)
			if login.refused() != c.full || save.refused() {
				t.Errorf("%s: a login got %q, and a save %q", c.name, login.Got, save.Got)
			}
		}
	})
}
