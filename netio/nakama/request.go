package nakama

import (
	"bufio"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/maintenance"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/netio/grpc"
)

// request is an HTTP request together with the state of its API call.
type request struct {
	*http.Request
	api.Call
	w            http.ResponseWriter // nil for a gRPC call
	grpc         *grpc.Call          // nil for a REST request
	bodyBytesMax int64
	// namedKey is the backend's named API key, if any. It has not been checked; see withKey.
	namedKey string
	// These fields measure login latency. They hold the clock, and the time when the whole body had
	// arrived.
	now      func() int64
	received int64
}

func (s *Server) newRequest(w http.ResponseWriter, r *http.Request) *request {
	q := &request{Request: r, w: w, bodyBytesMax: int64(s.options.BodyBytesMax),
		Service: &s.service, Calls: s.options.Calls,
		Peer: grid.Peer{Addr: r.RemoteAddr, Header: r.Header}}
	if q.Rules = s.options.Gate.Rules(); q.Rules != nil && r.URL != nil && r.URL.RawQuery != "" {
		q.GameVersion = r.URL.Query().Get(maintenance.VersionVariable)
	}
	return q
}

// body reads and decompresses the request body. The size limit applies both before and after
// decompression, which stops decompression bombs early.
func (q *request) body() ([]byte, error) {
	if q.ContentLength > q.bodyBytesMax {
		return nil, api.ErrTooLarge
	}
	b, err := q.readBody()
	if q.now != nil {
		q.received = q.now()
	}
	switch {
	case err != nil:
		return nil, bodyError(err)
	case int64(len(b)) > q.bodyBytesMax:
		return nil, api.ErrTooLarge
	}
	return b, nil
}

// preallocBytesMax is the largest Content-Length for which the buffer is allocated in advance.
const preallocBytesMax = 4 << 10

func (q *request) readBody() ([]byte, error) {
	encoding := q.Header.Get("Content-Encoding")
	if n := q.ContentLength; encoding == "" && n > 0 && n <= preallocBytesMax {
		b := make([]byte, n)
		_, err := io.ReadFull(q.Body, b)
		return b, err
	}
	in, err := decompress(http.MaxBytesReader(q.w, q.Body, q.bodyBytesMax), encoding)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(in, q.bodyBytesMax+1))
}

// bodyError converts an error from reading the body to a client error.
func bodyError(err error) error {
	if _, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return api.ErrTooLarge
	}
	if e, ok := errors.AsType[*fault.Error](err); ok {
		return e
	}
	return fault.New(fault.InvalidArgument, "cannot read the body: %v", err)
}

// decompress returns a reader that decompresses a body. An empty body is valid in any encoding.
// As in Nakama, other encodings are ignored, because some clients name their character set here.
func decompress(sent io.Reader, encoding string) (io.Reader, error) {
	encoding = strings.ToLower(strings.TrimSpace(encoding))
	if encoding != gzipped.name && encoding != deflated.name {
		return sent, nil
	}
	in := bufio.NewReader(sent)
	head, err := in.Peek(2)
	switch {
	case len(head) == 0 && err == io.EOF:
		return in, nil
	case encoding == deflated.name && isZlib(head): // the standard form, which many clients ignore
		return zlib.NewReader(in)
	case encoding == deflated.name:
		return flate.NewReader(in), nil
	case string(head) == gzipMagic:
		return gzip.NewReader(in)
	}
	return in, nil // a proxy has decompressed the body, and left the header
}

const gzipMagic = "\x1f\x8b"

// isZlib reports whether head is a zlib header: the deflate method and a valid checksum.
func isZlib(head []byte) bool {
	return len(head) == 2 && head[0]&0x0f == 8 && (int(head[0])<<8|int(head[1]))%31 == 0
}

// isForm reports whether a request is a form submission. Nakama lets a client that can send only
// these call any API method: by default the path's GET method, or else the one in overrideHeader.
func isForm(r *http.Request) bool {
	return r.Method == http.MethodPost &&
		r.Header.Get("Content-Type") == "application/x-www-form-urlencoded"
}

const overrideHeader = "X-Http-Method-Override"

// serveForm routes a form submission with another HTTP method, and its fields as the query.
func (s *Server) serveForm(w http.ResponseWriter, r *http.Request, method string) {
	form, err := io.ReadAll(http.MaxBytesReader(w, r.Body, int64(s.options.BodyBytesMax)))
	if err != nil {
		s.fail(w, r, bodyError(err))
		return
	}
	r.Method, r.URL.RawQuery = method, r.URL.RawQuery+"&"+string(form)
	r.Body, r.ContentLength = http.NoBody, 0
	s.routes.ServeHTTP(w, r)
}

// serveWrongMethod answers a request whose path has no route for its HTTP method.
func (s *Server) serveWrongMethod(w http.ResponseWriter, r *http.Request) {
	if isForm(r) {
		s.serveForm(w, r, http.MethodGet)
		return
	}
	s.fail(w, r, errMethod)
}
