package netio

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/conns"
	"github.com/thronggrid/throng/netio/wire"
)

// detached returns how many sessions there are, and how many of them wait to be
// resumed.
func (s *fakeShards) detached() (all, detached int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for user := range s.users {
		r := session.ListRequest{User: user}
		reply, err := s.sessions.Query(session.KindList, r.Append(pack.AppendArray(nil, r.Fields())), nil)
		if err != nil {
			panic(err)
		}
		in := pack.NewCursor(reply)
		list, _ := session.DecodeListReply(&in)
		for _, x := range list.Sessions {
			if all++; !x.Attached {
				detached++
			}
		}
	}
	return all, detached
}

// sessionsAre waits until the given number of sessions exist, with the given number disconnected.
func (s *serving) sessionsAre(all, detached int) {
	s.t.Helper()
	s.until("sessions", func() bool {
		a, d := s.shards.detached()
		return a == all && d == detached && s.metric("throng_detaches_waiting") == 0
	})
}

// Requests sent right after hello, without waiting for its reply, are served once the handshake completes.
func TestFramesBehindHello(t *testing.T) {
	s := serve(t, nil)
	s.shards.freeze()
	p := s.dial()
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	first := p.send(wire.KindPing, 0, pack.AppendArray(nil, 0))
	s.until("the session is being opened", func() bool { return s.shards.waiting() == 1 })
	second := p.send(wire.KindPing, 0, pack.AppendArray(nil, 0))
	if v := s.Stats(); v.Hellos != 0 {
		t.Errorf("%d welcomes before the session was open", v.Hellos)
	}
	s.shards.release()
	p.welcomed()
	p.reply(first)
	p.reply(second)
}

func TestTooMuchBehindHello(t *testing.T) {
	s := serve(t, nil)
	s.shards.freeze()
	p := s.dial()
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	s.until("the session is being opened", func() bool { return s.shards.waiting() == 1 })
	p.write(make([]byte, 8*wire.HelloBytesMax))
	says(t, p.goodbye(wire.BadHello), "before the welcome")
	s.shards.release()
	s.sessionsAre(1, 1)
}

func TestResume(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	p.track(roomKey("lobby"))
	before := p.welcome
	p.Close()
	s.sessionsAre(1, 1)

	h := aHello()
	h.Resume = &before.Resume
	q := s.loginAs(&h)
	w := q.welcome
	if !w.Resumed || w.Session != before.Session || w.Resume.Session != w.Session ||
		w.Resume.Secret == before.Resume.Secret || len(w.Streams) != 1 || w.Streams[0] != roomKey("lobby") {
		t.Fatalf("welcome %+v after %+v", w, before)
	}
	s.sessionsAre(1, 0)
	if n := s.shards.commands(session.KindConfirm); n != 0 {
		t.Fatalf("%d confirmations before the client said anything", n)
	}
	q.done(q.say(roomKey("lobby"), "back"))
	q.hears(roomKey("lobby"), "back")
	s.until("it is confirmed", func() bool { return s.shards.commands(session.KindConfirm) == 1 })
	q.works()
	q.Close()
	s.sessionsAre(1, 1)

	// The previous resume token is now invalid.
	r := s.loginAs(&h)
	if r.welcome.Resumed || r.welcome.Session == before.Session || len(r.welcome.Streams) != 0 {
		t.Errorf("welcome %+v to a token that is void", r.welcome)
	}
	if n := s.shards.commands(session.KindConfirm); n != 1 {
		t.Errorf("%d confirmations", n)
	}
	if v := s.Stats(); v.Resumed != 1 || v.Hellos != 3 {
		t.Errorf("%+v", v)
	}
}

// A client's next frame normally confirms that it received its new resume token. Frames sent before the handshake reply
// must not count as confirmation.
func TestFramesBehindHelloConfirmNothing(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	p.Close()
	s.sessionsAre(1, 1)
	for range 2 {
		s.shards.freeze()
		q := s.dial()
		q.send(wire.KindHello, 0, h.Append(nil))
		ping := q.send(wire.KindPing, 0, pack.AppendArray(nil, 0))
		s.until("the session is being resumed", func() bool { return s.shards.waiting() == 1 })
		s.shards.release()
		q.welcomed()
		q.reply(ping)
		if !q.welcome.Resumed {
			t.Fatalf("welcome %+v", q.welcome)
		}
		q.Close()
		s.sessionsAre(1, 1)
	}
	if n := s.shards.commands(session.KindConfirm); n != 0 {
		t.Errorf("%d confirmations", n)
	}
}

// The previous resume token stays valid until the client acknowledges the new one.
func TestResumeAfterLostWelcome(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	p.Close()
	s.sessionsAre(1, 1)
	for range 3 {
		q := s.loginAs(&h)
		if !q.welcome.Resumed {
			t.Fatalf("welcome %+v", q.welcome)
		}
		q.Close()
		s.sessionsAre(1, 1)
	}
}

// Resuming a session needs both the user's credential and the resume secret. If either is wrong, a new session is
// opened.
func TestResumeOfOthers(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	thief := playerHello(2)
	thief.Resume = &p.welcome.Resume
	if q := s.loginAs(thief); q.welcome.Resumed {
		t.Errorf("another user resumed: %+v", q.welcome)
	}
	h := aHello()
	wrong := p.welcome.Resume
	wrong.Secret[0]++
	h.Resume = &wrong
	if q := s.loginAs(&h); q.welcome.Resumed {
		t.Errorf("resumed with a wrong secret: %+v", q.welcome)
	}
	h.Resume = &wire.ResumeToken{}
	if q := s.loginAs(&h); q.welcome.Resumed {
		t.Errorf("resumed with zeros: %+v", q.welcome)
	}
	p.works()
	s.sessionsAre(4, 0)
}

// Resuming takes the session over from its current connection.
func TestReplaced(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	q := s.loginAs(&h)
	p.goodbye(wire.SessionReplaced)
	q.works()
	s.until("the first is gone", func() bool { return s.Stats().Connections == 1 })
	if n := s.shards.commands(session.KindDetach); n != 0 {
		t.Errorf("%d detaches", n)
	}
	s.sessionsAre(1, 0)
}

func TestSessionEnd(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	p.done(p.send(session.KindEnd, 0, unnumbered(&session.EndRequest{})))
	p.goodbye(wire.SessionEnded)
	s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	s.sessionsAre(0, 0)
	if n := s.shards.commands(session.KindDetach); n != 0 {
		t.Errorf("%d detaches", n)
	}
}

// The gateway retries the detach command, which reports a closed connection, until the user's slot acknowledges it.
func TestDetachIsRepeated(t *testing.T) {
	s := servePaused(t, nil)
	p := s.login()
	pause := s.runClock()
	s.shards.fail(fault.New(fault.Unavailable, "no leader"))
	p.Close()
	s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	s.until("detaches have failed", func() bool { return s.shards.received(session.KindDetach) >= 3 })
	if n := s.metric("throng_detaches_waiting"); n != 1 {
		t.Errorf("%d ends not stored", n)
	}
	s.shards.fail(nil)
	s.sessionsAre(1, 1)

	pause()
	q := s.login()
	s.runClock()
	s.shards.refuseWith(fault.New(fault.Unavailable, "no leader"))
	q.Close()
	s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	s.shards.refuseWith(nil)
	s.sessionsAre(2, 2)
}

// If a connection closes while its session is being opened or resumed, the session is still detached.
func TestEndWhileGreeting(t *testing.T) {
	s := serve(t, nil)
	for i := range 2 {
		s.shards.freeze()
		p := s.dial()
		h := aHello()
		p.send(wire.KindHello, 0, h.Append(nil))
		s.until("the session is being opened", func() bool { return s.shards.waiting() == 1 })
		p.Close()
		s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
		s.shards.release()
		s.sessionsAre(i+1, i+1)
	}
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	p.Close()
	s.sessionsAre(3, 3)
	s.shards.freeze()
	q := s.dial()
	q.send(wire.KindHello, 0, h.Append(nil))
	s.until("the session is being resumed", func() bool { return s.shards.waiting() == 1 })
	q.Close()
	s.until("it is gone", func() bool { return s.Stats().Connections == 0 })
	s.shards.release()
	s.sessionsAre(3, 3)
}

// A hello fails with a retryable error while the shards are unavailable.
func TestHelloInVain(t *testing.T) {
	s := serve(t, nil)
	hello := func(want fault.Code, reason wire.Reason) {
		t.Helper()
		p := s.dial()
		h := aHello()
		id := p.send(wire.KindHello, 0, h.Append(nil))
		f := p.frame()
		in := pack.NewCursor(f.Body)
		if e, err := fault.Decode(&in); err != nil || f.ID != id || e.Code != want || e.Retry <= 0 {
			t.Fatalf("answered with %+v: %v, %v", f, e, err)
		}
		p.goodbye(reason)
	}
	s.shards.refuseWith(fault.New(fault.ResourceExhausted, "full"))
	hello(fault.ResourceExhausted, wire.Overloaded)
	s.shards.refuseWith(nil)
	s.shards.fail(&fault.Error{Code: fault.Unavailable, Message: "lost", Unknown: true})
	hello(fault.Unavailable, wire.Overloaded)
	s.shards.fail(fault.New(fault.Aborted, "given up"))
	hello(fault.Aborted, wire.Shutdown)
	s.shards.fail(nil)
	// Of the failed handshakes above, only the one with an unknown outcome may have opened a session. Expect one detach
	// command.
	s.until("it is detached", func() bool { return s.shards.commands(session.KindDetach) == 1 })
	s.login().works()
}

// A hello times out if the shards never answer.
func TestOpeningDeadline(t *testing.T) {
	s := servePaused(t, nil)
	s.shards.freeze()
	p := s.dial()
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	s.until("the session is being opened", func() bool { return s.shards.waiting() == 1 })
	s.runClock()
	says(t, p.goodbye(wire.Overloaded), "hello_timeout")
	s.shards.release()
	s.sessionsAre(1, 1)
}

// Unauthenticated connections are evicted after their grace period when either connection limit is reached.
func TestUnauthenticatedMax(t *testing.T) {
	const moment = 20 // the grace period, in ticks
	s := serveLaps(t, func(o *Options) { o.UnauthenticatedMax = 4 })
	first := s.login()
	var idle []*peer
	for range 6 {
		idle = append(idle, s.dial())
	}
	s.until("all have come", func() bool { return s.Stats().Connections == 7 })
	s.laps(moment - 1)
	if v := s.Stats(); v.Displaced != 0 {
		t.Errorf("%d were displaced too early", v.Displaced)
	}
	s.laps(1)
	says(t, idle[0].goodbye(wire.Overloaded), "unauthenticated_max")
	idle[1].goodbye(wire.Overloaded)
	first.works()
	s.login().works() // this connection evicts a third idle one before it authenticates
	idle[2].goodbye(wire.Overloaded)
	if v := s.Stats(); v.Displaced != 3 {
		t.Errorf("%d were displaced", v.Displaced)
	}

	s = serveLaps(t, func(o *Options) { o.ConnectionsMax = 2 })
	silent := s.dial()
	first = s.login()
	early, h := s.dial(), aHello()
	early.send(wire.KindHello, 0, h.Append(nil))
	early.goodbye(wire.Overloaded) // the silent connection is still in its grace period
	s.laps(moment)
	s.login().works()
	silent.goodbye(wire.Overloaded)
	first.works()
}

// Shutdown allows a fixed time for reporting closed connections to their slots, however busy the event loops are.
func TestShutdownDetachesThoughBusy(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops, o.HelloTimeout = 1, time.Minute })
	p := s.login()
	s.shards.freeze()
	ended := make(chan error, 1)
	go func() { ended <- s.Shutdown(context.Background()) }()
	p.goodbye(wire.Shutdown)
	p.Close()
	s.until("the detach is sent", func() bool { return s.shards.waiting() == 1 })
	for range 3 * conns.LingerTicks {
		s.turn()
	}
	s.shards.release()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if all, detached := s.shards.detached(); all != 1 || detached != 1 {
		t.Errorf("%d of %d sessions are detached", detached, all)
	}
}

// Shutdown waits a limited time for the slots to record that the connections have closed.
func TestShutdownDetaches(t *testing.T) {
	s := serve(t, nil)
	s.login()
	s.login()
	if err := s.Shutdown(context.Background()); err != nil {
		t.Error(err)
	}
	if all, detached := s.shards.detached(); all != 2 || detached != 2 {
		t.Errorf("%d of %d sessions are detached", detached, all)
	}

	s = servePaused(t, nil)
	s.login()
	s.runClock()
	s.shards.freeze()
	if err := s.Shutdown(context.Background()); err != nil {
		t.Error(err)
	}
	s.shards.release()
}

// After a resume, the gateway confirms the new resume token to the slot. If that fails with a permanent error, it is
// not retried.
func TestConfirmIsGivenUp(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	p.Close()
	s.sessionsAre(1, 1)
	q := s.loginAs(&h)
	s.shards.fail(fault.New(fault.FailedPrecondition, "not yours"))
	for range 3 {
		q.reply(q.send(wire.KindPing, 0, pack.AppendArray(nil, 0)))
		s.shards.wait()
		// This write is queued behind the resume confirmation, so its reply shows that the confirmation has finished.
		q.failure(q.send(kindPut, 0, put(1, 1, "a", 1)), fault.FailedPrecondition)
	}
	if n := s.shards.received(session.KindConfirm); n != 1 {
		t.Errorf("confirmed %d times", n)
	}
}

// A resume confirmation that could not be stored is retried when the client's next frame arrives.
func TestConfirmIsRepeated(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	h := aHello()
	h.Resume = &p.welcome.Resume
	p.Close()
	s.sessionsAre(1, 1)
	q := s.loginAs(&h)
	ping := func() { q.reply(q.send(wire.KindPing, 0, pack.AppendArray(nil, 0))) }
	later := &fault.Error{Code: fault.Unavailable, Message: "no leader", Retry: time.Millisecond}
	s.shards.fail(later)
	ping()
	s.until("the confirmation has failed", func() bool { return s.shards.received(session.KindConfirm) == 1 })
	s.shards.wait()
	s.shards.fail(nil)
	s.shards.refuseWith(later)
	ping()
	s.shards.refuseWith(nil)
	s.until("it is confirmed", func() bool {
		ping()
		return s.shards.commands(session.KindConfirm) == 1
	})
	ping()
	if n := s.shards.received(session.KindConfirm); n != 2 {
		t.Errorf("confirmed %d times", n)
	}
}

// TestCrowdWaitsForSlowShards checks that connecting players wait while the shards are frozen. Once the shards recover,
// each player who is still connected gets a session.
func TestCrowdWaitsForSlowShards(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops, o.HelloTimeout = 1, time.Hour })
	s.shards.freeze()
	crowd := s.sendHellos(100)
	crowd[99].Close()
	s.until("the player has left", func() bool { return s.Stats().Connections == 99 })
	s.shards.release()
	for _, p := range crowd[:99] {
		p.welcomed()
	}
	s.sessionsAre(99, 0)
}

// Players who cannot be admitted in time are told to reconnect, and get no session.
func TestCrowdIsRefusedBeforeSessionsOpen(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops, o.HelloTimeout = 1, 8*time.Second })
	s.shards.freeze()
	last := s.sendHellos(50)[49]
	last.failure(1, fault.ResourceExhausted)
	last.goodbye(wire.Overloaded)
	s.until("all have left", func() bool { return s.Stats().Refused+s.Stats().HelloLate == 50 })
	s.shards.release()
	s.shards.wait()
	if all, _ := s.shards.detached(); all > 16+4*6 { // the first window, and four a second for six seconds
		t.Errorf("%d sessions were opened", all)
	}
}

// sendHellos connects n different players, in order, without waiting for their sessions.
func (s *serving) sendHellos(n int) (crowd []*peer) {
	for i := range n {
		p, h := s.dial(), aHello()
		h.Credential = fmt.Sprint(h.Credential, i)
		p.send(wire.KindHello, 0, h.Append(nil))
		s.until("the hello has arrived", func() bool { return s.metric("throng_frames_received_total") > uint64(i) })
		crowd = append(crowd, p)
	}
	return crowd
}
