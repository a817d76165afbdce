package netio

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// These tests send the same bytes to the client port and to net/http, which is Nakama's server. Whatever net/http
// passes to its handler, Throng must pass to its own, except as listed in TestSmuggling.

// describe responds with everything that a handler can know about a request. The digest header covers HEAD requests.
func describe(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	w.Header().Set("Digest", fmt.Sprintf("%+q", fmt.Sprintf("%s %s %s host=%s url=%#v header=%q length=%d body=%q",
		r.Method, r.RequestURI, r.Proto, r.Host, r.URL.String(), r.Header, r.ContentLength, body)))
	io.WriteString(w, "ok")
}

// twins is a client port and a net/http server with the same handler.
type twins struct {
	*serving
	throng, reference string // addresses
}

func serveTwins(t testing.TB) twins {
	s := serve(t, func(o *Options) { o.HTTP, o.HTTPPaths = http.HandlerFunc(describe), []string{"/v2/"} })
	reference := httptest.NewUnstartedServer(http.HandlerFunc(describe))
	reference.Config.DisableGeneralOptionsHandler = true
	reference.Config.MaxHeaderBytes = 5120 // as in Nakama
	reference.Config.ErrorLog = log.New(io.Discard, "", 0)
	reference.Start()
	t.Cleanup(reference.Close)
	return twins{s, s.Addr().String(), reference.Listener.Addr().String()}
}

// transcript is a server's output on one connection.
type transcript struct {
	served []string // the digests of the requests before the first refusal
	status int      // the status of that refusal, or 0
	closed bool     // the last served request's response announced the end of the connection
}

// converse writes the pieces, closes its sending side, and reads all responses.
func (s twins) converse(t testing.TB, addr string, pieces ...string) (got transcript) {
	t.Helper()
	c, err := net.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.SetDeadline(time.Now().Add(patience))
	for i, piece := range pieces {
		if i > 0 {
			s.turn() // lets the event loop read the previous piece
		}
		io.WriteString(c, piece) // fails if the server has refused the request already
	}
	c.(*net.TCPConn).CloseWrite()
	out, _ := io.ReadAll(c) // net/http may reset the connection after its last response
	for in := bufio.NewReader(bytes.NewReader(out)); ; {
		r, err := http.ReadResponse(in, &http.Request{Method: http.MethodHead}) // leaves the body unread
		switch {
		case err != nil:
			return got
		case r.StatusCode == http.StatusContinue:
			continue
		case r.StatusCode != http.StatusOK:
			got.status = r.StatusCode
			return got
		}
		digest := r.Header.Get("Digest")
		got.served, got.closed = append(got.served, digest), r.Close
		if !strings.HasPrefix(digest, `"HEAD `) {
			in.Discard(int(r.ContentLength))
		}
	}
}

// generator makes requests that are mostly valid, in the ways that clients and proxies vary.
type generator struct {
	*rand.Rand
	last bool // Throng closes the connection after the latest request; see TestSmuggling
}

// one returns the first choice half of the time, and any choice otherwise.
func (g *generator) one(choices ...string) string {
	return choices[g.IntN(2)*g.IntN(len(choices))]
}

func (g *generator) rarely() bool { return g.IntN(12) == 0 }

func (g *generator) header(name, value string) string {
	name = g.one(name, strings.ToLower(name), strings.ToUpper(name))
	return name + ":" + g.one(" ", "", "\t", "   ") + value + g.one("", " ", "\t")
}

var oddHeaders = []string{
	"Accept: */*", "Accept: a\r\nAccept: b", "X-Empty:", "X_Under.score!: 1", "X-Name: Zoë 日本", "X-Latin: \xe9\xff",
	"X-Tab: a\tb", "X-Colon: a:b", "Cookie: a=" + strings.Repeat("c", 3000), "Pragma: no-cache", "TE: trailers",
	"Expect: 100-continue", "Expect: 100-Continue", "Expect:", "Expect: 100-continue, more", "Expect: 200-ok",
	"Connection: keep-alive", "Connection: Keep-Alive", "Connection: close", "Connection: TE, close", "Connection:",
	"Connection: upgrade", "Upgrade: websocket", "Connection: Upgrade\r\nUpgrade: WebSocket", "Upgrade:",
	"Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAMAAABkAAQAAP__", "Upgrade: TLS/1.0",
	"Proxy-Connection: keep-alive", "Keep-Alive: timeout=5", "Content-Encoding: UTF-8", "Content-Encoding: gzip",
	"Content-Type: application/json; charset=utf-8", "Content-Type: application/grpc", "Content-Type:",
	"X-Forwarded-For: unknown", "Origin: null", "Access-Control-Request-Method: PUT", "Sec-WebSocket-Version: 13",
}

var invalidHeaders = []string{"X : a", "X", ": a", "X: \x00", "X: a\rb", "Content-Length: +1", "Content-Length:",
	"Transfer-Encoding: identity", "Transfer-Encoding: gzip, chunked", "Host: other"}

func (g *generator) request() string {
	version := g.one("HTTP/1.1", "HTTP/1.0", "HTTP/1.0", "HTTP/1.2")
	lines := []string{g.one("GET", "POST", "POST", "PUT", "DELETE", "HEAD", "OPTIONS", "PATCH", "TRACE", "PROPFIND",
		"M-SEARCH", "post", "X", "PRI", "CONNECT") + " " +
		g.one("/v2/account", "/", "/healthcheck", "/ws", "/nope", "*", "/v2/rpc/a%2Fb?x=1&y=%20", "/v2/é?q=ü",
			"/v2/../a", "/v2/a?", "/v2/a?q={\"a\":[1]}|%", "/v2/a#b", "/v2/a;b", "/v2/%zz",
			"//v2/a", "http://game.example/v2/a?b",
			"https://ann@game.example:443", "game.example:80",
			"/v2/a?"+strings.Repeat("ids=1234&", 200)) + " " + version}
	if !g.rarely() {
		lines = append(lines, g.header("Host", g.one("game.example", "10.0.0.1:7350", "[::1]:80", "my_host", "")))
	}
	if version == "HTTP/1.0" && g.IntN(2) == 0 {
		lines = append(lines, "Connection: keep-alive")
	}
	for range g.IntN(4) {
		lines = append(lines, oddHeaders[g.IntN(len(oddHeaders))])
		// In HTTP/1.0, net/http lets keep-alive override close.
		g.last = g.last || version == "HTTP/1.0" && strings.HasSuffix(lines[len(lines)-1], "close")
	}
	if version != "HTTP/1.0" && g.rarely() {
		lines = append(lines, invalidHeaders[g.IntN(len(invalidHeaders))])
	}
	framing, body := g.body(version != "HTTP/1.0")
	lines, g.last = append(lines, framing...), g.last || version == "HTTP/1.0" && framing == nil
	if g.rarely() {
		lines, g.last = append(lines, "X-Folded: a\r\n\t b"), true
	}
	g.Shuffle(len(lines)-1, func(i, j int) { lines[i+1], lines[j+1] = lines[j+1], lines[i+1] })
	end := "\r\n"
	if g.rarely() {
		end, g.last = "\n", true
	}
	return strings.Join(lines, end) + end + end + body
}

// body returns a request body, and the headers that announce it.
func (g *generator) body(mayChunk bool) (headers []string, body string) {
	text := g.one(`{"id":"ann"}`, "", "\x00\xff\r\n\r\n", "GET / HTTP/1.1\r\n\r\n", strings.Repeat("x", 20_000))
	length := g.header("Content-Length", g.one("", "00")+fmt.Sprint(len(text)))
	switch kind := g.IntN(3); {
	case kind == 0:
		return nil, ""
	case kind == 1 || !mayChunk:
		return slices.Repeat([]string{length}, 1+g.IntN(5)/4), text
	}
	headers = []string{g.header("Transfer-Encoding", g.one("chunked", "Chunked"))}
	if g.rarely() {
		headers, g.last = append(headers, length), true
	}
	for chunk := range slices.Chunk([]byte(text), 1+g.IntN(len(text)+1)+len(text)/40) {
		body += fmt.Sprintf(g.one("%x", "%X", "%08x")+"%s\r\n%s\r\n", len(chunk),
			g.one("", ";a", `;a="b c";d=e`, " ", ";"+strings.Repeat("s", min(3000, 2*len(chunk)))), chunk)
	}
	body += "0" + g.one("", "00", ";end") + "\r\n"
	if g.rarely() {
		headers, body, g.last = append(headers, "Trailer: X-Sum"), body+"X-Sum: 1\r\n", true
	}
	return headers, body + "\r\n"
}

// split cuts text at random offsets, with a preference for the first bytes, which select the protocol.
func (g *generator) split(text string) (pieces []string) {
	for n := g.IntN(6); n > 0 && text != ""; n-- {
		at := 1 + g.IntN(min(len(text), 3<<(4*g.IntN(4))))
		pieces, text = append(pieces, text[:at]), text[at:]
	}
	return append(pieces, text)
}

func TestSameAsNetHTTP(t *testing.T) {
	const seeds = 1000
	s, served := serveTwins(t), 0
	for seed := range uint64(seeds) {
		g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
		var sent string
		for n := 1 + g.IntN(4); n > 0 && !g.last; n-- {
			sent += g.request()
		}
		want, got := s.converse(t, s.reference, sent), s.converse(t, s.throng, g.split(sent)...)
		if served += len(want.served); !includes(got.served, want.served) {
			t.Fatalf("seed %d: %.2000q\nThrong:   %.900s, %d\nnet/http: %.900s, %d",
				seed, sent, got.served, got.status, want.served, want.status)
		}
	}
	if served < seeds {
		t.Errorf("only %d of the generated requests are valid", served)
	}
}

// includes reports whether all starts with first. Throng may serve more requests than net/http. For example, it does
// not validate the Host header, which it never uses.
func includes(all, first []string) bool {
	return len(all) >= len(first) && slices.Equal(all[:len(first)], first)
}

// TestSmuggling lists where Throng is stricter than net/http. A proxy could disagree about where these requests end,
// so each is either refused or served as the connection's last.
func TestSmuggling(t *testing.T) {
	const post, old = "POST /v2/a HTTP/1.1\r\nHost: a\r\n", "POST /v2/a HTTP/1.0\r\nConnection: keep-alive\r\n"
	const chunked, hidden = "Transfer-Encoding: chunked\r\n", "GET /hidden HTTP/1.1\r\nHost: a\r\n\r\n"
	s := serveTwins(t)
	for name, c := range map[string]struct {
		request string
		status  int // 0 if it is served
	}{
		"chunks in HTTP/1.0":              {old + chunked + "\r\n", 411},
		"a bare LF in a trailer":          {post + chunked + "\r\n0\r\nA: b\nC: d\r\n\r\n", 400},
		"chunks and a length":             {post + chunked + "Content-Length: 40\r\n\r\n0\r\n\r\n", 0},
		"chunks and a length in HTTP/1.0": {old + chunked + "Content-Length: 1\r\n\r\nx", 0},
		"no length in HTTP/1.0":           {old + "\r\n", 0},
		"pipelining in HTTP/1.0":          {"GET /v2/a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", 0},
		"a trailer":                       {post + chunked + "\r\n0\r\nA: b\r\n\r\n", 0},
		"a folded header":                 {post + "A: b\r\n Content-Length: 33\r\n\r\n", 0},
		"a bare LF":                       {post + "A: b\n\n", 0},
	} {
		want, got := s.converse(t, s.reference, c.request+hidden), s.converse(t, s.throng, c.request+hidden)
		if len(want.served) != 2 {
			t.Errorf("%s: net/http does not serve the hidden request either: %+v", name, want)
		} else if served := want.served[:1-min(1, c.status)]; !slices.Equal(got.served, served) ||
			got.status != c.status || got.closed != (c.status == 0) {
			t.Errorf("%s: %+v", name, got)
		}
	}
	// Both servers refuse these.
	for _, rest := range []string{
		"Content-Length: 0\r\nContent-Length: 33\r\n\r\n", "Content-Length : 33\r\n\r\n", "Content-Length: +0\r\n\r\n",
		"Content-Length: 0, 0\r\n\r\n", "A: b\rContent-Length: 33\r\n\r\n", "Transfer-Encoding : chunked\r\n\r\n",
		"Transfer-Encoding: xchunked\r\n\r\n", "Transfer-Encoding: chunked, identity\r\n\r\n",
		chunked + "\r\n0\n\r\n", chunked + "\r\n1;a\nx\r\n0\r\n\r\n", chunked + "\r\n1\r\nxy\r\n0\r\n\r\n",
		chunked + "\r\n0x0\r\n\r\n", chunked + chunked + "\r\n",
	} {
		for _, addr := range []string{s.reference, s.throng} {
			if got := s.converse(t, addr, post+rest+hidden); len(got.served) > 0 || got.status < 400 {
				t.Errorf("%q to Throng (%v): %+v", rest, addr == s.throng, got)
			}
		}
	}
}

func TestKeepAliveInHTTP10(t *testing.T) {
	s := serveHTTP(t, false, nil)
	c := s.dial()
	for _, step := range []struct {
		line, length string
		closes       bool
	}{{"GET /", "", false}, {"POST /v2/", "Content-Length: 0\r\n", false}, {"POST /v2/", "", true}} {
		io.WriteString(c, step.line+" HTTP/1.0\r\nConnection: Keep-Alive\r\n"+step.length+"\r\n")
		if r := s.expect(c, 200); r.Close != step.closes {
			t.Errorf("%+v: the response has the headers %v", step, r.Header)
		}
	}
	s.expectClosed(c)
}

// otherwiseHandled matches input that is for another protocol on the client port, or that TestSmuggling has Throng
// refuse. It matches too much rather than parse.
var otherwiseHandled = regexp.MustCompile(`(?s)^PROX|PRI \* HTTP/2|(?i:sec-websocket-key|` +
	`HTTP/1\.0.*transfer-encoding|transfer-encoding.*\n\r?\n.*([^\r]\n|\r[^\n]))`)

// FuzzSameAsNetHTTP checks that Throng serves what net/http serves, until it announces the end of the connection.
func FuzzSameAsNetHTTP(f *testing.F) {
	for seed := range uint64(30) {
		g := generator{Rand: rand.New(rand.NewPCG(seed, 1))}
		f.Add(g.request()+g.request(), seed)
	}
	s := serveTwins(f)
	f.Fuzz(func(t *testing.T, sent string, seed uint64) {
		if s.t = t; len(sent) > 8<<10 || otherwiseHandled.MatchString(sent) {
			return
		}
		g := generator{Rand: rand.New(rand.NewPCG(seed, 0))}
		want, got := s.converse(t, s.reference, sent), s.converse(t, s.throng, g.split(sent)...)
		if !includes(got.served, want.served) && !(got.closed && includes(want.served, got.served)) {
			t.Fatalf("%q\nThrong:   %v\nnet/http: %v", sent, got, want)
		}
	})
}
