package mesh

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// Ask implements peer.Peers. It dials the address, makes one call and closes the connection. If
// either node rejects the connection, the error is a *peer.Refusal. A node that has not joined may
// use only the Members channel.
func (m *Mesh) Ask(address string, c peer.Channel, body []byte, done peer.Done) {
	m.mu.Lock()
	defer m.mu.Unlock()
	switch {
	case m.mu.closed:
		m.fails.add(done, peer.ErrUnreachable)
	case len(body) > askBytesMax:
		m.fails.add(done, peer.ErrTooLarge)
	default:
		m.running.Go(func() { done(m.ask(address, c, body)) })
	}
}

func (m *Mesh) ask(address string, c peer.Channel, body []byte) (answer []byte, err error) {
	anybody := func(*hello) *peer.Refusal { return nil }
	err = m.dialFor(address, anybody, func(s *stream) (err error) {
		answer, err = askOver(s, c, body)
		return err
	})
	return answer, err
}

// dialFor opens a temporary connection to an address. The check callback may refuse the peer during
// the handshake. The use callback then receives the connection, and must finish within askMax.
func (m *Mesh) dialFor(
	address string, check func(*hello) *peer.Refusal, use func(*stream) error,
) error {
	return m.withFallback(func(secure securer) error {
		return m.dialOnce(address, secure, check, use)
	})
}

// dialOnce makes one of the attempts of dialFor.
func (m *Mesh) dialOnce(
	address string, secure securer, check func(*hello) *peer.Refusal, use func(*stream) error,
) error {
	ctx, cancel := context.WithCancel(m.life)
	defer cancel()
	limit := m.o.Clock.AfterFunc(dialMax, cancel)
	raw, err := m.o.Network.Dial(ctx, address)
	limit.Stop()
	if err != nil {
		if ctx.Err() != nil {
			err = errSlow
		}
		return fmt.Errorf("%w: %w", peer.ErrUnreachable, err)
	}
	defer raw.Close()
	if m.ownAddress(raw) {
		return itself()
	}
	stop := context.AfterFunc(ctx, func() { raw.Close() })
	defer stop()
	limit = m.o.Clock.AfterFunc(handshakeMax, cancel)
	g := m.newHandshake(raw, address)
	err = secure(ctx, g)
	if err == nil {
		g.us = m.newHello(forAsk)
		err = m.dialHandshake(g, check)
	}
	limit.Stop()
	if err != nil {
		refusal := explain(err)
		if refusal == nil && ctx.Err() != nil {
			refusal = unresponsive()
		}
		if refusal != nil {
			return refusal
		}
		return fmt.Errorf("%w: %w", peer.ErrUnreachable, err)
	}
	defer m.o.Clock.AfterFunc(askMax, cancel).Stop()
	return use(g.stream)
}

// verify checks that we can dial a peer that has dialed us, and logs a warning if we cannot.
// Dialing is needed to open snapshot connections and to detect that the peer's process has exited.
// verify uses the address from the peer's handshake, which may be newer than our topology.
func (m *Mesh) verify(n *node, them *hello) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.mu.closed {
		return
	}
	m.running.Go(func() {
		address := cmp.Or(them.address, n.address())
		err := m.dialFor(address, func(h *hello) *peer.Refusal {
			if h.origin() != them.origin() || h.instance != them.instance {
				return wrongNode(n.number, h)
			}
			return nil
		}, func(*stream) error { return nil })
		if err == nil {
			n.answered(address, them.instance)
		} else if m.life.Err() == nil {
			m.o.Logger.Warn("a node is connected, but does not answer at its address: correct "+
				"its `advertise_peer_addr` or check the firewall", "node", n.number,
				"address", address, "err", err)
		}
	})
}

// askOver sends one request over an established connection and waits for the reply.
func askOver(s *stream, c peer.Channel, body []byte) ([]byte, error) {
	var box outbox
	box.add(head{frameType: frameCall, channel: c, call: 1}, body)
	if err := s.writeAll(box.pieces(nil)); err != nil {
		return nil, fmt.Errorf("%w: %w", peer.ErrLost, err)
	}
	h, answer, err := readFrame(s)
	switch {
	case err != nil:
		return nil, fmt.Errorf("%w: %w", peer.ErrLost, err)
	case h.frameType == frameUnserved:
		return nil, peer.ErrUnreachable
	case h.frameType != frameAnswer || h.call != 1 || h.channel != c:
		return nil, fmt.Errorf("%w: invalid reply", peer.ErrLost)
	}
	return answer, nil
}

// readFrame reads the request or reply of a one-off call (Ask). It fails if the body is longer than
// askBytesMax.
func readFrame(r io.Reader) (head, []byte, error) {
	var b [headBytes]byte
	if _, err := io.ReadFull(r, b[:]); err != nil {
		return head{}, nil, err
	}
	h, err := decodeHead(b[:])
	if err == nil && h.length > askBytesMax {
		err = errors.New("the request or reply is too long")
	}
	if err != nil {
		return h, nil, protocolError{err}
	}
	body := make([]byte, h.length)
	_, err = io.ReadFull(r, body)
	return h, body, err
}

// admitAsk decides whether to accept an incoming connection for a one-off call (Ask). It returns
// nil to accept.
func (m *Mesh) admitAsk(g *handshake) *peer.Refusal {
	if g.us.cluster == (grid.ID{}) {
		return notJoined(&g.us)
	}
	if m.asking.Add(1) > asksMax {
		m.asking.Add(-1)
		return refuse(peer.TooMany, "too many nodes are joining at once; retry in a few seconds")
	}
	return nil
}

// serveAsk finishes the handshake by writing verdict, and then serves one call on the connection. A
// caller that is not a cluster member may use only the Members channel.
func (m *Mesh) serveAsk(ctx context.Context, cancel func(), g *handshake, verdict []byte) {
	defer m.asking.Add(-1)
	defer m.o.Clock.AfterFunc(askMax, cancel).Stop()
	if _, err := g.stream.Write(verdict); err != nil {
		return
	}
	h, body, err := readFrame(g.stream)
	if err != nil || h.frameType != frameCall {
		return
	}
	var from grid.Origin
	if g.them.number != 0 {
		from = g.them.origin()
	}
	reply := head{frameType: frameAnswer, channel: h.channel, call: h.call}
	handler := m.handlers[h.channel]
	if handler == nil || h.channel != peer.Members && m.node(g.them.number) == nil {
		reply.frameType = frameUnserved
		m.replyTo(g, reply, nil)
		return
	}
	answers := make(chan []byte, 1)
	handler(from, body, func(body []byte) {
		chans.TrySend(answers, body) // ignore a second reply from the handler
	})
	select {
	case answer := <-answers:
		if len(answer) > askBytesMax {
			reply.frameType, answer = frameTooLong, nil
		}
		m.replyTo(g, reply, answer)
	case <-ctx.Done():
	}
}

// replyTo writes the reply to a one-off call, and waits for the caller to close the connection.
func (m *Mesh) replyTo(g *handshake, h head, body []byte) {
	var box outbox
	box.add(h, body)
	if err := g.stream.writeAll(box.pieces(nil)); err == nil {
		g.stream.Read(make([]byte, 1))
	}
}
