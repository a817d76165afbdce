package httpserver

import (
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

// response is the http.ResponseWriter for the current request.
type response struct {
	conn   *conn
	header http.Header
	date   string
	status int
	bare   bool // the request is HEAD, so no body is sent
	old    bool // the request uses HTTP/1.0
	closes bool // close the connection afterwards

	held   *[]byte // the buffered body, if any
	length int     // body bytes written so far
	begun  bool    // the headers have been sent
}

// pooledBytesMax is the largest pooled buffer, and the largest response sent in a single write.
const pooledBytesMax = 64 << 10

var buffers = sync.Pool{New: func() any { return new([]byte) }}

func recycle(b *[]byte) {
	if *b = (*b)[:0]; cap(*b) <= pooledBytesMax {
		buffers.Put(b)
	}
}

func (w *response) begin(now time.Time) {
	clear(w.header)
	*w = response{conn: w.conn, header: w.header, date: w.conn.server.dates.at(now)}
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
	switch w.length += len(b); {
	case w.bare:
	case w.begun:
		err = w.send(b)
	case w.held == nil && w.header["Content-Length"] != nil:
		err = w.sendHead(b)
	default:
		if w.held == nil {
			w.held = buffers.Get().(*[]byte)
		}
		*w.held = append(*w.held, b...)
	}
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// finish sends any part of the response that is still buffered.
func (w *response) finish() {
	switch {
	case w.held != nil:
		_ = w.sendHead(*w.held)
		recycle(w.held)
	case !w.begun:
		_ = w.sendHead(nil)
	}
	if said := w.header["Content-Length"]; said != nil && !w.bare {
		w.closes = w.closes || said[0] != strconv.Itoa(w.length) // a wrong length breaks framing
	}
}

// sendHead sends the status line, the headers and the first part of the body.
func (w *response) sendHead(body []byte) error {
	w.WriteHeader(http.StatusOK)
	w.begun, w.closes = true, !w.conn.body.drain() || w.closes || w.conn.server.closes.Load()
	room := buffers.Get().(*[]byte)
	defer recycle(room)
	*room = w.appendHead(*room)
	if len(*room)+len(body) <= pooledBytesMax {
		*room = append(*room, body...)
		return w.send(*room)
	}
	if err := w.send(*room); err != nil {
		return err
	}
	return w.send(body)
}

func (w *response) send(b []byte) error {
	err := w.conn.send(b)
	w.closes = w.closes || err != nil
	return err
}

func (w *response) appendHead(b []byte) []byte {
	version := "HTTP/1.1 "
	if w.old {
		version = "HTTP/1.0 "
	}
	b = strconv.AppendInt(append(b, version...), int64(w.status), 10)
	b = append(append(append(b, ' '), http.StatusText(w.status)...), "\r\n"...)
	b = appendHeader(b, "Date", w.date)
	for name, values := range w.header {
		for _, value := range values {
			b = appendHeader(b, name, value)
		}
	}
	if w.header["Content-Length"] == nil {
		b = strconv.AppendInt(append(b, "Content-Length: "...), int64(w.length), 10)
		b = append(b, "\r\n"...)
	}
	if w.closes {
		b = appendHeader(b, "Connection", "close")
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

// refuse sends a plain-text error and marks the connection for closing.
func refuse(w *response, status int, text string) {
	w.closes = true
	if status == http.StatusServiceUnavailable {
		w.header.Set("Retry-After", "1")
	}
	http.Error(w, text, status)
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
