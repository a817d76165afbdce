package httpserver

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid/fault"
)

// This file lets an Exchange hold one HTTP/2 request that net/http has parsed. Its functions block,
// so they run on the request's goroutine and never on an event loop.

const (
	// StreamBytes is the approximate memory that net/http uses for an open HTTP/2 stream.
	StreamBytes = 8 << 10

	grpcContentType = "application/grpc"
	grpcPrefixBytes = 5 // the flag and length that precede a gRPC message
)

// IsGRPC reports whether a request is a gRPC call.
func IsGRPC(r *http.Request) bool {
	return r != nil && r.ProtoMajor == 2 &&
		strings.HasPrefix(r.Header.Get("Content-Type"), grpcContentType)
}

// rerouteKey is the context key for the function that implements Reroute.
type rerouteKey struct{}

// Reroute counts a running HTTP/2 request towards the in-flight limit of another path. A handler
// calls it if the request's real target is named in the body. It returns an error for the client if
// that limit is reached.
func Reroute(r *http.Request, path string) error {
	if reroute, ok := r.Context().Value(rerouteKey{}).(func(string) error); ok {
		return reroute(path)
	}
	return nil
}

// NewStream returns an Exchange for one HTTP/2 request. The callback implements Reroute.
func (s *Server) NewStream(r *http.Request, reroute func(path string) error) *Exchange {
	x := s.NewExchange()
	ctx := context.WithValue(context.WithoutCancel(r.Context()), streamKey{}, r.Context())
	x.Request = r.WithContext(context.WithValue(ctx, rerouteKey{}, reroute))
	x.headBytes = StreamBytes + len(r.RequestURI) + len(r.Host)
	for name, values := range r.Header {
		for _, value := range values {
			const entryBytes = 64 // approximate overhead of a map entry
			x.headBytes += entryBytes + len(name) + len(value)
		}
	}
	return x
}

// ReceiveStream buffers the body of an HTTP/2 request. It calls reserve each time before it waits
// for more, and returns false as soon as reserve does. The handler receives any read error.
func (x *Exchange) ReceiveStream(reserve func() bool) bool {
	b, limit := &x.body, int64(x.server.options.BodyBytesMax)
	if IsGRPC(x.Request) {
		limit += grpcPrefixBytes
	}
	in := http.MaxBytesReader(nil, x.Request.Body, limit)
	for x.Request.Body = b; b.err == nil; {
		if b.data.Grow(bytes.MinRead); !reserve() {
			return false
		}
		free := b.data.AvailableBuffer()
		n, err := in.Read(free[:cap(free)])
		b.data.Write(free[:n])
		b.err = err
	}
	return true
}

// SendStream releases an HTTP/2 request's body and sends the response. It returns once the client
// has accepted the response body or the stream has ended.
func (x *Exchange) SendStream(w http.ResponseWriter) {
	body, header := x.ResponseBody(), x.response.header
	trailers := header["Trailer"]
	delete(header, "Trailer")
	for name, values := range header {
		switch {
		case len(body) == 0: // gRPC sends the status of a failed call in the headers
			name = strings.TrimPrefix(name, http.TrailerPrefix)
		case slices.Contains(trailers, name):
			name = http.TrailerPrefix + name
		}
		w.Header()[name] = values
	}
	x.releaseRequest()
	w.WriteHeader(cmp.Or(x.response.status, http.StatusOK))
	if len(body) == 0 {
		return
	}
	// After an error, net/http may still be reading the buffer, so it must not be reused.
	if _, err := w.Write(body); err == nil && http.NewResponseController(w).Flush() == nil {
		x.response.reset()
	}
}

// setGRPCStatus makes an empty response a gRPC error. The text must be printable ASCII without "%".
func (w *response) setGRPCStatus(code fault.Code, text string) {
	w.header.Set("Content-Type", grpcContentType)
	w.header.Set("Grpc-Status", strconv.Itoa(int(code)))
	w.header.Set("Grpc-Message", text)
}

// Flush implements http.Flusher, which grpc-go requires. It does nothing, because a response is
// sent only after its handler has returned.
func (w *response) Flush() {}
