package httpserver

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
)

const (
	HeaderBytesMax  = 20 << 10 // size limit of the request line and headers together
	headerLineBytes = 96       // approximate memory used by a parsed header, besides its text

	malformed = "the request is malformed or incomplete"
)

// readHead parses the request line and headers once they are complete. It returns Ready if the body
// can be received next.
func (x *Exchange) readHead() Step {
	b := bytes.TrimLeft(x.in.Bytes(), "\r\n") // some clients end a body with an empty line
	if x.in.Next(x.in.Len() - len(b)); len(b) == 0 {
		return Idle
	}
	size := headSize(b[:min(len(b), HeaderBytesMax)], x.scanned)
	switch {
	case size > 0:
	case len(b) >= HeaderBytesMax:
		return x.Reject(http.StatusRequestHeaderFieldsTooLarge, "the request headers are too large")
	case x.ended:
		return x.Reject(http.StatusBadRequest, malformed)
	default:
		x.scanned = max(0, len(b)-len("\n\r"))
		return Incomplete
	}
	head := x.in.Next(size)
	x.scanned, x.headBytes = 0, size+headerLineBytes*bytes.Count(head, []byte("\n"))
	if r := x.parser.parse(string(head)); r != nil {
		return x.begin(r)
	}
	x.parser.reset()
	r, err := parseHead(head)
	switch {
	case err == nil:
		return x.begin(r)
	case strings.HasPrefix(err.Error(), "unsupported transfer encoding"):
		return x.Reject(http.StatusNotImplemented, "only chunked transfer encoding is supported")
	}
	return x.Reject(http.StatusBadRequest, malformed)
}

// headSize returns the offset after the first empty line in b, or 0 if b has none. The search
// starts at the given offset.
func headSize(b []byte, at int) int {
	for {
		i := bytes.IndexByte(b[at:], '\n')
		if i < 0 {
			return 0
		}
		if at += i + 1; at < len(b) && b[at] == '\r' {
			at++
		}
		if at < len(b) && b[at] == '\n' {
			return at + 1
		}
	}
}

// headReader presents a byte slice to http.ReadRequest.
type headReader struct {
	source   bytes.Reader
	buffered bufio.Reader
}

var headReaders = sync.Pool{New: func() any { return new(headReader) }}

// parseHead parses a request line and headers, which must fill head exactly.
func parseHead(head []byte) (*http.Request, error) {
	h := headReaders.Get().(*headReader)
	defer headReaders.Put(h)
	h.source.Reset(head)
	h.buffered.Reset(&h.source)
	r, err := http.ReadRequest(&h.buffered)
	if err == nil && h.source.Len()+h.buffered.Buffered() > 0 {
		return nil, errors.New("the headers end before the empty line")
	}
	return r, err
}

// begin validates r and makes it the current request.
func (x *Exchange) begin(r *http.Request) Step {
	x.Request = r
	x.response.old, x.response.bare = !r.ProtoAtLeast(1, 1), r.Method == http.MethodHead
	if status, text := check(r); status != http.StatusOK {
		return x.Reject(status, text)
	}
	switch {
	case !x.server.isHandshake(r):
	case r.ContentLength != 0:
		return x.Reject(http.StatusBadRequest, "a WebSocket upgrade must not have a body")
	case x.in.Len() > 0 || x.ended:
		return x.Reject(http.StatusBadRequest,
			"wait for the WebSocket upgrade response before sending more")
	default:
		return Upgrade
	}
	// Close after chunked and HTTP/1.0 requests to prevent request smuggling. net/http hides a
	// chunked request's Content-Length and ignores an HTTP/1.0 request's Transfer-Encoding. In both
	// cases a proxy could disagree about where the request ends.
	chunked := len(r.TransferEncoding) > 0
	x.closes = r.Close || chunked || x.response.old
	if r.ContentLength == 0 {
		return Ready
	}
	r.Body, x.body.limit = &x.body, x.server.options.BodyBytesMax
	if chunked {
		x.body.next = sizeLine
	} else {
		x.body.expect(r.ContentLength)
	}
	if r.Header["Expect"] != nil && !x.response.old && x.body.err == nil {
		return Continue
	}
	return Ready
}

// check validates a parsed request. It returns StatusOK if the request is valid.
func check(r *http.Request) (status int, text string) {
	for name := range r.Header {
		if strings.IndexByte(name, ' ') >= 0 { // a proxy may have parsed this header differently
			return http.StatusBadRequest, "the name of a header has a space"
		}
	}
	switch expect := r.Header["Expect"]; {
	case r.ProtoMajor != 1:
		return http.StatusHTTPVersionNotSupported, "speak HTTP/1.1"
	case r.ProtoMinor > 0 && r.Host == "":
		return http.StatusBadRequest, "the header Host is missing"
	case r.ProtoMinor == 0 && hasBody(r.Method) && r.Header.Get("Content-Length") == "":
		return http.StatusLengthRequired, "the request needs a Content-Length header"
	case expect != nil && !strings.EqualFold(expect[0], "100-continue"):
		return http.StatusExpectationFailed, "only Expect: 100-continue is supported"
	}
	return http.StatusOK, ""
}

// hasBody reports whether requests with this method carry a body. HTTP/1.0 proxies omit
// Content-Length for other methods.
func hasBody(method string) bool {
	return method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch
}

// UpgradeRequest encodes the current request again, as input for the WebSocket handshake.
func (x *Exchange) UpgradeRequest() []byte {
	var b bytes.Buffer
	r := x.Request
	fmt.Fprintf(&b, "%s %s %s\r\nHost: %s\r\n", r.Method, r.RequestURI, r.Proto, r.Host)
	_ = r.Header.Write(&b)
	b.WriteString("\r\n")
	return b.Bytes()
}
