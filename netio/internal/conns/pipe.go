package conns

import (
	"bytes"
	"io"
	"net"
	"sync"
	"time"

	"github.com/thronggrid/throng/netio/internal/httpserver"
)

// pipe is a net.Conn for goroutines that may block. Its other end is an event loop, which calls
// only feed, takeOutput and Close, and never waits. Deadlines are ignored.
type pipe struct {
	client  net.Addr
	network network // the client's network in the quota
	quota   *quota  // bounds the unread input
	notify  func()  // asks the loop to call takeOutput; called without holding mu

	mu      sync.Mutex
	changed sync.Cond // signalled when any field below changes
	in      bytes.Buffer
	input   claim
	out     []byte // at most flushBytes
	closed  bool
}

// feed appends a copy of b to the input. It returns false if too much input is unread.
func (p *pipe) feed(b []byte) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		return true
	}
	p.in.Write(b)
	p.changed.Broadcast()
	// A little input needs no quota, so that a full quota fails requests and not whole connections.
	return p.in.Len() <= smallHTTPBytes || p.in.Len() <= httpserver.PipelinedBytesMax &&
		p.quota.replace(&p.input, claim{amount: p.in.Cap(), network: p.network})
}

// takeOutput removes and returns the output, provided that the socket is ready for it or the pipe
// is closed.
func (p *pipe) takeOutput(ready bool) (out []byte, closed bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if ready || p.closed {
		out, p.out = p.out, nil
	}
	if len(out) == flushBytes {
		p.changed.Broadcast()
	}
	return out, p.closed
}

func (p *pipe) Read(b []byte) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.in.Len() == 0 {
		if p.closed {
			return 0, io.EOF
		}
		p.changed.Wait()
	}
	n, err := p.in.Read(b)
	if p.in.Len() == 0 {
		p.dropInput()
	}
	return n, err
}

// dropInput frees the input buffer. The caller holds mu.
func (p *pipe) dropInput() {
	p.in = bytes.Buffer{}
	p.quota.release(&p.input)
}

// Write buffers b for the event loop. It blocks while the buffer is full, and closes the pipe if
// that lasts for httpResponseTimeout.
func (p *pipe) Write(b []byte) (written int, err error) {
	var timeout *time.Timer
	for written < len(b) {
		p.mu.Lock()
		for len(p.out) == flushBytes && !p.closed {
			if timeout == nil {
				timeout = time.AfterFunc(httpResponseTimeout, func() { _ = p.Close() })
				defer timeout.Stop()
			}
			p.changed.Wait()
		}
		if p.closed {
			p.mu.Unlock()
			return written, net.ErrClosed
		}
		n := min(len(b)-written, flushBytes-len(p.out))
		p.out = append(p.out, b[written:written+n]...)
		p.mu.Unlock()
		written += n
		p.notify()
	}
	return written, nil
}

// Close makes reads and writes fail. The event loop can still take the buffered output.
func (p *pipe) Close() error {
	p.mu.Lock()
	p.closed = true
	p.dropInput()
	p.changed.Broadcast()
	p.mu.Unlock()
	p.notify()
	return nil
}

func (p *pipe) RemoteAddr() net.Addr             { return p.client }
func (p *pipe) LocalAddr() net.Addr              { return new(net.TCPAddr) }
func (p *pipe) SetDeadline(time.Time) error      { return nil }
func (p *pipe) SetReadDeadline(time.Time) error  { return nil }
func (p *pipe) SetWriteDeadline(time.Time) error { return nil }

// pipeListener is a net.Listener that accepts one pipe and then fails.
type pipeListener chan *pipe

func newPipeListener(p *pipe) pipeListener {
	l := make(pipeListener, 1)
	l <- p
	close(l)
	return l
}

func (l pipeListener) Accept() (net.Conn, error) {
	if p := <-l; p != nil {
		return p, nil
	}
	return nil, net.ErrClosed
}

// Close closes the pipe if it has not been accepted.
func (l pipeListener) Close() error {
	if p := <-l; p != nil {
		return p.Close()
	}
	return nil
}

func (l pipeListener) Addr() net.Addr { return new(net.TCPAddr) }
