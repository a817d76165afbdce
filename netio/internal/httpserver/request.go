package httpserver

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/thronggrid/throng/netio/websocket"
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
	case x.ended, startsBadly(b):
		return x.Reject(http.StatusBadRequest, malformed)
	default:
		x.scanned = max(0, len(b)-len("\n\r"))
		return Incomplete
	}
	head := x.in.Next(size)
	x.scanned, x.headBytes = 0, size+headerLineBytes*bytes.Count(head, []byte("\n"))
	if r := x.parser.parse(string(head)); r != nil {
		return x.begin(r, nil) // an ordinary head needs no second look
	}
	x.parser.reset()
	r, err := parseHead(head)
	switch {
	case err == nil:
		return x.begin(r, head)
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

// startsBadly reports whether b's first line is complete and cannot be a request line.
func startsBadly(b []byte) bool {
	line, _, complete := bytes.Cut(b, []byte("\n"))
	return complete && !bytes.Contains(line, []byte(" HTTP/"))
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

// begin validates r and makes it the current request. The head is r's text, or nil if it is simple.
func (x *Exchange) begin(r *http.Request, head []byte) Step {
	x.Request = r
	x.response.old, x.response.bare = !r.ProtoAtLeast(1, 1), r.Method == http.MethodHead
	if status, text := check(r, head); status != http.StatusOK {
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
	x.closes = r.Close || isAmbiguous(r, head) || x.mayHaveUnsizedBody(r)
	if r.ContentLength == 0 {
		return Ready
	}
	r.Body, x.body.limit = &x.body, x.server.options.BodyBytesMax
	if r.TransferEncoding != nil {
		x.body.next = sizeLine
	} else {
		x.body.expect(r.ContentLength)
	}
	if r.Header.Get("Expect") != "" && !x.response.old && x.body.err == nil {
		return Continue
	}
	return Ready
}

// isAmbiguous reports whether a proxy could disagree about where a request ends. The connection
// closes after such a request, so that no other can be smuggled behind it. net/http hides a chunked
// request's Content-Length and an HTTP/1.0 request's Transfer-Encoding, so this looks at the head.
func isAmbiguous(r *http.Request, head []byte) bool {
	return !websocket.WellFormed(head) ||
		r.TransferEncoding != nil && hasHeader(head, "Content-Length") ||
		r.ProtoMinor == 0 && hasHeader(head, "Transfer-Encoding")
}

// mayHaveUnsizedBody reports whether an HTTP/1.0 request without a length may be followed by a
// body, which must not be parsed as another request. HTTP/1.0 clients do not pipeline.
func (x *Exchange) mayHaveUnsizedBody(r *http.Request) bool {
	return r.ProtoMinor == 0 && r.Header["Content-Length"] == nil &&
		(x.in.Len() > 0 || r.Method != http.MethodGet && r.Method != http.MethodHead)
}

// check validates a parsed request. It returns StatusOK if the request is valid.
func check(r *http.Request, head []byte) (status int, text string) {
	for name := range r.Header {
		if strings.IndexByte(name, ' ') >= 0 { // a proxy may have parsed this header differently
			return http.StatusBadRequest, "the name of a header has a space"
		}
	}
	switch expect := r.Header["Expect"]; {
	case r.ProtoMajor != 1:
		return http.StatusHTTPVersionNotSupported, "speak HTTP/1.1"
	case r.ProtoMinor > 0 && r.Host == "" && r.Method != http.MethodConnect &&
		!hasHeader(head, "Host"):
		return http.StatusBadRequest, "the header Host is missing"
	case r.ProtoMinor == 0 && r.ContentLength == 0 && hasHeader(head, "Transfer-Encoding"):
		return http.StatusLengthRequired, "the request needs a Content-Length header"
	case expect != nil && expect[0] != "" &&
		!strings.Contains(strings.ToLower(expect[0]), "100-continue"):
		return http.StatusExpectationFailed, "only Expect: 100-continue is supported"
	}
	return http.StatusOK, ""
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
