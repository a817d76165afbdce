package client

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/wire"
)

// link is a connection to a node.
type link struct {
	conn    net.Conn
	addr    string     // host:port; after a move, it may not be in the list
	shown   Credential // the credential sent in hello; a token for e-mail logins
	welcome wire.Welcome
	in      []byte // receive buffer; in[:used] is consumed
	used    int
	goodbye *wire.Goodbye
	moved   bool // it continues the previous link, so the game is not told
}

// readBytes is the free space added when the receive buffer grows.
const readBytes = 32 << 10

// refusal is a permanent error that reconnecting cannot fix.
type refusal struct{ error }

func (r refusal) Unwrap() error { return r.error }

// open connects to addr, and returns when the node has answered a ping. A hung node still accepts
// connections, and would serve a hello when it wakes up.
func open(ctx context.Context, addr string, o *Options) (*link, error) {
	ctx, cancel := context.WithTimeout(ctx, o.HelloIn)
	defer cancel()
	l, err := openLink(ctx, addr, o)
	if err != nil {
		return nil, err
	}
	err = l.within(ctx, l.probe)
	if l.goodbye != nil && l.goodbye.Reason == wire.HelloExpected {
		return openLink(ctx, addr, o) // a node of 0.7.0 refuses the ping, so it is running too
	}
	if err != nil {
		return nil, err
	}
	return l, nil
}

func openLink(ctx context.Context, addr string, o *Options) (*link, error) {
	conn, err := o.Dial(ctx, addr)
	if err != nil {
		return nil, retryable(fault.New(fault.Unavailable, "connect: %v", err))
	}
	return &link{conn: conn, addr: addr}, nil
}

// within runs a step of the handshake until ctx ends. It closes the link if the step fails.
func (l *link) within(ctx context.Context, step func() error) error {
	stop := context.AfterFunc(ctx, func() { l.conn.SetDeadline(time.Unix(1, 0)) })
	err := step()
	if !stop() && err == nil {
		err = retryable(fault.New(fault.Unavailable, "connect to %s: %v", l.addr, ctx.Err()))
	}
	if err != nil {
		l.conn.Close()
	}
	return err
}

// probe sends a ping and waits for its reply.
func (l *link) probe() error {
	b := wire.End(append(wire.Begin(nil, wire.KindPing, 0, 0), wire.EmptyArray), 0)
	if _, err := l.conn.Write(b); err != nil {
		return retryable(fault.New(fault.Unavailable, "send a ping: %v", err))
	}
	for {
		f, err := l.nextFrame()
		switch {
		case err != nil:
			return err
		case f.Kind == wire.KindGoodbye:
			return l.goodbyeReply(new(pack.NewCursor(f.Body)))
		case f.Kind == wire.KindPing && f.Flags == wire.Reply:
			return nil
		}
	}
}

// greet performs the handshake, resuming a session if resume is set. The error is a *fault.Error,
// possibly wrapped in refusal or unanswered.
func (l *link) greet(ctx context.Context, o *Options, resume *wire.ResumeToken) error {
	ctx, cancel := context.WithTimeout(ctx, o.HelloIn)
	defer cancel()
	l.shown = o.Credential
	return l.within(ctx, func() error { return l.hello(o, resume) })
}

func retryable(e *fault.Error) *fault.Error {
	e.Retry = time.Second
	return e
}

// wrongPortHint is a hint appended to errors that suggest the wrong port was dialled.
const wrongPortHint = " (is this the port of client_addr, 7400 by default, rather than http_addr?)"

// hello sends the handshake request and waits for the server's reply.
func (l *link) hello(o *Options, resume *wire.ResumeToken) error {
	h := o.hello(resume)
	b := wire.End(h.Append(wire.Begin(nil, wire.KindHello, 0, 1)), 0)
	if _, err := l.conn.Write(b); err != nil {
		return retryable(fault.New(fault.Unavailable, "send hello: %v", err))
	}
	for {
		f, err := l.nextFrame()
		if errors.As(err, new(refusal)) {
			return err
		} else if err != nil {
			return unanswered{err}
		}
		if done, err := l.helloReply(f); done || err != nil {
			return err
		}
	}
}

// nextFrame waits for a frame of the handshake. It is valid until the next read.
func (l *link) nextFrame() (wire.Frame, error) {
	for {
		f, size, err := wire.Next(l.rest(), wire.ReplyBytesMax)
		if err != nil {
			return f, refusal{fault.New(fault.Internal,
				"the server does not speak this protocol: %v"+wrongPortHint, err)}
		}
		if size <= len(l.rest()) {
			l.used += size
			return f, nil
		}
		if err := l.fill(); err != nil {
			return f, retryable(fault.New(fault.Unavailable,
				"wait for the server's answer: %v"+wrongPortHint, err))
		}
	}
}

// helloReply handles a frame received during the handshake and reports whether the handshake is
// complete.
func (l *link) helloReply(f wire.Frame) (done bool, err error) {
	in := pack.NewCursor(f.Body)
	switch {
	case f.Kind == wire.KindGoodbye:
		return false, l.goodbyeReply(&in)
	case f.Kind != wire.KindHello || f.Flags&wire.Reply == 0:
		return false, nil
	case f.Flags&wire.Error != 0:
		e, err := fault.Decode(&in)
		if err != nil {
			return false, refusal{fault.New(fault.Internal, "decode hello reply: %v", err)}
		}
		if Retryable(e) {
			return false, e
		}
		return false, refusal{e}
	}
	if err := l.welcome.Decode(&in); err != nil {
		return false, refusal{fault.New(fault.Internal, "decode hello reply: %v", err)}
	}
	l.welcome.RequestsMax = max(l.welcome.RequestsMax, 1)
	return true, nil
}

// goodbyeReply decodes a goodbye received during the handshake and returns it as an error.
func (l *link) goodbyeReply(in *pack.Cursor) error {
	var g wire.Goodbye
	if err := g.Decode(in); err != nil {
		return retryable(fault.New(fault.Unavailable, "the server closed the connection: %v", err))
	}
	l.goodbye = &g
	return goodbyeError(&g)
}

// goodbyeError converts a goodbye to an error.
func goodbyeError(g *wire.Goodbye) error {
	e := fault.New(g.Reason.Code(), "the server said goodbye (%d %s): %s",
		uint16(g.Reason), g.Reason, g.Text)
	if g.Reason == wire.SessionReplaced {
		e.Reason = session.Superseded.Err().Reason
	} else if g.Reason == wire.SessionEnded {
		e.Reason = session.ErrEnded.Reason
	} else if g.Reason == wire.Maintenance {
		e.Reason, e.Message = maintenance.ErrClosed.Reason, g.Text
	} else if g.Reason == wire.Outdated {
		e.Reason, e.Message = maintenance.ErrOutdated.Reason, g.Text
	}
	if g.Reason.Reconnect() {
		e.Retry = max(g.After, time.Millisecond)
		return e
	}
	return refusal{e}
}

// rest returns the unconsumed input.
func (l *link) rest() []byte { return l.in[l.used:] }

// fill reads from the connection into the receive buffer, growing it if needed.
func (l *link) fill() error {
	l.in, l.used = l.in[:copy(l.in, l.rest())], 0
	if cap(l.in)-len(l.in) < readBytes/2 {
		_, size, err := wire.Next(l.in, wire.ReplyBytesMax)
		if err != nil {
			return err
		}
		grown := make([]byte, len(l.in), max(size, len(l.in))+readBytes)
		copy(grown, l.in)
		l.in = grown
	}
	n, err := l.conn.Read(l.in[len(l.in):cap(l.in)])
	l.in = l.in[:len(l.in)+n]
	if n > 0 {
		return nil
	}
	return err
}

// timedOut reports whether a read ended because of its deadline.
func timedOut(err error) bool {
	var ne net.Error
	return errors.As(err, &ne) && ne.Timeout()
}

// frames passes every complete frame in the receive buffer to the callback and consumes it.
func (l *link) frames(each func(wire.Frame)) error {
	for {
		f, size, err := wire.Next(l.rest(), wire.ReplyBytesMax)
		if err != nil {
			return retryable(fault.New(fault.Unavailable, "read a frame: %v", err))
		}
		if size > len(l.rest()) {
			return nil
		}
		each(f)
		l.used += size
	}
}
