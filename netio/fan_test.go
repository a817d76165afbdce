package netio

import (
	"bytes"
	"fmt"
	"sync"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/presence"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/internal/broadcast"
	"github.com/thronggrid/throng/netio/wire"
)

// A relayed message reaches the stream's members on every event loop, and no other clients.
func TestRelay(t *testing.T) {
	s := serve(t, func(o *Options) { o.Loops = 3 })
	lobby, other := roomKey("lobby"), roomKey("other")
	peers := make([]*peer, 7)
	for i := range peers {
		peers[i] = s.loginAs(playerHello(i))
		peers[i].track(lobby)
	}
	outside := s.loginAs(playerHello(99))
	outside.track(other)
	outside.failure(outside.say(lobby, "let me in"), fault.FailedPrecondition)
	for i, p := range peers {
		text := fmt.Sprintf("from %d", i)
		id := p.say(lobby, text)
		for _, q := range peers {
			q.hears(lobby, text)
		}
		p.done(id)
	}
	server := s.loginServer()
	server.done(server.say(other, "to others"))
	outside.hears(other, "to others")
	server.done(server.say(roomKey("empty"), "to nobody"))

	peers[0].untrack(lobby)
	peers[1].done(peers[1].say(lobby, "one less"))
	peers[2].hears(lobby, "one less")
	peers[0].hearsNothing()
	outside.hearsNothing()
	if v := s.Stats(); v.Relays != 11 || v.PushesLost != 0 {
		t.Errorf("%+v", v)
	}
}

// Each member receives all messages in the order the shards pushed them, regardless of how they are batched.
func TestOrder(t *testing.T) {
	const members, messages = 40, 3000
	s := serve(t, nil)
	lobby := roomKey("lobby")
	var wg sync.WaitGroup
	for i := range members {
		p := s.loginAs(playerHello(i))
		p.track(lobby)
		wg.Go(func() {
			for n := range messages {
				p.hears(lobby, fmt.Sprint(n))
			}
		})
	}
	for n := 0; n < messages; {
		var some [][]byte
		for range 1 + n%50 {
			if n < messages {
				some = append(some, said(lobby, fmt.Sprint(n)))
				n++
			}
		}
		s.shards.publish(lobby, kindSaid, some...)
	}
	wg.Wait()
	if v := s.Stats(); v.PushesLost != 0 {
		t.Errorf("%+v", v)
	}
}

// A connection on several streams receives each stream's messages.
func TestSeveralStreams(t *testing.T) {
	const streams, messages = 5, 300
	s := serve(t, nil)
	var wg sync.WaitGroup
	for i := range 6 {
		p := s.loginAs(playerHello(i))
		for n := range streams {
			if n != i {
				p.track(roomKey(fmt.Sprint(n)))
			}
		}
		wg.Go(func() {
			var heard [streams]int
			for range messages * (streams - 1 + i/streams) {
				in := pack.NewCursor(p.push(kindSaid))
				in.Array()
				key, _ := grid.ReadStream(&in, nil)
				n := int(key[1] - '0')
				if text := string(in.String()); n == i || text != fmt.Sprint(heard[n]) {
					t.Errorf("heard %q on stream %d, %d there before", text, n, heard[n])
				}
				heard[n]++
			}
		})
	}
	for n := range messages {
		for i := range streams {
			key := roomKey(fmt.Sprint(i))
			s.shards.publish(key, kindSaid, said(key, fmt.Sprint(n)))
		}
	}
	wg.Wait()
}

// A connection receives every push sent after it joined a stream, even if its event loop is busy and handles the join's
// result several iterations later.
func TestNothingIsMissedAfterTrack(t *testing.T) {
	for _, pushes := range []int{0, 2 * pushesTurn} {
		s := serve(t, func(o *Options) { o.Loops = 1 })
		p, blocker := s.login(), s.login()
		lobby := roomKey("lobby")
		s.shards.hold()
		id := p.send(session.KindTrack, 0, unnumbered(&session.TrackRequest{Key: lobby}))
		s.until("it is under way", func() bool { return s.shards.waiting() == 1 })
		blocked := blocker.send(kindBlock, 0, get("x"))
		<-s.shards.blocked
		s.shards.queuePush(grid.Address{Origin: s.shards.Origin(), Conn: firstConn}, 0, pushes)
		s.shards.release()
		s.shards.publish(lobby, kindSaid, said(lobby, "first"))
		s.shards.wait()
		s.shards.unblock <- struct{}{}
		p.done(id)
		p.hears(lobby, "first")
		blocker.number(blocked)
	}
}

// Many joins in quick succession are combined into fewer presence events.
func TestPresenceEvents(t *testing.T) {
	const joins = 300
	s := serve(t, nil)
	lobby := roomKey("lobby")
	p := s.loginAs(playerHello(0))
	p.track(lobby)
	for i := range joins {
		q := s.loginAs(playerHello(i + 1))
		q.done(q.send(session.KindTrack, 0, unnumbered(&session.TrackRequest{Key: lobby})))
	}
	events, joined := 0, 0
	for joined < joins+1 {
		in := pack.NewCursor(p.push(presence.KindChanged))
		e, err := presence.DecodeChangedEvent(&in)
		if err != nil {
			t.Fatal(err)
		}
		joined += e.Joins - e.Leaves
		if events++; e.Count != joined {
			t.Fatalf("%+v after %d joins", e, joined)
		}
	}
	if events == joins+1 {
		t.Errorf("%d events for %d joins", events, joins+1)
	}
}

// A session whose join was rejected receives no pushes from the stream.
func TestRefusedStream(t *testing.T) {
	s := serve(t, nil)
	p := s.login()
	lobby := roomKey("lobby")
	p.track(lobby)
	r := presence.DroppedRequest{
		User: p.welcome.User, Session: p.welcome.Session, Key: []byte(lobby),
		Code: fault.ResourceExhausted, Message: "full",
	}
	s.shards.message(presence.KindDropped, r.Append(pack.AppendArray(nil, r.Fields())))
	in := pack.NewCursor(p.push(session.KindRefused))
	if e, err := session.DecodeRefused(&in); err != nil || e.Key != lobby {
		t.Fatalf("refused %+v, %v", e, err)
	}
	p.failure(p.say(lobby, "hello?"), fault.FailedPrecondition)
}

// Clients never receive pushes that are meant for another gateway's sessions or for the gateway itself.
func TestPushesForOthers(t *testing.T) {
	const inner = kindSaid&^0xff | 0xf0
	s := serve(t, func(o *Options) { o.Loops = 1 })
	p := s.login()
	lobby := roomKey("lobby")
	p.track(lobby)
	for _, origin := range []grid.Origin{grid.OriginOf(2, 7), grid.OriginOf(1, 8)} {
		s.shards.queuePush(grid.Address{Session: p.welcome.Session, Origin: origin, Conn: firstConn}, 0, 1)
	}
	s.shards.publish(lobby, inner, said(lobby, "a push to all"))
	s.shards.queue <- func() {
		to := grid.Address{Session: p.welcome.Session, Origin: s.shards.Origin(), Conn: firstConn}
		s.shards.effects.Reset()
		s.shards.effects.Push(to, inner, append(s.shards.effects.Begin(), said(lobby, "a push to one")...))
		s.shards.pushes(&s.shards.effects)
	}
	s.shards.publish(lobby, kindSaid, said(lobby, "a message"))
	for {
		f := p.frame()
		if f.Kind == kindSaid && bytes.Equal(f.Body, said(lobby, "a message")) {
			break
		}
		if f.Kind != presence.KindChanged {
			t.Errorf("pushed %+v", f)
		}
	}
}

// A connection may have only a limited number of relayed messages awaiting acknowledgement.
func TestRelaysInFlight(t *testing.T) {
	s := serve(t, nil)
	p := s.loginOn(0, playerHello(1))
	lobby := roomKey("lobby")
	p.track(lobby)
	free := s.hold(lobby)
	ids := make([]uint32, grid.RequestsMax)
	for i := range ids {
		ids[i] = p.say(lobby, fmt.Sprint(i))
	}
	p.failure(p.say(lobby, "too many"), fault.ResourceExhausted)
	free()
	for i := range ids {
		p.hears(lobby, fmt.Sprint(i))
	}
	for _, id := range ids {
		p.done(id)
	}
}

// An overloaded stream drops pushes and sends its members KindMissed. Requests to relay more messages to that stream
// fail.
func TestTooMuchOnAStream(t *testing.T) {
	const fit = broadcast.StreamBytesMax / 18_000
	// The output buffer is large enough that the test never counts as a slow reader.
	s := serve(t, func(o *Options) { o.OutBytesMax = 8 * broadcast.StreamBytesMax })
	p, server := s.loginOn(0, playerHello(1)), s.loginOn(0, helloWith(wire.ProviderServer, testKey))
	lobby, large := roomKey("lobby"), string(make([]byte, 18_000))
	p.track(lobby)
	free := s.hold(lobby)
	var ids []uint32
	for range fit {
		ids = append(ids, server.say(lobby, large))
	}
	server.failure(server.say(lobby, large), fault.ResourceExhausted)
	free()
	for _, id := range ids {
		p.hears(lobby, large)
		server.done(id)
	}

	free = s.hold(lobby)
	for range fit + 3 {
		s.shards.publish(lobby, kindSaid, said(lobby, large))
	}
	s.shards.wait()
	free()
	for range fit {
		p.hears(lobby, large)
	}
	p.push(wire.KindMissed)
	p.done(p.say(lobby, "again"))
	p.hears(lobby, "again")
	if v := s.Stats(); v.PushesLost < 3 {
		t.Errorf("%+v", v)
	}
}

// hold stalls a stream's pushes until free is called, by blocking another loop in the middle of a broadcast.
func (s *serving) hold(key string) (free func()) {
	member, blocker := s.loginOn(1, playerHello(98)), s.loginOn(1, playerHello(99))
	member.track(key)
	free = s.blockLoop(blocker)
	s.shards.publish(key, kindSaid+1, said(key, "before"))
	s.until("it is under way", func() bool { return s.fan.Stats().Active == 1 })
	return free
}
