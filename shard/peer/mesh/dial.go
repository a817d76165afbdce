package mesh

import (
	"context"
	"errors"
)

// errCrossed means that our dial was abandoned because the peer connected to us in the meantime.
var errCrossed = errors.New("the other node has dialled meanwhile")

// errSlow means that a dial or its handshake took too long.
var errSlow = errors.New("the node did not answer in time")

// dial connects to the peer, and stores the connection for the link's goroutine to read next.
func (l *link) dial(secure securer) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	l.mu.Lock()
	if l.mu.closed || l.mu.next != nil {
		l.mu.Unlock()
		return errCrossed
	}
	l.mu.dialing = cancel
	l.mu.Unlock()
	defer func() {
		l.mu.Lock()
		l.mu.dialing, l.mu.greeted = nil, false
		l.mu.Unlock()
	}()
	limit := l.mesh.o.Clock.AfterFunc(l.redial.timeout(), cancel)
	address := l.node.address()
	raw, err := l.mesh.o.Network.Dial(ctx, address)
	limit.Stop()
	if err == nil {
		if err = l.agree(ctx, cancel, l.mesh.newHandshake(raw, address), secure); err != nil {
			raw.Close()
		}
	}
	if err != nil && ctx.Err() != nil {
		return errSlow
	}
	return err
}

// agree runs the handshake on a connection that this node dialed. On success, the link starts using
// the connection.
func (l *link) agree(ctx context.Context, cancel func(), g *handshake, secure securer) error {
	stop := context.AfterFunc(ctx, func() { g.raw.Close() })
	defer stop()
	limit := l.mesh.o.Clock.AfterFunc(l.redial.timeout(), cancel)
	err := secure(ctx, g)
	limit.Stop()
	if err != nil {
		return err
	}
	// The hellos get their own time, so that TLS does not lower the latency that a link may have.
	defer l.mesh.o.Clock.AfterFunc(l.redial.timeout(), cancel).Stop()
	g.us = l.mesh.newHello(l.purpose)
	l.mu.Lock()
	if l.mu.next != nil || ctx.Err() != nil {
		l.mu.Unlock()
		return errCrossed
	}
	l.mu.greeted = true
	g.us.last = l.mu.last
	l.mu.Unlock()
	if err := l.mesh.dialHandshake(g, l.node.known); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.mu.next != nil || l.mu.closed || !stop() {
		return errCrossed
	}
	l.settle(g, nil)
	return nil
}
