package sdk_test

import (
	"fmt"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	// awayFromMatch is how many players of a talk start on another node than their match.
	awayFromMatch = 2
	// offerWithin is a few times as long as a node takes to offer a move.
	offerWithin = 1500 * time.Millisecond
)

var matchKinds = map[string]bool{"relayed": false, "authoritative": true}

func haveMoved(k *talk) bool { return k.moves() >= awayFromMatch }

func delay(d time.Duration) func() bool {
	return func() bool {
		time.Sleep(d)
		return true
	}
}

var (
	// late lets several messages of each player pile up.
	late = delay(10 * sayEvery)

	slowMoves = map[string]movePlan{
		"late welcome": {atWelcome: late},
		// The last pushes come with the goodbye. An ordinary goodbye's close frame would catch up with them, and Godot
		// would discard them.
		"late goodbye": {afterOffer: delay(4 * sayEvery), atGoodbye: delay(2 * time.Second)},
	}
)

// TestMoves has the players of all SDKs follow their match. The scenarios share a cluster, and the last one breaks it.
func TestMoves(t *testing.T) { testMoves(t, sdks) }

func testMoves(t *testing.T, with []sdk) {
	t.Parallel()
	c := startDirect(t)
	drivers := c.startDrivers(t, with)
	for kind, authoritative := range matchKinds {
		for name, plan := range slowMoves {
			t.Run(fmt.Sprintf("%s with a %s", kind, name), func(t *testing.T) {
				talkUntil(t, c, drivers, talkOptions{authoritative: authoritative}, plan, haveMoved)
			})
		}
	}
	for _, step := range []moveStep{atDial, atHello} {
		t.Run(fmt.Sprint("unreachable at ", step), func(t *testing.T) { testUnreachable(t, c, drivers, step) })
	}
	t.Run("no way out of TLS", func(t *testing.T) {
		plan := movePlan{atDial: func() bool {
			t.Error("a client that uses TLS has dialled a ws:// URL")
			return false
		}}
		wereAsked := func(k *talk) bool { return k.offers() >= awayFromMatch }
		talkUntil(t, c, drivers, talkOptions{secure: true}, plan, wereAsked)
	})
	t.Run("two matches", func(t *testing.T) {
		wait := sync.OnceFunc(func() { time.Sleep(offerWithin) })
		hasWaited := func(*talk) bool {
			wait()
			return true
		}
		for i, k := range talkUntil(t, c, drivers, talkOptions{secondMatch: true}, nil, hasWaited) {
			if k.offers() > 0 || k.moves() > 0 {
				t.Errorf("%s: %d offers and %d moves", drivers[i].name, k.offers(), k.moves())
			}
		}
	})
	for _, victim := range []string{"old", "new"} {
		t.Run("kill the "+victim+" node", func(t *testing.T) { killDuringMoves(t, c, drivers, victim) })
	}
}

func TestMovesBehindNginx(t *testing.T) {
	t.Parallel()
	c := startBehindNginx(t)
	drivers := c.startDrivers(t, sdks)
	for kind, authoritative := range matchKinds {
		t.Run(kind, func(t *testing.T) {
			talkUntil(t, c, drivers, talkOptions{authoritative: authoritative, secure: true}, nil, haveMoved)
		})
	}
}

// testUnreachable breaks each new connection at a step. The players must stay, and send what they have queued.
func testUnreachable(t *testing.T, c *moveCluster, drivers []*driver, step moveStep) {
	var broken atomic.Int64
	plan := movePlan{step: func() bool {
		late()
		broken.Add(1)
		return false
	}}
	haveTried := func(*talk) bool { return int(broken.Load()) >= awayFromMatch*len(drivers) }
	for i, k := range talkUntil(t, c, drivers, talkOptions{authoritative: true}, plan, haveTried) {
		if k.moves() > 0 {
			t.Errorf("%s: %d players have left their node", drivers[i].name, k.moves())
		}
	}
}

// caller is a moving player who calls a durable match of its own without a pause.
type caller struct {
	*mover
	step     moveStep
	session  string
	answered atomic.Int64
}

// run checks that each call adds exactly one to the counter.
func (p *caller) run(stop signal) {
	for n := 1; stop.Err() == nil; n++ {
		if a := p.start("ask", "add", "null").wait(); a.Value != counted(n) {
			p.t.Errorf("%s at %s: call %d got %q and %+v", p.d.name, p.step, n, a.Value, a.Error)
			return
		}
		p.answered.Add(1)
	}
}

// killDuringMoves holds a player of each SDK at each step of a move, and then kills the old or the new node.
func killDuringMoves(t *testing.T, c *moveCluster, drivers []*driver, victim string) {
	old, target := c.oldAndNew(t)
	killed, stop := newSignal(t), newSignal(t)
	var calling sync.WaitGroup
	defer calling.Wait()
	defer stop.raise()
	defer killed.raise()
	// A dead node's bytes are lost. The others arrive late, even a hello that the client has given up.
	lostAt := map[string]moveStep{"old": atGoodbye, "new": atWelcome}[victim]
	var callers []*caller
	for _, step := range []moveStep{atGoodbye, atWelcome, atHello, atDial} {
		var held atomic.Int64
		c.plan.Store(&movePlan{step: func() bool {
			held.Add(1)
			<-killed.Done()
			return step != lostAt
		}})
		for _, d := range drivers {
			p := &caller{mover: c.connect(t, d, old, false), step: step}
			p.session = p.do("session")
			p.do("join", "play", "durable", unique())
			calling.Go(func() { p.run(stop) })
			callers = append(callers, p)
		}
		program.Eventually(t, "all are held at "+string(step), func() bool { return int(held.Load()) >= len(drivers) })
	}
	c.plan.Store(new(movePlan))
	dead := map[string]*process.Node{"old": old, "new": target}[victim]
	dead.Kill()
	killed.raise()

	for _, p := range callers {
		want := p.answered.Load() + 3
		p.await(func() bool { return t.Failed() || p.answered.Load() >= want },
			func() string { return fmt.Sprintf("%s at %s gets no answers", p.d.name, p.step) })
		p.gets(p.session, "session")
		p.hasMembers("match", p.player)
		p.sees("sessionLost")
		p.sees("match close")
		// The others still have a connection to the live node that holds their session.
		hasMovedAway := p.step == atWelcome || p.step == atGoodbye
		mustReconnect := map[string]bool{"old": p.step != atWelcome, "new": hasMovedAway}[victim]
		if mustReconnect {
			p.await(func() bool { return slices.Contains(p.events("state "), "connected") },
				func() string { return fmt.Sprintf("%s at %s has not reported a reconnect", p.d.name, p.step) })
		}
	}
	if victim == "old" { // the other scenario follows
		stop.raise()
		program.Must(t, dead.Start(t.Context()), c.AwaitBalanced(t.Context(), 1))
		program.Eventually(t, "the node has caught up", func() bool { return c.Replicated(t.Context()) == nil })
	}
}

// oldAndNew returns a node that runs no match, and the node that runs all.
func (c *moveCluster) oldAndNew(t *testing.T) (old, target *process.Node) {
	leaders, err := c.Leaders(t.Context())
	program.Must(t, err)
	for _, n := range leaders {
		target = n
	}
	return c.Nodes[target.Number()%len(c.Nodes)], target
}

// TestMoveOffers covers the answers to a move that a real node gives only rarely.
func TestMoveOffers(t *testing.T) {
	each(t, sdks, func(t *testing.T, d *driver) {
		// offer returns a player's old and new connection, and the hello on the new one.
		offer := func() (m *mock, p *player, old, next *mockConn, hello wire.Frame) {
			m = newMock(t)
			p, old = m.connect(d, login{})
			target := newMock(t)
			old.push(wire.KindMove, "ws://"+target.addr+"/node-2")
			old.push(wire.KindMove, "ws://"+m.addr) // ignored, because a move is under way
			next, _ = receive(t, target.conns)
			return m, p, old, next, next.expect(wire.KindHello)
		}
		replace := func(old *mockConn) {
			old.push(wire.KindGoodbye, int(wire.SessionReplaced), "replaced", 0)
			old.leave()
		}
		awaitClose := func(c *mockConn) {
			if f, open := receive(t, c.frames); open {
				t.Fatalf("got a frame of kind %#x on a refused connection", f.Kind)
			}
		}

		// After a refusal, the session can only have been taken by another client.
		_, p, old, next, hello := offer()
		got := fields(hello)
		want := list{"", "", old.hello[4], old.hello[5], mockResume, true, got[8], "1.5", true, true}
		if !reflect.DeepEqual(withoutTrailingFalse(got[2:]), want) {
			t.Errorf("the hello has %q, want %q", got[2:], want)
		}
		next.refuse(hello, int(fault.Aborted), "stay", 0, false)
		awaitClose(next)
		replace(old)
		p.sees("state ", "closed")

		// After an unknown outcome, the client's own hello may have taken it.
		m, p, old, next, hello := offer()
		next.refuse(hello, int(fault.Unavailable), "no leader", 0, true)
		awaitClose(next)
		replace(old)
		replace(m.accept())
		p.await(func() bool { return slices.Contains(p.events("state "), "closed") },
			func() string { return "the client has taken its session back twice" })
	})
}
