package httpserver

import (
	"context"
	"net/http"
	"sync"
)

// A Watcher wants to know if a request's client leaves while the handler runs.
type Watcher interface {
	// ClientGone must not block. It may be called just after the handler has returned.
	ClientGone()
}

// departure connects an HTTP/1 handler to its connection's event loop. A cancellable context for
// each request would cost too much.
type departure struct {
	mu      sync.Mutex
	gone    bool
	watcher Watcher
}

// ClientGone records that the client has closed the connection. TCP does not tell whether it still
// reads, so closing the sending side counts too.
func (x *Exchange) ClientGone() {
	d := &x.response.departure
	d.mu.Lock()
	defer d.mu.Unlock()
	d.gone = true
	if d.watcher != nil {
		d.watcher.ClientGone()
		d.watcher = nil
	}
}

// streamKey is the context key for the context that ends with an HTTP/2 stream.
type streamKey struct{}

// departureOf returns the departure of an event loop's HTTP/1 request. For any other request, it
// returns a context that ends when the client leaves.
func departureOf(w http.ResponseWriter, r *http.Request) (*departure, context.Context) {
	if stream, is := r.Context().Value(streamKey{}).(context.Context); is {
		return nil, stream
	}
	if own, is := w.(*response); is {
		return &own.departure, nil
	}
	return nil, r.Context()
}

// Watch notifies the watcher if the client of r leaves, or has left, before the response. A request
// has at most one watcher. The handler should call stop before it returns.
func Watch(w http.ResponseWriter, r *http.Request, watcher Watcher) (stop func() bool) {
	d, ctx := departureOf(w, r)
	if d == nil {
		return context.AfterFunc(ctx, watcher.ClientGone)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.gone {
		watcher.ClientGone()
	} else {
		d.watcher = watcher
	}
	return func() bool { return false } // the end of the response removes the watcher
}

// IsGone reports whether the client of r has left.
func IsGone(w http.ResponseWriter, r *http.Request) bool {
	d, ctx := departureOf(w, r)
	if d == nil {
		return ctx.Err() != nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.gone
}
