// Package grpc serves unary gRPC methods as an http.Handler, using grpc-go for message framing,
// gzip and status codes. Methods receive and return encoded messages. Package netio/nakama derives
// them from the API's method table.
//
// A call runs to its end even if the client cancels it or its deadline passes, as a REST request
// does. ServeHTTP returns only then, so the HTTP server's limit on requests in flight also bounds
// the calls that clients have abandoned.
//
// A Server is safe for concurrent use. A panic in a method is logged and fails only that call.
package grpc

import (
	"context"
	"log/slog"
	"net/http"
	"runtime/debug"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	_ "google.golang.org/grpc/encoding/gzip" // accept compressed requests
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/thronggrid/throng/grid/fault"
)

// Method serves one call and returns the encoded reply. The code and message of its error are sent
// to the client unchanged.
type Method func(*Call) (reply []byte, err error)

// Call is one gRPC call in progress.
type Call struct {
	Request *http.Request // its headers are the call's metadata
	stream  grpc.ServerStream
}

// Message returns the decompressed request message. Call it at most once. If it fails, the error
// has already been sent to the client, and the method must return.
func (c *Call) Message() (b []byte, err error) {
	if err := c.stream.RecvMsg(&b); err != nil {
		return nil, fault.New(fault.InvalidArgument, "cannot read the request message: %v", err)
	}
	return b, nil
}

// SetTrailer adds metadata that is sent with the call's status.
func (c *Call) SetTrailer(name, value string) { c.stream.SetTrailer(metadata.Pairs(name, value)) }

// Options configures New. All fields are required.
type Options struct {
	Service         string            // the full name, such as nakama.api.Nakama
	Methods         map[string]Method // by name
	MessageBytesMax int               // size limit of a request, before and after decompression
	Logger          *slog.Logger
}

// Server serves one gRPC service. It has no goroutines between calls and need not be closed.
type Server struct{ server *grpc.Server }

// New returns a Server.
func New(o Options) *Server {
	service := &grpc.ServiceDesc{ServiceName: o.Service}
	for name, m := range o.Methods {
		// Unlike a MethodDesc, a StreamDesc lets the method authenticate the client before the
		// request is decompressed. The two are the same on the wire.
		service.Streams = append(service.Streams,
			grpc.StreamDesc{StreamName: name, Handler: m.streamHandler(o.Logger)})
	}
	s := grpc.NewServer(grpc.ForceServerCodecV2(rawCodec{}), grpc.MaxRecvMsgSize(o.MessageBytesMax))
	s.RegisterService(service, nil)
	return &Server{s}
}

// requestKey is the context key for a call's *http.Request.
type requestKey struct{}

// ServeHTTP implements http.Handler. The request must use HTTP/2, and w must be an http.Flusher.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	r.Header.Del("Grpc-Timeout") // the client enforces its own deadline
	ctx := context.WithValue(context.WithoutCancel(r.Context()), requestKey{}, r)
	s.server.ServeHTTP(w, r.WithContext(ctx))
}

func (m Method) streamHandler(log *slog.Logger) grpc.StreamHandler {
	return func(_ any, stream grpc.ServerStream) (err error) {
		defer func() {
			if cause := recover(); cause != nil {
				log.Error("panic while serving a gRPC call",
					"cause", cause, "stack", string(debug.Stack()))
				// The call may have had an effect, and SDKs repeat a call after INTERNAL.
				err = status.Error(codes.Aborted, "Internal server error. See the server log.")
			}
		}()
		reply, err := m(&Call{stream.Context().Value(requestKey{}).(*http.Request), stream})
		if err != nil {
			e := fault.Of(err)
			return status.Error(codes.Code(e.Number()), e.Message)
		}
		return stream.SendMsg(reply)
	}
}

// rawCodec passes encoded messages through grpc-go unchanged.
type rawCodec struct{}

func (rawCodec) Name() string { return "proto" }

func (rawCodec) Marshal(v any) (mem.BufferSlice, error) {
	return mem.BufferSlice{mem.SliceBuffer(v.([]byte))}, nil
}

func (rawCodec) Unmarshal(data mem.BufferSlice, v any) error {
	*v.(*[]byte) = data.Materialize()
	return nil
}
