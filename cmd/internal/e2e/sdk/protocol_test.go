//go:build unix

package sdk_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// TestMockServer checks what a real server does rarely or never.
func TestMockServer(t *testing.T) {
	each(t, sdks, func(t *testing.T, d *driver) {
		for name, run := range map[string]func(*testing.T, *driver){
			"newer server": newerServer, "bad frames": badFrames, "random frames": randomFrames,
			"flow control": flowControl, "goodbyes": goodbyes, "gaps in chat": gapsInChat,
			"lost edits in chat": lostEditsInChat,
			"late hello":         lateHello, "rejected retry": rejectedRetry,
		} {
			t.Run(name, func(t *testing.T) { run(t, d) })
		}
		if d.isForGames() {
			t.Run("order of writes", func(t *testing.T) { orderOfWrites(t, d) })
			t.Run("bounded queue", func(t *testing.T) { boundedQueue(t, d) })
			t.Run("sleep", func(t *testing.T) { sleep(t, d) })
			t.Run("wall clock", func(t *testing.T) { wallClock(t, d) })
			t.Run("wake", func(t *testing.T) { wake(t, d.sdk) })
		}
	})
}

// works checks that a write makes a round trip.
func works(p *player, c *mockConn) {
	p.t.Helper()
	score := p.start("submit", "b", "1")
	c.reply(c.expect(leaderboard.KindSubmit), 1, 0, true)
	score.value()
}

func newerServer(t *testing.T, d *driver) {
	p, c := newMock(t).connect(d, login{})
	c.push(0x7fe1, "a push of a later release")
	c.write(frame(0x7f01, wire.Reply, 12345, list{}))
	score := p.start("submit", "b", "1")
	c.reply(c.expect(leaderboard.KindSubmit), 7, 0, true, list{list{nil}, map[string]any{"a": []byte{1}}},
		raw{0xcb, 1, 2, 3, 4, 5, 6, 7, 8}, strings.Repeat("s", 700_000))
	if got := score.value(); got != "7" {
		t.Errorf("got the score %s", got)
	}
	p.sees("state ")
}

func badFrames(t *testing.T, d *driver) {
	m := newMock(t)
	p, c := m.connect(d, login{})
	for _, bad := range [][]byte{
		{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0, 0, 0, 0, 0, 0x90}, // oversized
		{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x90},             // shorter than its header
		{0, 0, 0, 50, 0, 0}, // truncated, as the connection ends
	} {
		score := p.start("submit", "b", "1")
		sent := c.expect(leaderboard.KindSubmit)
		if c.write(bad); len(bad) < wire.HeadBytes {
			c.Close()
		}
		c = m.accept()
		again := c.expect(leaderboard.KindSubmit)
		if !reflect.DeepEqual(fields(sent), fields(again)) {
			t.Errorf("the write %v was resent as %v", fields(sent), fields(again))
		}
		c.reply(again, 1, 0, true)
		score.value()
	}
	for _, body := range []any{list{}, list{"text", 0, true}, raw{0xdd, 0xff, 0xff, 0xff, 0xff}, raw{0x93, 0xcf, 1}} {
		score := p.start("submit", "b", "1")
		f := c.expect(leaderboard.KindSubmit)
		c.write(frame(f.Kind, wire.Reply, f.ID, body))
		score.fails("INTERNAL", true)
	}
	works(p, c)
}

// randomFrames sends damaged copies of the golden pushes, which must not end the connection or the driver.
func randomFrames(t *testing.T, d *driver) {
	p, c := newMock(t).connect(d, login{})
	r := rand.New(rand.NewPCG(1, 2))
	go new(mockRoom).serve(c)
	p.do("join", "room", "lobby", "")
	for _, v := range vectors(t) {
		for range 200 {
			if body := slices.Clone(v.Body); v.Kind&0xe0 == 0xe0 {
				body[r.IntN(len(body))] = byte(r.Uint32())
				c.write(frame(v.Kind, 0, 0, raw(body[:len(body)-r.IntN(2)*r.IntN(len(body))])))
			}
		}
	}
	p.gets("1", "submit", "b", "1")
	p.sees("state ")
}

func flowControl(t *testing.T, d *driver) {
	m := newMock(t)
	m.requestsMax = 2
	p, c := m.connect(d, login{})
	var calls []*call
	for i := range 3 {
		calls = append(calls, p.start("submit", fmt.Sprint("board", i), "1"))
	}
	first, second := c.expect(leaderboard.KindSubmit), c.expect(leaderboard.KindSubmit)
	c.reply(second, 1, 0, true) // this does not move the window
	const delay = 300 * time.Millisecond
	refused := time.Now()
	c.refuse(first, int(fault.ResourceExhausted), "slow down", delay.Milliseconds(), false)
	again := c.expect(leaderboard.KindSubmit)
	if !reflect.DeepEqual(fields(again), fields(first)) || time.Since(refused) < delay {
		t.Fatalf("after %v, the client sent %v; want a retry of %v", time.Since(refused), fields(again), fields(first))
	}
	c.reply(again, 1, 0, true)
	third := c.expect(leaderboard.KindSubmit)
	if got := fmt.Sprint(fields(third)[:2]); got != "[3 3]" {
		t.Errorf("the third write's seq and low are %s", got)
	}
	c.reply(third, 1, 0, true)
	for _, call := range calls {
		call.value()
	}
}

func goodbyes(t *testing.T, d *driver) {
	m := newMock(t)
	p, c := m.connect(d, login{})
	payment := p.start("call", "pay", "{}", "")
	f, _ := receive(t, c.frames)
	const delay = 600 * time.Millisecond
	said := time.Now()
	c.push(wire.KindGoodbye, 1999, "a reason of a later release", delay.Milliseconds())
	c.reply(f, "1") // a node that has said goodbye still answers
	c.leave()
	payment.value()
	next := m.accept()
	want := list{c.hello[4], c.hello[5], mockResume, true, true, "1.5", true}
	if h := next.hello; !reflect.DeepEqual(withoutTrailingFalse(h[4:]), want) {
		t.Errorf("the first hello was %v, and the second %v", c.hello, h)
	}
	if time.Since(said) < delay/2 { // the Go SDK's jitter can halve it
		t.Errorf("the client was back after %v", time.Since(said))
	}
	works(p, next)
	next.push(wire.KindGoodbye, int(wire.SessionReplaced), "", 0)
	next.leave()
	p.sees("state ", "reconnecting", "connected", "closed")
}

// lateHello has a node take the session with a hello that the client has given up on.
func lateHello(t *testing.T, d *driver) {
	m := newMock(t)
	p, c := m.connect(d, login{})
	c.Close()
	c, _ = m.nextHello()
	c.Close()
	for range 2 { // the second time, another client has the session
		c = m.accept()
		c.push(wire.KindGoodbye, int(wire.SessionReplaced), "", 0)
		c.leave()
	}
	p.sees("state closed", "")
}

// rejectedRetry has a hook reject the retry of a write whose first attempt may have been applied.
func rejectedRetry(t *testing.T, d *driver) {
	m := newMock(t)
	p, c := m.connect(d, login{})
	score := p.start("submit", "b", "1")
	c.expect(leaderboard.KindSubmit)
	c.Close()
	c = m.accept()
	c.refuse(c.expect(leaderboard.KindSubmit), int(fault.AlreadyExists), "once a day", 0, false, true)
	score.fails("ALREADY_EXISTS", true)
}

// mockRoom answers the requests about a room.
type mockRoom struct {
	sync.Mutex
	first    int
	change   int // the latest revision
	messages []list
}

var roomStream = list{2, "lobby"} // as in the golden vectors

func (r *mockRoom) add(content string, time int) list {
	r.Lock()
	defer r.Unlock()
	r.messages = append(r.messages, list{len(r.messages) + 1, time, 0, mockUser, mockSession, content})
	return r.messages[len(r.messages)-1]
}

// edit changes a message without telling the client.
func (r *mockRoom) edit(seq int, content string) list {
	r.Lock()
	defer r.Unlock()
	r.change++
	r.messages[seq-1] = list{seq, r.messages[seq-1][1], r.change, mockUser, mockSession, content}
	return r.messages[seq-1]
}

func (r *mockRoom) serve(c *mockConn) {
	for f := range c.frames {
		r.Lock()
		switch q, last := fields(f), len(r.messages); f.Kind {
		case session.KindTrack:
			c.reply(f, roomStream)
			c.push(presence.KindEntered, roomStream, 1, last)
		case presence.KindList:
			c.reply(f, 1, list{list{mockSession, mockUser, ""}}, nil)
		case chat.KindInfo:
			c.reply(f, r.first, last, r.change)
		case chat.KindHistory:
			from, limit, backward, page := int(q[1].(int64)), min(int(q[2].(int64)), 2), q[3].(bool), list{}
			if backward && (from == 0 || from > last) {
				from = last
			}
			for seq := max(r.first, 1); seq <= last; seq++ {
				if backward && seq <= from && seq > from-limit || !backward && seq >= from && len(page) < limit {
					page = append(page, r.messages[seq-1])
				}
			}
			c.reply(f, r.first, last, page, r.change)
		default:
			c.reply(f, 1, 0, true)
		}
		r.Unlock()
	}
}

func gapsInChat(t *testing.T, d *driver) {
	m, room := newMock(t), &mockRoom{first: 1}
	p, c := m.connect(d, login{})
	go room.serve(c)
	p.do("join", "room", "lobby", "")
	one, _, three, four := room.add("a", 10), room.add("b", 20), room.add("c", 30), room.add("d", 40)
	for _, message := range []list{four, one, one, three} { // reordered, duplicated and lost
		c.push(chat.KindMessage, roomStream, message)
	}
	want := []string{"1 a", "2 b", "3 c", "4 d"}
	p.sees("message ", want...)
	room.add("e", 50)
	c.push(wire.KindMissed)
	want = append(want, "5 e")
	p.sees("message ", want...)

	room.Lock()
	room.first = 8
	room.Unlock()
	_, _, _ = room.add("f", 60), room.add("g", 70), room.add("h", 80)
	c.push(chat.KindAt, roomStream, 8)
	want = append(want, "8 h")
	p.sees("message ", want...)
	p.sees("gone ", "2")

	room.Lock()
	room.first, room.messages = 1, room.messages[:3] // a restore from a backup
	room.Unlock()
	room.add("new", 100)
	c.Close()
	go room.serve(m.accept(roomStream))
	p.sees("reset ", "3")
	p.sees("message ", append(want, "4 new")...)
}

// lostEditsInChat checks that each edit since the join arrives once, however the client learns of the lost push.
func lostEditsInChat(t *testing.T, d *driver) {
	m, room := newMock(t), &mockRoom{first: 1}
	room.add("old", 1)
	room.edit(1, "edited before the join")
	p, c := m.connect(d, login{})
	go room.serve(c)
	p.do("join", "room", "lobby", "")
	for i, content := range []string{"a", "b", "c", "d", "e"} {
		c.push(chat.KindMessage, roomStream, room.add(content, 10+i))
	}
	p.sees("message ", "2 a", "3 b", "4 c", "5 d", "6 e")

	room.edit(2, "lost")
	c.push(chat.KindChanged, roomStream, room.edit(3, "pushed"))
	c.push(wire.KindMissed)
	want := []string{"3 pushed", "2 lost"}
	p.sees("change ", want...)

	room.edit(6, "announced")
	c.push(chat.KindAt, roomStream, 6, 4)
	want = append(want, "6 announced")
	p.sees("change ", want...)

	room.edit(4, "offline")
	c.Close()
	go room.serve(m.accept(roomStream))
	p.sees("change ", append(want, "4 offline")...)
}

// orderOfWrites checks that a retried write is not overtaken by a later one to the same board.
func orderOfWrites(t *testing.T, d *driver) {
	p, c := newMock(t).connect(d, login{})
	p.start("submit", "b", "1")
	p.start("submit", "b", "2")
	c.refuse(c.expect(leaderboard.KindSubmit), int(fault.Unavailable), "no leader", 50, false)
	for _, want := range []int64{1, 2} {
		f := c.expect(leaderboard.KindSubmit)
		if c.reply(f, 1, 0, true); fields(f)[4] != want {
			t.Errorf("got the score %v, want %d", fields(f)[4], want)
		}
	}
}

func boundedQueue(t *testing.T, d *driver) {
	m := newMock(t)
	p, c := m.connect(d, login{})
	c.Close()
	p.sees("state ", "reconnecting")
	var first []*call
	for range 16 << 20 / 60_000 {
		first = append(first, p.start("save", "slot", `{"a":"`+strings.Repeat("a", 60_000)+`"}`, ""))
	}
	p.start("save", "slot", `{"a":"`+strings.Repeat("a", 60_000)+`"}`, "").fails("RESOURCE_EXHAUSTED", false)
	for range 4096 - len(first) {
		p.start("submit", "b", "1")
	}
	p.start("submit", "b", "1").fails("RESOURCE_EXHAUSTED", false)
	c, _ = m.nextHello()
	c.push(wire.KindGoodbye, int(wire.Unauthenticated), "", 0)
	first[0].fails("UNAUTHENTICATED", false)
}

// sleep stops the driver for longer than a write may be retried. The server could have forgotten its request id.
func sleep(t *testing.T, d *driver) {
	m := newMock(t)
	const timeout = time.Second
	p, c := m.connect(d, login{timeout: timeout})
	score := p.start("submit", "b", "1")
	c.expect(leaderboard.KindSubmit)
	program.Must(t, d.process.Signal(syscall.SIGSTOP))
	c.Close()
	time.Sleep(timeout)
	program.Must(t, d.process.Signal(syscall.SIGCONT))
	c = m.accept()
	score.fails("DEADLINE_EXCEEDED", true)
	p.sees("state ", "reconnecting", "connected")
	p.start("close")
	c.expect(session.KindEnd)
}

// wallClock sets the clock back, as a user can, and then forward, which is how a program sees a device's sleep.
func wallClock(t *testing.T, d *driver) {
	m, hour := newMock(t), time.Hour.Milliseconds()
	p, c := m.connect(d, login{timeout: time.Second})
	score := p.start("submit", "b", "1")
	c.expect(leaderboard.KindSubmit)
	p.do("moveClock", fmt.Sprint(-hour))
	score.fails("DEADLINE_EXCEEDED", true)

	p, c = m.connect(d, login{})
	score = p.start("submit", "b", "1")
	c.expect(leaderboard.KindSubmit)
	p.do("moveClock", fmt.Sprint(hour))
	c.Close()
	c = m.accept()
	score.fails("DEADLINE_EXCEEDED", true)
	p.await(func() bool { return len(p.events("state connected")) > 0 }, func() string { return "still offline" })
	p.start("close")
	c.expect(session.KindEnd) // and not the write again
}

// wake needs a new driver, because a browser's events wake all clients.
func wake(t *testing.T, s sdk) {
	d, m, events := s.start(t), newMock(t), []string{""}
	if s.name == "typescript" {
		events = append(events, "online", "visibilitychange")
	}
	r := newRelay(t, m.addr)
	p, connecting := d.dial(t, login{patience: time.Hour}, r.addr)
	c := m.accept()
	connecting.value()
	for _, event := range events {
		c.push(wire.KindGoodbye, 1999, "come back in an hour", time.Hour.Milliseconds())
		c.leave()
		p.await(func() bool { return len(p.events("state "))%2 == 1 }, func() string { return "still connected" })
		p.do("wake", event)
		c = m.accept()
		works(p, c)

		r.mute() // the connection has died while the game was in the background
		p.do("wake", event)
		c = m.accept()
		works(p, c)
	}
}

// withoutTrailingFalse removes the fields at the end of a hello that an SDK may omit.
func withoutTrailingFalse(hello list) list {
	for len(hello) > 0 && hello[len(hello)-1] == false {
		hello = hello[:len(hello)-1]
	}
	return hello
}
