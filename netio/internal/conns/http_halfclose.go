package conns

import (
	"context"
	"net"
	"os"
	"reflect"
	"sync"

	"github.com/panjf2000/gnet/v2"
	"github.com/panjf2000/gnet/v2/pkg/buffer/elastic"

	"github.com/thronggrid/throng/netio/internal/secure"
)

// KeepForResponses keeps a half-closed HTTP connection open, because a client may close its sending
// side and still wait for responses. Call it when gnet is about to close k on EOF.
//
// If a request is in progress, it moves k to a duplicate of the socket and returns true. In that
// case, do not call Closed.
func (k *Conn) KeepForResponses() (kept bool) {
	l := k.loop
	h := l.http.active[k]
	if h == nil {
		return false
	}
	w, err := newWriteOnlySocket(l.server.running, k.rawSocket())
	if err != nil {
		l.server.options.Logger.Warn("cannot answer a half-closed HTTP connection", "error", err)
		return false
	}
	if c, is := k.socket.(*secure.Conn); is {
		c.MoveTo(w)
	} else {
		k.socket = w
	}
	defer l.recoverPanic()
	l.now, kept = k, true
	h.endInput()
	l.EndEvent()
	return kept
}

// writeOnlySocket replaces a gnet connection whose input has ended. It implements only the methods
// needed to send HTTP responses. A goroutine does the writing, so Write never blocks.
type writeOnlySocket struct {
	gnet.Conn
	socket net.Conn
	owner  any
	client net.Addr
	close  context.CancelFunc // closes the socket

	mu     sync.Mutex
	unsent []byte // a goroutine is writing whenever this is not empty
	err    error  // the first write error
}

// newWriteOnlySocket duplicates c's socket and takes over its unsent output. The duplicate is
// closed when the context ends, at the latest.
func newWriteOnlySocket(ctx context.Context, c gnet.Conn) (*writeOnlySocket, error) {
	fd, err := c.Dup()
	if err != nil {
		return nil, err
	}
	f := os.NewFile(uintptr(fd), "a client's socket")
	defer f.Close()
	w := &writeOnlySocket{owner: c.Context(), client: c.RemoteAddr()}
	if w.socket, err = net.FileConn(f); err != nil {
		return nil, err
	}
	if a, is := w.client.(*net.TCPAddr); is {
		w.client = &net.TCPAddr{IP: a.IP, Port: a.Port} // gnet reuses the memory of a.Zone
	}
	ctx, w.close = context.WithCancel(ctx)
	context.AfterFunc(ctx, func() { _ = w.socket.Close() })
	// gnet does not expose unsent output, so read its private buffer by reflection.
	// TestHTTPHalfClose fails if gnet changes that field.
	field := reflect.ValueOf(c).Elem().FieldByName("outboundBuffer")
	if field.IsValid() && field.Type() == reflect.TypeFor[elastic.Buffer]() {
		out := (*elastic.Buffer)(field.Addr().UnsafePointer())
		parts, _ := out.Peek(-1) // cannot fail for -1
		for _, b := range parts {
			_, _ = w.Write(b) // the next write reports any error
		}
		out.Release()
	}
	return w, nil
}

func (w *writeOnlySocket) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil || len(b) == 0 {
		return 0, w.err
	}
	if w.unsent = append(w.unsent, b...); len(w.unsent) == len(b) {
		go w.drain(w.unsent)
	}
	return len(b), nil
}

// drain writes w.unsent to the socket until it is empty. The b argument is its initial content.
func (w *writeOnlySocket) drain(b []byte) {
	for len(b) > 0 {
		n, err := w.socket.Write(b)
		w.mu.Lock()
		if w.unsent = w.unsent[n:]; err != nil {
			w.unsent, w.err = nil, err
		}
		b = w.unsent
		w.mu.Unlock()
	}
}

func (w *writeOnlySocket) OutboundBuffered() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.unsent)
}

// Fd returns an invalid descriptor, so that Conn.finish closes the connection without waiting for
// the client.
func (w *writeOnlySocket) Fd() int { return -1 }

func (w *writeOnlySocket) Context() any         { return w.owner }
func (w *writeOnlySocket) RemoteAddr() net.Addr { return w.client }
