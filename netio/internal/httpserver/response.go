package httpserver

import (
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid/fault"
)

// response is the http.ResponseWriter for the current request.
type response struct {
	header http.Header
	status int
	bare   bool // the request is HEAD, so no body is sent
	old    bool // the request uses HTTP/1.0

	held   *[]byte // the buffered body, if any
	length int     // body bytes written so far

	departure departure
}

// pooledBytesMax is the largest response buffer that is reused.
const pooledBytesMax = 64 << 10

var buffers = sync.Pool{New: func() any { return new([]byte) }}

// reset discards the status, headers and body.
func (w *response) reset() {
	if b := w.held; b != nil && cap(*b) <= pooledBytesMax {
		*b = (*b)[:0]
		buffers.Put(b)
	}
	clear(w.header)
	w.status, w.held, w.length = 0, nil, 0
}

// Header implements http.ResponseWriter.
func (w *response) Header() http.Header { return w.header }

// WriteHeader implements http.ResponseWriter.
func (w *response) WriteHeader(status int) {
	if w.status == 0 {
		w.status = status
	}
}

// Write implements http.ResponseWriter.
func (w *response) Write(b []byte) (n int, err error) {
	if w.length += len(b); !w.bare {
		if w.held == nil {
			w.held = buffers.Get().(*[]byte)
		}
		*w.held = append(*w.held, b...)
	}
	return len(b), nil
}

// ResponseBody returns the body of the response, which is valid until EndResponse.
func (x *Exchange) ResponseBody() []byte {
	if x.response.held == nil {
		return nil
	}
	return *x.response.held
}

// BeginResponse releases the request, and appends the response's status line and headers to b.
func (x *Exchange) BeginResponse(b []byte) []byte {
	x.releaseRequest()
	w := &x.response
	w.WriteHeader(http.StatusOK)
	delete(w.header, "Content-Length") // a wrong length from the handler would break framing
	version := "HTTP/1.1 "
	if w.old {
		version = "HTTP/1.0 "
	}
	b = strconv.AppendInt(append(b, version...), int64(w.status), 10)
	b = append(append(append(b, ' '), http.StatusText(w.status)...), "\r\n"...)
	b = appendHeader(b, "Date", x.server.dates.at(time.Now()))
	for name, values := range w.header {
		for _, value := range values {
			b = appendHeader(b, name, value)
		}
	}
	b = strconv.AppendInt(append(b, "Content-Length: "...), int64(w.length), 10)
	b = append(b, "\r\n"...)
	if x.Closes() {
		b = appendHeader(b, "Connection", "close")
	} else if w.old {
		b = appendHeader(b, "Connection", "keep-alive")
	}
	return append(b, "\r\n"...)
}

// appendHeader appends a header line, replacing control characters to prevent header injection.
func appendHeader(b []byte, name, value string) []byte {
	b = append(append(append(b, name...), ": "...), value...)
	for i := len(b) - len(value); i < len(b); i++ {
		if b[i] < ' ' && b[i] != '\t' {
			b[i] = ' '
		}
	}
	return append(b, "\r\n"...)
}

// Reject sets a plain-text error as the connection's last response. It returns Rejected. A gRPC
// call fails with UNAVAILABLE instead.
func (x *Exchange) Reject(status int, text string) Step {
	x.DropInput()
	x.response.beginRefusal(status == http.StatusServiceUnavailable)
	if IsGRPC(x.Request) {
		x.response.setGRPCStatus(fault.Unavailable, text)
	} else {
		http.Error(&x.response, text, status)
	}
	return Rejected
}

// Shed replaces the response with an error in the JSON format of Nakama's API. It asks for a retry
// unless the code is fault.Aborted. The text must be printable ASCII. The connection stays open,
// because reconnecting would add to the load. A gRPC call gets the error as its status.
func (x *Exchange) Shed(code fault.Code, text string) {
	w := &x.response
	w.beginRefusal(code != fault.Aborted)
	if IsGRPC(x.Request) {
		w.setGRPCStatus(code, text)
		return
	}
	w.header.Set("Content-Type", "application/json")
	w.WriteHeader(code.HTTP())
	fmt.Fprintf(w, `{"code":%d,"message":%q}`, code, text)
}

// beginRefusal empties the response, and sets the headers that let a web page read an error.
func (w *response) beginRefusal(retry bool) {
	w.reset()
	w.header.Set("Access-Control-Allow-Origin", "*")
	if retry {
		w.header.Set("Retry-After", "1")
		w.header.Set("Access-Control-Expose-Headers", "Retry-After")
	}
}

// dates caches the Date header, which is formatted once a second.
type dates struct{ latest atomic.Pointer[date] }

type date struct {
	second int64
	header string
}

func (d *dates) at(now time.Time) string {
	l := d.latest.Load()
	if l == nil || l.second != now.Unix() {
		l = &date{now.Unix(), now.UTC().Format(http.TimeFormat)}
		d.latest.Store(l)
	}
	return l.header
}
