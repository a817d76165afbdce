package node

import (
	"context"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/wire"
)

const numberFormat = `{"n":%d}`

// talk has players send numbered messages, and checks the invariant of moves: once a player has heard a sender on a
// stream, it gets each later message exactly once and in order, and no other event.
type talk struct {
	t        *testing.T
	sending  context.Context
	senders  sync.WaitGroup
	watching atomic.Bool // the players' joins have been reported, so any other event is an error

	mu    sync.Mutex
	sent  map[source]int
	heard map[hearing]int
}

type source struct {
	stream string
	sender grid.SessionID
}

type hearing struct {
	source
	player grid.SessionID
}

func (k *talk) send(from source, send func(ctx context.Context, text string) error) {
	k.senders.Go(func() {
		for n := 1; k.sending.Err() == nil; n++ {
			if err := send(k.t.Context(), fmt.Sprintf(numberFormat, n)); err != nil {
				k.t.Errorf("%v: message %d: %v", from, n, err)
				return
			}
			k.mu.Lock()
			k.sent[from] = n
			k.mu.Unlock()
			time.Sleep(5 * time.Millisecond)
		}
	})
}

func (k *talk) listen(name string, player grid.SessionID, s *client.Stream) {
	for {
		e, err := s.Next(k.t.Context())
		if err != nil {
			return
		}
		updated := e.Presence.Updated
		switch {
		case e.Kind == client.DataReceived:
			k.hear(hearing{source{name, e.Data.Session}, player}, string(e.Data.Data))
		case e.Kind == client.Signaled:
			k.hear(hearing{source{name, e.Signal.Session}, player}, e.Signal.Content)
		case len(updated) == 1 && updated[0].Status != "" && !updated[0].Away:
			k.hear(hearing{source{"status", updated[0].Session}, player}, updated[0].Status)
		case k.watching.Load():
			k.t.Errorf("player %v got an event on the %s: %+v", player, name, e)
		}
	}
}

func (k *talk) hear(h hearing, text string) {
	var n int
	_, err := fmt.Sscanf(text, numberFormat, &n)
	k.mu.Lock()
	defer k.mu.Unlock()
	if err != nil || k.watching.Load() && n != k.heard[h]+1 {
		k.t.Errorf("%+v: got %q after %d", h, text, k.heard[h])
	}
	k.heard[h] = n
}

// await waits until all players have heard all other senders up to the messages that have now been sent.
func (k *talk) await(sources int, players []*movePlayer) {
	want := map[hearing]int{}
	program.Eventually(k.t, "all have sent", func() bool {
		k.mu.Lock()
		defer k.mu.Unlock()
		for from, n := range k.sent {
			for _, p := range players {
				want[hearing{from, p.Session()}] = n
			}
		}
		return len(k.sent) == sources
	})
	program.Await(k.t, "all messages arrive", func() error {
		k.mu.Lock()
		defer k.mu.Unlock()
		for h, n := range want {
			if h.sender != h.player && k.heard[h] < n && !k.t.Failed() {
				return fmt.Errorf("%+v: got %d of %d", h, k.heard[h], n)
			}
		}
		return nil
	})
}

// talkWhileMoving has two players on each node talk in a match, a party and a room, while they follow the match.
func talkWhileMoving(t *testing.T, c *moveCluster, authoritative bool) {
	ctx := t.Context()
	sending, stop := context.WithCancel(ctx)
	k := &talk{t: t, sending: sending, sent: map[source]int{}, heard: map[hearing]int{}}
	defer k.senders.Wait()
	defer stop()
	offersBefore := c.offers()
	// The first player stays, so that a second node still has members at the end.
	players := []*movePlayer{c.dial(t, 0, released())}
	for i := 1; i < 6; i++ {
		players = append(players, c.dial(t, i, client.Options{}))
	}
	id := c.relayedOn(2)
	if authoritative {
		id = c.echoOn(t, 2)
	}
	var others []*client.Match
	var team *client.Party
	sources := 0
	for i, p := range players {
		other, err := p.JoinMatch(ctx, c.relayedOn(1)) // a player in two matches does not move yet
		program.Must(t, err)
		others = append(others, other)
		m, err := p.JoinMatch(ctx, id)
		program.Must(t, err)
		if i == 0 {
			team, err = p.CreateParty(ctx, party.Settings{Open: true, Size: len(players)})
		} else {
			team, err = p.JoinParty(ctx, team.ID())
		}
		program.Must(t, err)
		room, err := p.Join(ctx, t.Name(), client.JoinOptions{})
		program.Must(t, err)
		me, mine := p.Session(), team
		go k.listen("match", me, m.Stream)
		go k.listen("party", me, mine.Stream)
		go k.listen("room", me, room.Stream)
		k.send(source{"match", me}, func(ctx context.Context, s string) error { return m.Send(ctx, 1, []byte(s)) })
		k.send(source{"party", me}, func(ctx context.Context, s string) error { return mine.Send(ctx, 1, []byte(s)) })
		k.send(source{"room", me}, room.Signal)
		sources += 3
		if i == 0 && !authoritative {
			k.send(source{"status", me}, m.SetStatus)
			sources++
		}
	}
	time.Sleep(time.Second) // more than an offer takes
	k.await(sources, players)
	if offers := c.offers() - offersBefore; offers > 0 {
		t.Errorf("players in two matches got %d offers", offers)
	}
	k.watching.Store(true)
	for _, other := range others {
		program.Must(t, other.Leave(ctx))
	}
	program.Await(t, "the players follow their match", func() error {
		moves := 0
		for _, p := range players {
			moves += p.Stats().Moves
		}
		if moves < 3 && !t.Failed() {
			return fmt.Errorf("%d moves after %d offers", moves, c.offers()-offersBefore)
		}
		return nil
	})
	k.await(sources, players)
	stop()
	k.senders.Wait()
	k.await(sources, players)
	k.watching.Store(false)
	if repairs := c.nodes[2].clients.repairs.Load(); repairs > 0 {
		t.Errorf("%d pushes have asked moved players to read their streams again", repairs)
	}
	for i, p := range players {
		if s := p.Stats(); s.Moves > 1 || i == 0 && s.Moves > 0 || s.Connects != 1 || p.disconnects.Load() > 0 {
			t.Errorf("player %d: %+v and %d disconnects", i, s, p.disconnects.Load())
		}
	}
}

func TestMoves(t *testing.T) {
	c := startMoveCluster(t, 3)
	for _, delay := range []time.Duration{0, 40 * time.Millisecond} {
		c.nodes[1].peers.delay.Store(int64(delay))
		t.Run(fmt.Sprint("relayed ", delay), func(t *testing.T) { talkWhileMoving(t, c, false) })
		t.Run(fmt.Sprint("authoritative ", delay), func(t *testing.T) { talkWhileMoving(t, c, true) })
	}
	c.nodes[1].peers.delay.Store(0)

	t.Run("nobody is asked needlessly", func(t *testing.T) {
		before := c.offers()
		old := c.relayedOn(2)
		together := c.relayedOn(2)
		for i := range 2 {
			join(t, c.dial(t, i, released()), old)
			join(t, c.dial(t, 0, client.Options{}), together)
		}
		// The offers would come no later than this one.
		control := c.relayedOn(2)
		join(t, c.dial(t, 2, client.Options{}), control)
		join(t, c.dial(t, 0, client.Options{}), control)
		program.Await(t, "another player moves", func() error { return c.gathered(control) })
		if offers := c.offers() - before; offers != 1 {
			t.Errorf("%d offers, want 1", offers)
		}
	})

	t.Run("a huge match stays spread", func(t *testing.T) {
		id := c.relayedOn(2)
		for i := range 128 {
			join(t, c.dial(t, i, released()), id)
		}
		offers, refused := c.offers(), c.nodes[0].edge.Stats().Moves.Refused
		join(t, c.dial(t, 0, client.Options{}), id)
		program.Eventually(t, "a refusal", func() bool { return c.nodes[0].edge.Stats().Moves.Refused > refused })
		if c.offers() > offers {
			t.Error("the 129th player got an offer")
		}
	})

	t.Run("a hello that moves needs an offer and the secret", func(t *testing.T) {
		c.nodes[2].clients.refuses.Store(true)
		defer c.nodes[2].clients.refuses.Store(false)
		before := c.offers()
		id := c.relayedOn(2)
		p := c.dial(t, 0, client.Options{})
		token := &wire.ResumeToken{Session: p.Session()}
		expectRefusedMove(t, c.nodes[2], nil, fault.Aborted)
		expectRefusedMove(t, c.nodes[2], token, fault.Aborted)
		there := join(t, c.dial(t, 2, client.Options{}), id)
		here := join(t, p, id)
		program.Eventually(t, "an offer", func() bool { return c.offers() > before })
		expectRefusedMove(t, c.nodes[2], token, fault.NotFound)
		reach(t, there, here)
	})

	t.Run("unreachable URL", func(t *testing.T) {
		c.nodes[2].clients.refuses.Store(true)
		before := c.offers()
		id := c.relayedOn(2)
		p := c.dial(t, 0, client.Options{})
		there := join(t, c.dial(t, 2, client.Options{}), id)
		here := join(t, p, id)
		program.Eventually(t, "an offer", func() bool { return c.offers() > before })
		time.Sleep(2 * time.Second)
		reach(t, here, there)
		if s := p.Stats(); s.Moves != 0 || p.disconnects.Load() != 0 || c.offers() != before+1 {
			t.Errorf("%+v, %d disconnects and %d offers", s, p.disconnects.Load(), c.offers()-before)
		}
	})
}

func expectRefusedMove(t *testing.T, n *moveNode, token *wire.ResumeToken, want fault.Code) {
	t.Helper()
	conn, err := net.Dial("tcp", n.ClientAddr())
	program.Must(t, err)
	defer conn.Close()
	h := wire.Hello{VersionMin: 1, VersionMax: 1, Nonce: make([]byte, 8), Resume: token, Moves: true}
	_, err = conn.Write(wire.End(h.Append(wire.Begin(nil, wire.KindHello, 0, 1)), 0))
	program.Must(t, err, conn.SetDeadline(time.Now().Add(program.Patience)))
	all, err := io.ReadAll(conn)
	program.Must(t, err)
	f, _, err := wire.Next(all, wire.ReplyBytesMax)
	program.Must(t, err)
	if got := fault.Read(new(pack.NewCursor(f.Body))); f.Flags&wire.Error == 0 || fault.CodeOf(got) != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func join(t *testing.T, p *movePlayer, id grid.ID) *client.Match {
	m, err := p.JoinMatch(t.Context(), id)
	program.Must(t, err)
	return m
}

// reach waits until one player's data arrives at another.
func reach(t *testing.T, from, to *client.Match) {
	program.Await(t, "data arrives", func() error {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := from.Send(ctx, 1, nil)
		for e := (client.Event{}); err == nil && e.Kind != client.DataReceived; {
			e, err = to.Next(ctx)
		}
		return err
	})
}

// If the new node dies, it also takes the match's slot with it, so the players follow that to a third node.
func TestMoveSurvivesEitherNode(t *testing.T) {
	const old, third, target = 0, 1, 2
	for name, victim := range map[string]int{"old": old, "new": target} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := startMoveCluster(t, 3)
			id := c.relayedOn(target)
			killed := make(chan struct{})
			c.nodes[target].clients.onMove.Store(new(func() {
				c.nodes[victim].kill()
				close(killed)
			}))
			ada, bo := c.dial(t, old, client.Options{}), c.dial(t, third, client.Options{})
			session := ada.Session()
			other := join(t, bo, c.relayedOn(third)) // so that ada moves first
			bos := join(t, bo, id)
			adas := join(t, ada, id)
			program.Eventually(t, "ada says hello on the new node", func() bool { return isDone(killed) })
			reach(t, adas, bos)
			reach(t, bos, adas)
			// A relayed match that is on one node stays there, so spread it over both.
			for i := range c.nodes {
				if i != victim {
					join(t, c.dial(t, i, client.Options{}), id)
				}
			}
			program.Must(t, other.Leave(t.Context()))
			program.Await(t, "the players follow their match", func() error { return c.gathered(id) })
			reach(t, adas, bos)
			if ada.Session() != session {
				t.Error("ada has lost her session")
			}
		})
	}
}

func isDone(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
