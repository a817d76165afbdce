package httpserver

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/thronggrid/throng/netio/websocket"
)

// serve answers a request, or takes its connection back to an event loop.
func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	c := r.Context().Value(connKey{}).(*conn)
	if strings.EqualFold(r.Header.Get("Upgrade"), "websocket") {
		s.giveBack(w, r, c)
		return
	}
	if forwarded := r.Header.Values("X-Forwarded-For"); len(forwarded) > 0 {
		client, done, err := c.place.Admit(strings.Join(forwarded, ","))
		if err != nil {
			refuse(w, http.StatusServiceUnavailable, err.Error())
			return
		}
		if done != nil {
			defer done()
			r.RemoteAddr = client
		}
	}
	if !r.ProtoAtLeast(1, 1) {
		// net/http passes over a Transfer-Encoding of HTTP/1.0, and takes the body for a request.
		w.Header().Set("Connection", "close")
		if hasBody(r.Method) && r.Header.Get("Content-Length") == "" {
			refuse(w, http.StatusLengthRequired, "say how long the body is: send a Content-Length")
			return
		}
	}
	if len(r.TransferEncoding) > 0 {
		// It may have had a Content-Length too, by which a proxy finds another end: net/http does
		// not tell. So nothing that comes behind it is taken for a request.
		w.Header().Set("Connection", "close")
	}
	w.Header()["Date"] = s.dates.at(time.Now())
	s.options.Handler.ServeHTTP(w, r)
}

// hasBody says whether requests of a method have a body. Proxies that speak HTTP/1.0 send others
// without a Content-Length.
func hasBody(method string) bool {
	return method == http.MethodPost || method == http.MethodPut || method == http.MethodPatch
}

// refuse answers with a sentence. The connection ends then.
func refuse(w http.ResponseWriter, status int, text string) {
	w.Header().Set("Connection", "close")
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	http.Error(w, text, status)
}

// giveBack has an event loop serve a connection, which answers the request: as it came, for
// net/http has checked it.
func (s *Server) giveBack(w http.ResponseWriter, r *http.Request, c *conn) {
	s.mu.Lock()
	if s.shut {
		s.mu.Unlock()
		refuse(w, http.StatusServiceUnavailable, errStopping.Error())
		return
	}
	s.returns.Add(1)
	s.mu.Unlock()
	defer s.returns.Done()
	if r.ContentLength != 0 {
		refuse(w, http.StatusBadRequest, "a request to speak WebSocket has no body")
		return
	}
	var request bytes.Buffer
	fmt.Fprintf(&request, "%s %s %s\r\nHost: %s\r\n", r.Method, r.RequestURI, r.Proto, r.Host)
	_ = r.Header.Write(&request)
	request.WriteString("\r\n")
	_, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		refuse(w, http.StatusBadRequest, "WebSocket begins with HTTP/1.1")
		return
	}
	if buffered.Reader.Buffered() > 0 {
		_, _ = c.Write(websocket.AppendRefusal(nil, http.StatusBadRequest,
			"wait for the answer to a request to speak WebSocket before you send more"))
		_ = c.Close()
		return
	}
	if taken := c.place.Return(c.socket, c.session, request.Bytes()); !taken {
		_ = c.Close()
		return
	}
	c.end(true)
}
