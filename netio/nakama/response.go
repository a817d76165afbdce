package nakama

import (
	"bytes"
	"errors"
	"net/http"
	"strconv"
	"sync"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	api "github.com/thronggrid/throng/grid/nakama"
)

// failure is the body of an error response.
type failure struct {
	Code    int32  `json:"code"`
	Message string `json:"message"`
	Reason  string `json:"reason,omitempty"` // only for the errors that Nakama does not have
}

func failureOf(e *fault.Error) failure {
	f := failure{Code: e.Number(), Message: e.Message}
	if errors.Is(e, maintenance.ErrClosed) || errors.Is(e, maintenance.ErrOutdated) {
		f.Reason = e.Reason
	}
	return f
}

// fail writes an error response.
func (s *Server) fail(w http.ResponseWriter, r *http.Request, err error) {
	e := s.clientError(r, err)
	if e.Code == fault.Unauthenticated {
		w.Header().Set("Www-Authenticate", e.Message)
	}
	setRetryAfter(w, e)
	s.answer(w, r, e.Code.HTTP(), failureOf(e))
}

// clientError returns the error that a client receives. Internal errors are logged and replaced
// with a generic message.
func (s *Server) clientError(r *http.Request, err error) *fault.Error {
	e := *fault.Of(s.options.Calls.NoteError(err))
	switch e.Code {
	case fault.Internal, fault.DataLoss, fault.Unknown:
		if e.Thrown {
			break
		}
		s.options.Logger.Error("Nakama API request failed",
			"method", r.Method, "path", r.URL.Path, "error", err)
		e.Message = "Internal server error. See the server log."
	}
	if e.Unknown { // the .NET SDK would repeat the write after a 5xx status
		e.Code, e.Retry = fault.Aborted, 0
	}
	return &e
}

// retryAfter returns the number of seconds after which a client should retry. It returns "" unless
// the request had no effect and may succeed later.
func retryAfter(e *fault.Error) string {
	if !e.Unknown && (e.Retry > 0 || e.Code == fault.Unavailable && !e.Thrown) {
		return strconv.Itoa(int(e.Retry.Seconds() + 1))
	}
	return ""
}

func setRetryAfter(w http.ResponseWriter, e *fault.Error) {
	if seconds := retryAfter(e); seconds != "" {
		w.Header().Set("Retry-After", seconds)
		w.Header().Set("Access-Control-Expose-Headers", "Retry-After")
	}
}

// answer writes v as JSON. If v is nil, the body is empty.
func (s *Server) answer(w http.ResponseWriter, r *http.Request, status int, v any) {
	if v == nil {
		w.WriteHeader(status)
		return
	}
	buffer := buffers.Get().(*[bufferBytes]byte)
	defer buffers.Put(buffer)
	body, err := api.EncodeJSON(buffer[:0], v)
	if err != nil { // unreachable: all reply types can be encoded
		s.options.Logger.Error("encode Nakama API response", "path", r.URL.Path, "error", err)
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	send(w, r, status, isJSON, body)
}

// send writes a response, compressed if it is large and the client accepts compression.
func send(w http.ResponseWriter, r *http.Request, status int, contentType []string, body []byte) {
	h := w.Header()
	h["Content-Type"], h["Vary"] = contentType, varyByEncoding
	if len(body) >= compressBytesMin {
		if p := compressionFor(r.Header.Get("Accept-Encoding")); p != nil {
			h["Content-Encoding"] = []string{p.name}
			w.WriteHeader(status)
			p.compress(w, body)
			return
		}
	}
	w.WriteHeader(status) // the HTTP server sets Content-Length
	_, _ = w.Write(body)  // an error means that the client is gone
}

// bufferBytes is the size of the pooled buffers for encoding replies.
const bufferBytes = 64 << 10

var buffers = sync.Pool{New: func() any { return new([bufferBytes]byte) }}

// Header values that all responses share. They must not be modified.
var (
	neverCached    = []string{"no-store, no-cache, must-revalidate"}
	isJSON         = []string{"application/json"}
	varyByEncoding = []string{"Accept-Encoding"}
)

// largeRepliesMax is the number of potentially large replies that can be built concurrently.
const largeRepliesMax = 16

// objectRepliesMax is the same limit for reads of one object. Their replies are smaller, and the
// more of them run at once, the more share a database statement.
const objectRepliesMax = 4 * largeRepliesMax

// limitLarge calls a function that builds a method's reply. If the reply can be large, concurrency
// is limited to bound memory use. The body has already been read, so a slow client cannot hold up
// others.
func (s *Server) limitLarge(m *api.Method, c *api.Call, request any, build func() error) error {
	if !m.Large {
		return build()
	}
	if api.ReadsOneObject(request, s.options.Calls.StateLimits()) {
		return s.objectReplies.Do(c.Context(), build)
	}
	return s.largeReplies.Do(c.Context(), build)
}

// encodeLarge runs a method and encodes its reply as JSON, both within limitLarge.
func (s *Server) encodeLarge(m *api.Method, c *api.Call, request any) (any, error) {
	var b []byte
	err := s.limitLarge(m, c, request, func() error {
		reply, err := m.Handle(c, request)
		if err == nil {
			buffer := buffers.Get().(*[bufferBytes]byte)
			defer buffers.Put(buffer)
			if b, err = api.EncodeJSON(buffer[:0], reply); len(b) <= bufferBytes {
				b = bytes.Clone(b)
			}
		}
		return err
	})
	return encoded(b), err
}

// encoded is a reply that is already JSON.
type encoded []byte

func (e encoded) AppendJSON([]byte) []byte { return e }
