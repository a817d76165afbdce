package abuse

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/wire"
)

const (
	upgradeLines = "Host: throng\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n" +
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n"
	upgradeRequest = "GET / HTTP/1.1\r\n" + upgradeLines + "\r\n"
)

// exchangeRaw sends request to addr and returns all bytes received until the connection closes.
func (a *abuser) exchangeRaw(addr, request string) []byte {
	a.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		a.Fatal(err)
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(program.Patience))
	if a.tls != nil && addr == a.addr {
		c = tls.Client(c, a.tls)
	}
	if _, err := io.WriteString(c, request); err != nil && !closedByPeer(err) {
		a.Fatal(err)
	}
	said, err := io.ReadAll(c)
	if err != nil && !closedByPeer(err) {
		a.Errorf("%.80q: answered with %.200q, %v", request, said, err)
	}
	return said
}

var statusLine = regexp.MustCompile(`HTTP/1\.1 ([0-9]{3})`)

func statuses(said []byte) (all []string) {
	for _, m := range statusLine.FindAllSubmatch(said, -1) {
		all = append(all, string(m[1]))
	}
	return all
}

// smuggle tries request smuggling on the client port. Some of its HTTP requests are ambiguous, and some have a binary
// protocol frame appended. The server must answer each request once, ignore the frame and close the connection.
func smuggle(a *abuser) {
	h := aHello(a.user())
	hello := string(frameOf(wire.KindHello, 1, h.Append(nil)))
	const bad, get, last = "400", "GET / HTTP/1.1\r\n", "Host: x\r\nConnection: close\r\n"
	for what, c := range map[string]struct{ request, status string }{
		"a body":             {"POST / HTTP/1.1\r\n" + last + "Content-Length: 5\r\n\r\nhello", "501"},
		"an upgrade, a body": {get + upgradeLines + "Content-Length: 9\r\n\r\n" + hello, bad},
		"two lengths": {get + upgradeLines +
			"Content-Length: 0\r\nTransfer-Encoding: chunked\r\n\r\n" + hello, bad},
		"a request behind":    {get + "Host: x\r\n\r\n" + upgradeRequest + hello, "200 400"},
		"one behind upgrade":  {upgradeRequest + get + "Host: x\r\n\r\n", "101"},
		"a frame behind":      {get + "Host: x\r\n\r\n" + hello + "\r\n\r\n", "200 400"},
		"a frame, upgraded":   {upgradeRequest + hello, "101"},
		"a bare LF":           {get + strings.Replace(upgradeLines, "\r\n", "\n", 1) + "\r\n" + hello, bad},
		"a bare CR":           {get + "Host: x\rUpgrade: y\r\n" + upgradeLines + "\r\n" + hello, bad},
		"a folded line":       {get + "X: y\r\n Upgrade: z\r\n" + upgradeLines + "\r\n" + hello, bad},
		"a zero":              {get + "X: \x00\r\n" + upgradeLines + "\r\n" + hello, bad},
		"a long head":         {get + "X: " + strings.Repeat("y", 10_000) + "\r\n" + upgradeLines + "\r\n", "431"},
		"HTTP/1.0":            {"GET / HTTP/1.0\r\n" + upgradeLines + "\r\n" + hello, "101"},
		"an absolute address": {"GET http://x/ HTTP/1.1\r\n" + last + "\r\n" + hello, "200"},
		"a lower-case method": {"get / HTTP/1.1\r\n" + last + "\r\n" + hello, "501"},
		"CONNECT":             {"CONNECT x:80 HTTP/1.1\r\n" + last + "\r\n" + hello, "404"},
	} {
		said := a.exchangeRaw(a.addr, c.request)
		if got := statuses(said); !slices.Equal(got, strings.Fields(c.status)) {
			a.Errorf("%s: answered with %v, want %s: %.200q", what, got, c.status, said)
		}
		// The server sends its name only after a successful login, so finding the name proves that the appended login
		// frame was processed.
		if bytes.Contains(said, []byte("throng/")) {
			a.Errorf("%s: a frame behind it was served: %.200q", what, said)
		}
	}
	a.checkHealthy()
}

// smuggleAPI tries request smuggling on the HTTP API by sending requests with an ambiguous body length. The server must
// neither read such a body to its end nor answer a second request hidden behind it.
func smuggleAPI(a *abuser) {
	const get, login = "GET /healthcheck HTTP/1.1\r\nHost: x\r\n",
		"POST /v2/account/authenticate/custom HTTP/1.1\r\nHost: x\r\nAuthorization: Basic ZGVmYXVsdGtleTo=\r\n"
	hidden := get + "Connection: close\r\n\r\n"
	for what, c := range map[string]struct {
		request string
		want    []string
	}{
		"two requests": {get + "\r\n" + hidden, []string{"200", "200"}},
		"two kinds of length": {get + "Content-Length: 70\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n" +
			hidden, []string{"200"}},
		"two lengths":            {get + "Content-Length: 0\r\nContent-Length: 5\r\n\r\n" + hidden, []string{"400"}},
		"a space before a colon": {get + "Content-Length : 5\r\n\r\n" + hidden, []string{"400"}},
		"a length below 0":       {get + "Content-Length: -1\r\n\r\n" + hidden, []string{"400"}},
		"a length of 67 bits":    {get + "Content-Length: 99999999999999999999\r\n\r\n" + hidden, []string{"400"}},
		"an unknown coding":      {get + "Transfer-Encoding: gzip\r\n\r\n" + hidden, []string{"501"}},
		"a chunk of 72 bits": {login + "Transfer-Encoding: chunked\r\n\r\nffffffffffffffffff\r\n" + hidden,
			[]string{"400"}},
		"a gibibyte":  {login + "Content-Length: 1073741824\r\n\r\n{" + strings.Repeat(" ", 300<<10), []string{"400"}},
		"a long head": {get + "X: " + strings.Repeat("y", 40<<10) + "\r\n\r\n" + hidden, []string{"431"}},
	} {
		if said := a.exchangeRaw(a.addr, c.request); !slices.Equal(statuses(said), c.want) {
			a.Errorf("%s: answered with %v, want %v: %.200q", what, statuses(said), c.want, said)
		}
	}
	a.checkHealthy()
}

// smuggleAdmin tries request smuggling on the admin port. Without a token, only public endpoints may answer.
func smuggleAdmin(a *abuser) {
	const last = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n"
	hidden := "GET /admin/hot" + last + "\r\n"
	for what, c := range map[string]struct {
		request string
		want    []string
	}{
		"two lengths": {"GET /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 60\r\n" +
			"Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n" + hidden, []string{"200", "400", "401"}},
		"lengths that differ": {"GET /livez HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\nContent-Length: 5\r\n\r\n" +
			hidden, []string{"400"}},
		"a request behind":    {"GET /livez HTTP/1.1\r\nHost: x\r\n\r\n" + hidden, []string{"200", "401"}},
		"a way around":        {"GET /livez/../admin/hot" + last + "\r\n", []string{"401"}},
		"two slashes":         {"GET //admin/hot" + last + "\r\n", []string{"401"}},
		"an absolute address": {"GET http://x/admin/hot" + last + "\r\n", []string{"401"}},
		"coded letters":       {"GET /%61dmin/hot" + last + "\r\n", []string{"401"}},
		"a folded token": {"GET /admin/hot" + last + "Authorization: Bearer\r\n x\r\n\r\n",
			[]string{"400", "401"}},
		"two tokens": {"GET /admin/hot" + last +
			"Authorization: Bearer\r\nAuthorization: Bearer x\r\n\r\n", []string{"401"}},
		"a bare LF":     {strings.ReplaceAll(hidden, "\r\n", "\n"), []string{"400", "401"}},
		"small letters": {"get /admin/hot" + last + "\r\n", []string{"400", "401"}},
		"a long head": {"GET /livez" + last + "X: " + strings.Repeat("y", 20<<10) + "\r\n\r\n",
			[]string{"431"}},
		"an upgrade": {"GET /admin/hot" + last + upgradeLines + "\r\n", []string{"400", "401"}},
		"a frame":    {string(frameOf(wire.KindHello, 1, []byte("\r\n\r\n"))), []string{"400"}},
	} {
		got := statuses(a.exchangeRaw(a.http, c.request))
		for _, s := range got {
			if !slices.Contains(c.want, s) {
				a.Errorf("%s: answered with %v, want of %v", what, got, c.want)
			}
		}
		if len(got) == 0 || len(got) > 2 {
			a.Errorf("%s: %d answers: %v", what, len(got), got)
		}
	}
	a.checkHealthy()
}
