package sim

import (
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
)

// pushDelivery delivers pushes from gateways to players, sometimes reordering or dropping them.
type pushDelivery struct {
	w *world

	mu      sync.Mutex
	rand    *rand.Rand
	players []*player
	// delivered records every chat message and edit that each gateway received. It detects duplicate pushes, such as
	// from another node or from log replay.
	delivered map[pushedEntry]bool
}

type pushedEntry struct {
	at            *node
	key, audience string
	seq, revision uint64
}

func newPushDelivery(w *world) *pushDelivery {
	return &pushDelivery{w: w, rand: rand.New(rand.NewPCG(w.seed, 50)), delivered: make(map[pushedEntry]bool)}
}

func (p *pushDelivery) add(x *player) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.players = append(p.players, x)
}

// push is a push received by a node.
type push struct {
	to       grid.Address
	stream   []byte
	audience grid.Audience // the stream members that should receive the push
	pushed
}

// pushesOf copies the pushes out of e, whose buffers are reused.
func pushesOf(e *grid.Effects) (all []push) {
	for _, one := range e.Pushes {
		all = append(all, push{one.To, slices.Clone(e.Of(one.Stream)), slices.Clone(e.Of(one.Audience)),
			pushed{one.Kind, slices.Clone(e.Of(one.Body))}})
	}
	return all
}

// deliver passes a node's pushes to its players. It runs on that node's goroutine.
func (p *pushDelivery) deliver(n *node, all []push) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i := range all {
		if one := &all[i]; one.kind == chat.KindMessage || one.kind == chat.KindChanged {
			p.once(n, one)
		}
		p.push(n, &all[i])
	}
}

// push delivers a push to its recipients on one node. The caller holds the lock.
func (p *pushDelivery) push(n *node, one *push) {
	for _, x := range p.players {
		// Drop one push in eight. KindMoved is exempt, because it is meant for the gateway and never crosses a client's
		// socket.
		link := arrivesInOrder
		if p.rand.IntN(8) == 0 && one.kind != session.KindMoved {
			link = isDropped
		} else if p.rand.IntN(4) == 0 {
			link = overtakesOne
		}
		x.push(n, one, link)
	}
}

// relay sends a client's signal from its gateway to an audience on a stream.
func (p *pushDelivery) relay(
	n *node, l *life, stream []byte, to grid.Audience, kind grid.Kind, body []byte,
) {
	n.whileAlive(l.number, func() {
		relayer := l.at.Forwarder.NewRelayer()
		relayer.RelayTo(to, grid.SlotOf(stream), stream, kind, body, false)
		relayer.Flush()
		p.mu.Lock()
		defer p.mu.Unlock()
		p.push(n, &push{stream: stream, audience: to, pushed: pushed{kind, body}})
	})
}

// once fails the run if a gateway receives the same chat message or edit twice.
func (p *pushDelivery) once(n *node, one *push) {
	in := pack.NewCursor(one.body)
	e, err := chat.DecodeMessageEvent(&in)
	p.w.failIf(err != nil, "decode a push of a message: %v", err)
	t := pushedEntry{n, e.Key, string(one.audience), e.Message.Seq, e.Message.Revision}
	p.w.failIf(p.delivered[t], "message %d of %q, revision %d, was pushed twice to node %d",
		t.seq, t.key, t.revision, n.index)
	p.delivered[t] = true
}
