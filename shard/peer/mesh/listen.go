package mesh

import (
	"context"
	"errors"
	"net"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// inbound tracks and limits short-lived incoming connections: those still in their handshake, and
// those made for a one-off call (Ask).
type inbound struct {
	life          context.Context // cancelled when the mesh closes
	end           context.CancelFunc
	begun, failed atomic.Uint64
	shaking       atomic.Int64 // handshakes in progress
	asking        atomic.Int64 // one-off calls (Ask) being served

	notices notices
}

// accept accepts connections until the listener closes. It drops new ones while too many handshakes
// are in progress.
func (m *Mesh) accept() {
	for m.life.Err() == nil {
		raw, err := m.listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil { // for example, the process is out of file descriptors
			m.o.Logger.Error("failed to accept a peer connection", "err", err)
			clock.Wait(m.o.Clock, keepaliveEvery, m.life.Done())
			continue
		}
		m.begun.Add(1)
		if m.shaking.Add(1) > handshakesMax {
			m.shaking.Add(-1)
			m.failed.Add(1)
			raw.Close()
			continue
		}
		m.running.Go(func() { m.receive(raw) })
	}
}

// receive runs the handshake on an accepted connection. It then passes the connection to the peer's
// link, or serves a one-off call (Ask) on it.
func (m *Mesh) receive(raw net.Conn) {
	ctx, cancel := context.WithCancel(m.life)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { raw.Close() })
	limit := m.o.Clock.AfterFunc(handshakeMax, cancel)
	g := m.newHandshake(raw, "")
	verdict, refusal, err := m.shakeHands(ctx, g, stop)
	limit.Stop()
	m.shaking.Add(-1)
	switch {
	case refusal != nil:
		m.refuseInbound(g, refusal)
	case err != nil:
		m.failed.Add(1)
		m.o.Logger.Debug("peer handshake failed",
			"address", raw.RemoteAddr(), "err", err)
	case verdict != nil:
		m.serveAsk(ctx, cancel, g, verdict)
	default:
		return // a link owns the connection now
	}
	stop()
	raw.Close()
}

// shakeHands runs the handshake on an incoming connection. There are two successful results:
//   - For a one-off call (Ask), it returns the final handshake message, which the caller must
//     write.
//   - For any other connection, all results are nil. A link now owns the connection, and
//     cancelling ctx no longer closes it.
func (m *Mesh) shakeHands(ctx context.Context, g *handshake, stop func() bool) (
	verdict []byte, refusal *peer.Refusal, err error,
) {
	var seal func(*peer.Refusal) []byte
	if err = g.acceptTLS(ctx); err == nil {
		seal, refusal, err = m.acceptHandshake(g)
	}
	if errors.As(err, &refusal) {
		return nil, refusal, nil
	}
	if err != nil {
		return nil, nil, err
	}
	if refusal == nil && g.them.purpose == forAsk {
		if refusal = m.admitAsk(g); refusal == nil {
			return seal(nil), nil, nil
		}
	} else if refusal == nil {
		if refusal = m.admitLink(g, seal, stop); refusal == nil {
			return nil, nil, nil
		}
	}
	if _, err := g.stream.Write(seal(refusal)); err == nil {
		g.stream.Read(make([]byte, 1)) // wait for the peer to read the refusal and disconnect
	}
	return nil, refusal, nil
}

// admitLink makes an incoming connection the long-lived connection to its peer, or returns the
// reason for refusing it.
func (m *Mesh) admitLink(
	g *handshake, seal func(*peer.Refusal) []byte, stop func() bool,
) *peer.Refusal {
	if g.us.number == 0 {
		return notJoined(&g.us)
	}
	if !m.nodesKnown.Load() { // check before the lookup below, since SetNodes may run concurrently
		return notReady(&g.us)
	}
	n := m.node(g.them.number)
	if n == nil {
		return unknown(&g.them)
	}
	if refusal := n.known(&g.them); refusal != nil {
		return refusal
	}
	return n.links[g.them.purpose].admit(g, func(r *peer.Refusal) []byte {
		stop()
		return seal(r)
	})
}

// refuseInbound counts and logs the refusal of an incoming connection.
func (m *Mesh) refuseInbound(g *handshake, r *peer.Refusal) {
	if quiet(r) {
		return
	}
	m.failed.Add(1)
	n := m.node(g.them.number)
	isAuthentic := r.Reason != peer.BadSecret && r.Reason != peer.BadCertificate
	if n != nil && g.them.purpose != forAsk && isAuthentic {
		n.refused(r)
		return
	}
	host, _, _ := net.SplitHostPort(g.raw.RemoteAddr().String())
	if !m.notices.first(host, r, m.o.Clock.Micros()) {
		return
	}
	about := []any{"from", g.raw.RemoteAddr().String()}
	if g.them.address != "" {
		about = append(about, "address", g.them.address)
	}
	if g.them.number != 0 { // the number is 0 if the peer has not joined or sent no hello
		about = append(about, "node", g.them.number)
	}
	m.logRefusal(r, about...)
}

func (m *Mesh) logRefusal(r *peer.Refusal, args ...any) {
	m.o.Logger.Warn("a connection between nodes was refused",
		append(args, "reason", int(r.Reason), "by_us", !r.ByPeer, "what_to_do", r.Text)...)
}

// noticesMax is the number of remote hosts for which the mesh remembers having logged a refused
// connection.
const noticesMax = 1024

// notices remembers which refused connections were logged, so that an unknown process that keeps
// reconnecting cannot flood the log.
type notices struct {
	mu struct {
		sync.Mutex
		of map[string]notice // keyed by remote host
	}
}

// notice records which reasons for refusing a host's connections were already logged.
type notice struct {
	said  reasons
	early int64 // when the host was first refused for a transient reason, in µs
}

// first reports whether to log a refused connection. Each reason is logged only once per address.
func (n *notices) first(address string, r *peer.Refusal, now int64) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	at := n.mu.of[address]
	fresh := !premature(r, &at.early, now) && at.said.add(r.Reason)
	if n.mu.of == nil || len(n.mu.of) >= noticesMax {
		n.mu.of = map[string]notice{}
	}
	n.mu.of[address] = at
	return fresh
}
