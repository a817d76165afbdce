package netio

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/wire"
)

// pushesTurn is how many pushes package broadcast handles per event loop iteration.
const pushesTurn = 1024

// queuePush sends a session one push for each number in [from, end).
func (s *fakeShards) queuePush(to grid.Address, from, end int) {
	s.queue <- func() {
		for n := from; n < end; n++ {
			s.pushTo(to, fmt.Sprint(n))
		}
	}
}

// pushTo pushes a text to the connection of a session.
func (s *fakeShards) pushTo(to grid.Address, text string) {
	s.effects.Reset()
	s.effects.Push(to, kindSaid, append(s.effects.Begin(), said(roomKey("x"), text)...))
	s.pushes(&s.effects)
}

// An event loop handles pushes and command results in order, even across iterations. Otherwise the push that rejects a
// join could undo a later, successful join.
func TestTrackedAgainAfterRefusal(t *testing.T) {
	for _, many := range []int{0, pushesTurn / 2, 2*pushesTurn + 1} {
		s := serve(t, func(o *Options) { o.Loops = 1 })
		p, blocker := s.login(), s.login()
		lobby := roomKey("lobby")
		p.track(lobby)
		to := grid.Address{Session: p.welcome.Session, Origin: s.shards.Origin(),
			Conn: firstConn} // p is the server's first connection
		s.shards.hold()
		id := p.send(session.KindTrack, 0, unnumbered(&session.TrackRequest{Key: lobby}))
		s.until("it is under way", func() bool { return s.shards.waiting() == 1 })
		blocked := blocker.send(kindBlock, 0, get("x"))
		<-s.shards.blocked
		r := presence.DroppedRequest{
			User: p.welcome.User, Session: p.welcome.Session, Key: []byte(lobby),
			Code: fault.ResourceExhausted, Message: "full",
		}
		s.shards.queuePush(to, 0, many)
		s.shards.message(presence.KindDropped, r.Append(pack.AppendArray(nil, r.Fields())))
		s.shards.release()
		s.shards.queuePush(to, many, 2*many)
		s.shards.wait()
		s.shards.unblock <- struct{}{}
		for n := range many {
			p.hears(roomKey("x"), fmt.Sprint(n))
		}
		in := pack.NewCursor(p.push(session.KindRefused))
		if e, err := session.DecodeRefused(&in); err != nil || e.Key != lobby {
			t.Fatalf("refused %+v, %v", e, err)
		}
		p.done(id)
		for n := many; n < 2*many; n++ {
			p.hears(roomKey("x"), fmt.Sprint(n))
		}
		p.done(p.say(lobby, "back"))
		p.hears(lobby, "back")
		blocker.number(blocked)
	}
}

// A session-ended push is never dropped from a full queue, because nothing else would close the connection.
func TestAnEndIsNotLost(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p, blocker := s.login(), s.login()
	to := grid.Address{Session: p.welcome.Session, Origin: s.shards.Origin(),
		Conn: firstConn} // p is the server's first connection
	blocked := blocker.send(kindBlock, 0, get("x"))
	<-s.shards.blocked
	s.shards.queuePush(to, 0, broadcast.QueuedPushesMax+1)
	b := pack.AppendBytes(pack.AppendArray(nil, 5), p.welcome.User[:])
	b = pack.AppendNil(grid.AppendSession(b, p.welcome.Session))
	s.shards.message(session.KindEnd, pack.AppendUint(pack.AppendUint(b, 0), 0))
	s.shards.wait()
	s.shards.unblock <- struct{}{}
	for {
		if f := p.frame(); f.Kind == wire.KindGoodbye {
			break
		}
	}
	blocker.number(blocked)
}

// The push that rejects a stream join is delivered even if the loop's push queue is full.
func TestARefusalIsNotLost(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p, blocker := s.login(), s.login()
	lobby := roomKey("lobby")
	p.track(lobby)
	to := grid.Address{Session: p.welcome.Session, Origin: s.shards.Origin(),
		Conn: firstConn} // p is the server's first connection
	blocked := blocker.send(kindBlock, 0, get("x"))
	<-s.shards.blocked
	s.shards.queuePush(to, 0, broadcast.QueuedPushesMax+1)
	r := presence.DroppedRequest{
		User: p.welcome.User, Session: p.welcome.Session, Key: []byte(lobby),
		Code: fault.ResourceExhausted, Message: "full",
	}
	s.shards.message(presence.KindDropped, r.Append(pack.AppendArray(nil, r.Fields())))
	s.shards.wait()
	s.shards.unblock <- struct{}{}
	blocker.number(blocked)
	s.until("it is not on the stream", func() bool {
		return p.reply(p.say(lobby, "hello?")).Flags&wire.Error != 0
	})
}

// Only its recipients get KindMissed when a direct or stream push is dropped for lack of space.
func TestMissedForWantOfRoom(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p, blocker := s.login(), s.login()
	lobby := roomKey("lobby")
	p.track(lobby)
	blocker.track(roomKey("elsewhere"))
	to := grid.Address{Origin: s.shards.Origin(), Conn: firstConn}
	large := string(make([]byte, 1<<20))
	for _, fill := range []func(){
		func() { s.shards.queuePush(to, 0, broadcast.QueuedPushesMax+1) },
		func() {
			s.shards.queue <- func() {
				for range broadcast.PendingBytesMax/len(large) + 1 {
					s.shards.pushTo(to, large)
				}
			}
		},
	} {
		blocked := blocker.send(kindBlock, 0, get("x"))
		<-s.shards.blocked
		fill()
		s.shards.wait()
		s.shards.unblock <- struct{}{}
		blocker.number(blocked)
		p.push(wire.KindMissed)
		for range 3 {
			p.hearsNothing()
			blocker.works()
		}
		for _, f := range append(p.pushed, blocker.pushed...) {
			if f.Kind == wire.KindMissed {
				t.Error("KindMissed came twice, or reached a client that had missed nothing")
			}
		}
	}

	change := func(status string) []byte {
		// Encode a presence change. Its first field is the kind of change (2 is a status update), and its second is the
		// number of presences on the stream.
		b := pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, 5), 2), 1)
		b = pack.AppendBytes(grid.AppendSession(b, p.welcome.Session), p.welcome.User[:])
		return pack.AppendString(b, status)
	}
	long := change(string(make([]byte, presence.StatusBytesMax)))
	many := make([][]byte, broadcast.PendingBytesMax/len(long))
	for i := range many {
		many[i] = long
	}
	s.shards.publish(lobby, presence.KindChange, many...)
	p.push(wire.KindMissed)
	s.until("there is room again", func() bool {
		s.shards.publish(lobby, presence.KindChange, change("there is room again"))
		p.hearsNothing()
		return slices.ContainsFunc(p.pushed, func(f wire.Frame) bool {
			return bytes.Contains(f.Body, []byte("there is room again"))
		})
	})
}

// A push that arrives during the handshake is dropped. The client gets KindMissed after the handshake instead.
func TestMissedBeforeTheWelcome(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 1 })
	s.shards.freeze()
	p := s.dial()
	h := aHello()
	p.send(wire.KindHello, 0, h.Append(nil))
	s.until("the session is being opened", func() bool { return s.shards.waiting() == 1 })
	s.shards.queuePush(grid.Address{Origin: s.shards.Origin(), Conn: firstConn}, 0, 1)
	s.shards.wait()
	s.turn() // let the loop handle the push
	s.shards.release()
	p.welcomed()
	p.push(wire.KindMissed)
}
