package websocket

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gobwas/ws"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/internal/proxy"
)

const (
	// HandshakeBytesMax is the maximum size of a WebSocket upgrade request, including its headers.
	// It equals Nakama's limit.
	HandshakeBytesMax = 9 << 10
	// Subprotocol is the WebSocket subprotocol name of Throng's binary protocol. Clients may omit
	// it.
	Subprotocol = "throng.v1"
	// SniffBytes is how many of a connection's first bytes IsHTTP needs to recognize HTTP.
	SniffBytes = 4
)

// IsHTTP reports whether b starts with an HTTP method. A frame of the binary protocol never
// matches: it starts with a big-endian length, and a printable first byte would mean over 512 MiB.
func IsHTTP(b []byte) bool {
	if len(b) < SniffBytes || string(b[:SniffBytes]) == "PROX" { // a PROXY protocol header
		return false
	}
	method, _, _ := bytes.Cut(b[:SniffBytes], []byte(" "))
	return len(method) > 0 && !bytes.ContainsFunc(method, func(c rune) bool {
		return c < ' ' || c > '~' || strings.ContainsRune(`"(),/:;<=>?@[\]{}`, c)
	})
}

// Path returns the path of the HTTP request at the start of b, or nil if b does not hold the whole
// path yet.
func Path(b []byte) []byte {
	line, _, _ := bytes.Cut(b[:min(len(b), HandshakeBytesMax)], []byte("\n"))
	_, rest, _ := bytes.Cut(line, []byte(" "))
	path, _, whole := bytes.Cut(rest, []byte(" "))
	if !whole {
		return nil
	}
	return path
}

// Verdict is the result of a handshake.
type Verdict uint8

// The possible results of a handshake.
const (
	Unfinished Verdict = iota // the request is incomplete
	Upgraded                  // send the response, then exchange WebSocket messages
	Refused                   // send the response, then close the connection
)

// Policy restricts the browser origins that may open a WebSocket.
type Policy struct {
	origins []string // if empty, every origin is allowed
}

// NewPolicy returns a Policy that allows only the given origins, such as "https://game.example", or
// any origin if there are none. Default ports must be omitted. Clients without an Origin header are
// not browsers and are always allowed, and so is the server's own origin.
func NewPolicy(origins []string) (*Policy, error) {
	p := new(Policy)
	for _, o := range origins {
		u, err := url.Parse(o)
		if err != nil || u.Scheme == "" || u.Host == "" ||
			!strings.EqualFold(o, u.Scheme+"://"+u.Host) {
			return nil, fmt.Errorf(
				"the origin %q: want scheme and host, such as https://game.example", o)
		}
		if s := u.Scheme + u.Port(); s == "https443" || s == "http80" {
			return nil, fmt.Errorf("the origin %q: leave out the port, as browsers do", o)
		}
		p.origins = append(p.origins, o)
	}
	return p, nil
}

// Request holds the relevant parts of a WebSocket upgrade request.
type Request struct {
	Target        string // path and query
	Authorization string
	Forwarded     proxy.Forwarding
	Offers        bool // the client offered the subprotocol "throng.v1"
}

// Handshake processes the upgrade request at the start of b, and may modify b. It returns the
// number of bytes consumed and appends the HTTP response to out. The optional accept function can
// reject a valid request by returning a *fault.Error.
func (p *Policy) Handshake(b, out []byte, accept func(*Request) error) (
	v Verdict, used int, response []byte, r *Request,
) {
	r = new(Request)
	end := bytes.Index(b[:min(len(b), HandshakeBytesMax)], []byte("\r\n\r\n"))
	switch used = end + 4; {
	case end < 0 && len(b) >= HandshakeBytesMax:
		return Refused, len(b), AppendRefusal(out, http.StatusRequestHeaderFieldsTooLarge,
			fmt.Sprintf("the headers have more than %d bytes", HandshakeBytesMax)), r
	case end < 0 && !bytes.Contains(b, []byte("\n\n")) && !bytes.Contains(b, []byte("\n\r\n")):
		return Unfinished, 0, out, r
	case end < 0 || !WellFormed(b[:used]):
		return Refused, len(b), AppendRefusal(out, http.StatusBadRequest, cannotRead), r
	}
	normalize(b[:used])
	x := &exchange{in: b[:used], out: out}
	var host string
	var origins []string
	u := ws.Upgrader{
		OnHost: func(value []byte) error {
			host = string(value)
			return nil
		},
		OnRequest: func(target []byte) error {
			r.Target = string(target)
			return nil
		},
		ProtocolCustom: r.chooseProtocol,
		OnHeader: func(key, value []byte) error {
			switch string(key) {
			case "X-Forwarded-For":
				r.Forwarded.For = strings.TrimPrefix(r.Forwarded.For+","+string(value), ",")
			case "Authorization":
				r.Authorization = string(value)
			case "Origin":
				origins = append(origins, string(value))
			default:
				if proxy.IsAlternative(string(key)) {
					r.Forwarded.Other = string(key)
				}
			}
			return checkNoBody(key, value)
		},
		OnBeforeUpgrade: func() (ws.HandshakeHeader, error) {
			err := p.checkOrigins(origins, host)
			if err == nil && accept != nil {
				err = accept(r)
			}
			return nil, err
		},
	}
	if _, err := u.Upgrade(x); err != nil {
		// The upgrade may have failed before the origins were checked.
		err = cmp.Or(p.checkOrigins(origins, host), err)
		status, text := refusal(err)
		return Refused, len(b), appendRefusal(out, status, text, !errors.Is(err, errOrigin)), r
	}
	return Upgraded, used, x.out, r
}

// normalize rewrites, in place, what proxies send and Nakama accepts but gobwas/ws does not. nginx
// forwards in HTTP/1.0 by default, and other proxies add to the client's Connection and Upgrade.
func normalize(head []byte) {
	if line, _, _ := bytes.Cut(head, []byte("\r")); bytes.HasSuffix(line, []byte(" HTTP/1.0")) {
		line[len(line)-1] = '1'
	}
	for line := range bytes.Lines(head) {
		name, value, _ := bytes.Cut(bytes.TrimRight(line, "\r\n"), []byte(":"))
		if bytes.EqualFold(name, []byte("Connection")) {
			keepToken(name, value, "upgrade")
		} else if bytes.EqualFold(name, []byte("Upgrade")) {
			keepToken(name, value, "websocket")
		}
	}
}

// keepToken reduces a header's list of values to the token. If the list does not have the token, it
// renames the header so that it is ignored.
func keepToken(name, list []byte, token string) {
	for one := range bytes.SplitSeq(list, []byte(",")) {
		if bytes.EqualFold(bytes.TrimSpace(one), []byte(token)) {
			for i := copy(list, token); i < len(list); i++ {
				list[i] = ' '
			}
			return
		}
	}
	name[0] = 'X'
}

// chooseProtocol reads a Sec-WebSocket-Protocol header. Unlike the parser in gobwas/ws it accepts
// any value, because the default socket of Nakama's .NET SDK sends an empty header.
func (r *Request) chooseProtocol(offered []byte) (chosen string, valid bool) {
	for name := range bytes.SplitSeq(offered, []byte(",")) {
		if string(bytes.TrimSpace(name)) == Subprotocol {
			r.Offers = true
			return Subprotocol, true
		}
	}
	return "", true
}

// WellFormed reports whether all header lines end in CRLF and none is folded. Otherwise a proxy
// might parse the headers differently.
func WellFormed(head []byte) bool {
	for i, c := range head {
		switch c {
		case '\n':
			if i == 0 || head[i-1] != '\r' {
				return false
			}
			if i+1 < len(head) && (head[i+1] == ' ' || head[i+1] == '\t') {
				return false
			}
		case '\r':
			if i+1 == len(head) || head[i+1] != '\n' {
				return false
			}
		case 0:
			return false
		}
	}
	return true
}

const cannotRead = "the request cannot be read"

var errBody = errors.New("a WebSocket upgrade must not have a body")

var errOrigin = errors.New("pages of this origin may not connect: see --websocket-origins")

// checkNoBody rejects the headers that announce a body, which gobwas/ws ignores.
func checkNoBody(key, value []byte) error {
	switch string(key) {
	case "Content-Length":
		if string(value) != "0" {
			return errBody
		}
	case "Transfer-Encoding":
		return errBody
	}
	return nil
}

// checkOrigins validates the Origin headers of a request for the given host.
func (p *Policy) checkOrigins(origins []string, host string) error {
	if len(p.origins) == 0 {
		return nil
	}
	// React Native on Android sends the server's own origin.
	allowed := append([]string{"http://" + host, "https://" + host}, p.origins...)
	for _, origin := range origins {
		matches := func(other string) bool { return strings.EqualFold(origin, other) }
		if !slices.ContainsFunc(allowed, matches) {
			return errOrigin
		}
	}
	return nil
}

// exchange is an in-memory io.ReadWriter that supplies the request and collects the response.
type exchange struct{ in, out []byte }

func (x *exchange) Read(b []byte) (int, error) {
	if len(x.in) == 0 {
		return 0, io.EOF
	}
	n := copy(b, x.in)
	x.in = x.in[n:]
	return n, nil
}

func (x *exchange) Write(b []byte) (int, error) {
	x.out = append(x.out, b...)
	return len(b), nil
}

// refusal converts an upgrade error to an HTTP status and message.
func refusal(err error) (status int, text string) {
	var refused *fault.Error
	switch {
	case errors.As(err, &refused):
		return refused.Code.HTTP(), refused.Message
	case errors.Is(err, errOrigin):
		return http.StatusForbidden, err.Error()
	case errors.Is(err, ws.ErrHandshakeBadMethod):
		return http.StatusMethodNotAllowed, "this port speaks WebSocket, which begins with GET"
	case errors.Is(err, ws.ErrHandshakeUpgradeRequired):
		return http.StatusUpgradeRequired, "this port speaks version 13 of WebSocket"
	case errors.Is(err, ws.ErrHandshakeBadUpgrade):
		return http.StatusUpgradeRequired,
			"this port, client_addr, speaks the protocol of Throng, over TCP or WebSocket: " +
				"it has no pages; those for operators are at http_addr"
	case errors.Is(err, ws.ErrHandshakeBadProtocol):
		return http.StatusBadRequest, "WebSocket requires HTTP/1.1"
	case errors.Is(err, errBody):
		return http.StatusBadRequest, err.Error()
	case errors.Is(err, ws.ErrHandshakeBadHost), errors.Is(err, ws.ErrHandshakeBadConnection),
		errors.Is(err, ws.ErrHandshakeBadSecKey), errors.Is(err, ws.ErrHandshakeBadSecVersion):
		return http.StatusBadRequest, err.Error()
	}
	return http.StatusBadRequest, cannotRead
}

// AppendRefusal appends an HTTP error that closes the connection. Any web page may read it.
func AppendRefusal(b []byte, status int, text string) []byte {
	return appendRefusal(b, status, text, true)
}

func appendRefusal(b []byte, status int, text string, anyOrigin bool) []byte {
	b = fmt.Appendf(b, "HTTP/1.1 %d %s\r\n", status, http.StatusText(status))
	if anyOrigin {
		b = append(b, "Access-Control-Allow-Origin: *\r\n"...)
	}
	switch status {
	case http.StatusMethodNotAllowed:
		b = append(b, "Allow: GET\r\nConnection: close\r\n"...)
	case http.StatusUpgradeRequired:
		b = append(b, "Upgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"+
			"Connection: Upgrade, close\r\n"...)
	case http.StatusServiceUnavailable:
		b = append(b, "Retry-After: 1\r\nAccess-Control-Expose-Headers: Retry-After\r\n"+
			"Connection: close\r\n"...)
	default:
		b = append(b, "Connection: close\r\n"...)
	}
	return fmt.Appendf(b, "Content-Type: text/plain; charset=utf-8\r\n"+
		"Content-Length: %d\r\n\r\n%s\n", len(text)+1, text)
}
