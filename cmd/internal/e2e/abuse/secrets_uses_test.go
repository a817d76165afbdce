package abuse

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/golang-jwt/jwt/v5"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/wire"
)

// Names under which players' login ids are registered as secrets to search for.
const customID, deviceID = "a custom id", "a device id"

// helloOf returns a login (hello) message with the given provider and credential.
func (k *secretServer) helloOf(provider, credential string) wire.Hello {
	h := aHello(credential)
	h.Provider, h.Agent = provider, "keeper"
	return h
}

// welcome logs in, and adds the session's resume token to the secrets to search for.
func (k *secretServer) welcome(h wire.Hello) *guest {
	k.Helper()
	g := k.loginAs(h)
	secret := g.welcome.Resume.Secret
	k.add("a resume token", string(secret[:]))
	g.ping()
	return g
}

// tokens requests a session token and a refresh token, and adds both to the secrets to search for.
func (k *secretServer) tokens(g *guest) (w wire.Tokens) {
	k.Helper()
	in := pack.NewCursor(g.ask(wire.KindToken, []byte{0x90}, fault.OK).Body)
	if err := w.Decode(&in); err != nil {
		k.Fatal(err)
	}
	k.addToken("a session token", w.Session)
	k.addToken("a refresh token", w.Refresh)
	return w
}

// signed returns a JWT like one from a game's backend, signed with the given secret.
func (k *secretServer) signed(secret, subject string) string {
	k.Helper()
	token := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{
		"sub": subject, "exp": time.Now().Add(time.Hour).Unix(),
	})
	text, err := token.SignedString([]byte(secret))
	if err != nil {
		k.Fatal(err)
	}
	k.addToken("a studio's token", text)
	return text
}

// logIn logs in with every provider and resumes the sessions.
func (k *secretServer) logIn() {
	k.Helper()
	var first, last wire.Tokens
	for _, h := range []wire.Hello{
		k.helloOf(wire.ProviderCustom, k.draw(customID)),
		k.helloOf(wire.ProviderDevice, k.draw(deviceID)),
		k.helloOf(wire.ProviderJWT, k.signed(k.secret("studio.secret"), "ann")),
	} {
		g := k.welcome(h)
		last = k.tokens(g)
		h.Resume = &g.welcome.Resume
		if next := k.welcome(h); !next.welcome.Resumed {
			k.Error("a session was not resumed")
		}
		if first.Session == "" {
			first = last
		}
	}
	k.welcome(k.helloOf(wire.ProviderToken, first.Session))
	g := k.welcome(k.helloOf(wire.ProviderRefresh, last.Refresh))
	if t := g.welcome.Tokens; t == nil {
		k.Error("a refresh did not return a new refresh token")
	} else {
		k.addToken("a renewed session token", t.Session)
		k.addToken("a renewed refresh token", t.Refresh)
	}
	k.useServerKey()
}

// useServerKey sends requests as the backend.
func (k *secretServer) useServerKey() {
	k.Helper()
	c, err := client.Dial(k.Context(), k.addr,
		client.Options{Credential: client.ServerKey(k.secret("server.key"))})
	if err != nil {
		k.Fatal(err)
	}
	defer c.Close()
	for _, sort := range []leaderboard.Sort{leaderboard.Descending, leaderboard.Ascending} {
		_, err = c.CreateBoard(k.Context(), leaderboard.CreateRequest{Board: "race", Sort: sort})
	}
	if err == nil {
		k.Fatal("creating a board again with different settings succeeded")
	}
	k.checkNoSecrets("the SDK's error", err.Error())
}

// logInWrong tries invalid credentials with every provider.
func (k *secretServer) logInWrong() {
	k.Helper()
	user, now := k.user(), time.Now()
	forged := k.tokensAt(credential.GenerateKeys(), now, user)
	expired := k.tokensAt(k.read(k.key("token.keys")), now.Add(-365*24*time.Hour), user)
	for _, t := range []wire.Tokens{forged, expired} {
		k.addToken("a bad session token", t.Session)
		k.addToken("a bad refresh token", t.Refresh)
	}
	for _, h := range []wire.Hello{
		k.helloOf(wire.ProviderCustom, k.draw("an id that is too long")+strings.Repeat("x", 128)),
		k.helloOf(wire.ProviderDevice, k.draw("an id that is no text")+"\xff"),
		k.helloOf(wire.ProviderToken, forged.Session),
		k.helloOf(wire.ProviderToken, expired.Session),
		k.helloOf(wire.ProviderToken, k.draw("no token")),
		k.helloOf(wire.ProviderRefresh, forged.Refresh),
		k.helloOf(wire.ProviderRefresh, expired.Refresh),
		k.helloOf(wire.ProviderJWT, k.signed(k.draw("another studio's secret"), "ann")),
		k.helloOf(wire.ProviderJWT, k.draw("no token of a studio")),
		k.helloOf(wire.ProviderServer, k.drawKey("another server key")),
		k.helloOf("steam", k.draw("a ticket of nobody's")),
	} {
		g := k.dial()
		g.say(h)
		f := g.reply(1)
		if g.code(f) == fault.OK {
			k.Errorf("a wrong credential of %s was accepted", h.Provider)
		}
		k.checkNoSecrets("the answer to a wrong hello", string(f.Body))
		_, err := client.Dial(k.Context(), k.addr, client.Options{Credential: badCredential(h)})
		if err == nil {
			k.Errorf("the SDK logged in as %s", h.Provider)
		} else {
			k.checkNoSecrets("what the SDK says", err.Error())
		}
	}
}

// badCredential converts an invalid hello message to an SDK credential that the server also rejects.
func badCredential(h wire.Hello) client.Credential {
	switch h.Provider {
	case wire.ProviderDevice:
		return client.Device(h.Credential)
	case wire.ProviderToken:
		return client.SessionToken(h.Credential)
	case wire.ProviderRefresh:
		return client.RefreshToken(h.Credential)
	case wire.ProviderJWT:
		return client.JWT(h.Credential)
	case wire.ProviderServer:
		return client.ServerKey(h.Credential)
	}
	return client.Custom(h.Credential + strings.Repeat("x", 128)) // exceeds the length limit
}

// breakHellos sends credentials in slow, truncated and malformed login (hello) messages, over TCP and WebSocket.
func (k *secretServer) breakHellos() {
	k.Helper()
	whole := func(name string) []byte {
		h := k.helloOf(wire.ProviderCustom, k.draw(name))
		return frameOf(wire.KindHello, 1, h.Append(nil))
	}
	var slow []*guest
	// Open all connections before checking any, so that the waits for the server's login timeout overlap.
	wrong := map[*guest]string{}
	for _, web := range []bool{false, true} {
		k.web = web
		half := whole("an id in a slow hello")
		slow = append(slow, k.begins(half[:len(half)-8]))
		for what, hello := range map[string][]byte{
			"a hello cut short":    frameOf(wire.KindHello, 1, whole("an id cut short")[12:90]),
			"a hello of no fields": frameOf(wire.KindHello, 1, pack.AppendString(nil, k.draw("a string"))),
			"another kind":         frameOf(wire.KindToken, 1, whole("an id in another kind")[12:]),
			"no frame":             []byte("\xff\xff" + k.draw("an id in no frame")),
			"a resume token that is too short": frameOf(wire.KindHello, 1,
				pack.AppendBytes(noResume(k.draw("an id with a bad token")), []byte(k.draw("no resume token"))[:20])),
			"a credential that is bytes": frameOf(wire.KindHello, 1, pack.AppendBytes(pack.AppendString(
				[]byte{0x97, 1, 1}, wire.ProviderCustom), []byte(k.draw("bytes")))),
		} {
			wrong[k.begins(hello)] = what
		}
	}
	k.web = false
	var all sync.WaitGroup
	defer all.Wait()
	for _, request := range []string{
		"GET /?token=" + k.draw("a token in the query") + " HTTP/1.1\r\n" + upgradeLines + "\r\n",
		"GET /" + k.draw("a token in the path") + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n",
		"GET / HTTP/1.1\r\n" + upgradeLines + "Sec-WebSocket-Protocol: " + k.draw("a protocol") + "\r\n\r\n",
		"GET / HTTP/1.1\r\n" + upgradeLines + "Authorization: Bearer " + k.draw("a header") + "\r\n\r\n",
		"POST / HTTP/1.1\r\nAuthorization Bearer " + k.draw("a bad header") + "\r\n\r\n",
	} {
		all.Go(func() { k.checkNoSecrets("the answer on the client port", string(k.exchangeRaw(k.addr, request))) })
	}
	for g, what := range wrong {
		for f, err := g.next(); err == nil; f, err = g.next() {
			k.checkNoSecrets("the answer to "+what, string(f.Body))
		}
	}
	for _, g := range slow {
		g.goodbye(wire.HelloLate)
	}
}

// begins opens a connection and sends the given raw bytes.
func (k *secretServer) begins(bytes []byte) *guest {
	k.Helper()
	g := k.dial()
	if _, err := g.Write(bytes); err != nil {
		k.Fatal(err)
	}
	return g
}

// noResume returns an encoded login (hello) message that is cut off before its last field, the resume token.
func noResume(id string) []byte {
	h := aHello(id)
	b := h.Append(nil)
	return b[:len(b)-1] // the last byte encodes the empty resume token
}

// askHTTP sends valid and invalid admin tokens in various parts of a request, and checks the responses for secrets.
func (k *secretServer) askHTTP() {
	k.Helper()
	right := k.secret("admin.token")
	for _, token := range []string{right, k.drawKey("a wrong admin token")} {
		for _, path := range []string{
			"/livez", "/readyz", "/metrics", "/admin/log-level", "/debug/pprof/cmdline", "/nothing/" + token,
			"/admin/hot?kind=boards&seconds=1", "/debug/pprof/goroutine?debug=2", "/debug/pprof/heap?debug=1",
			"/debug/pprof/" + token, "/admin/hot?kind=" + token, "/admin/hot?seconds=" + token,
		} {
			for _, spoil := range []func(*http.Request){
				func(r *http.Request) { r.Header.Set("Authorization", "Bearer "+token) },
				func(r *http.Request) { r.Header.Set("Authorization", "Digest "+token) },
				func(r *http.Request) { r.SetBasicAuth("admin", token) },
				func(r *http.Request) { r.URL.RawQuery = "token=" + token + "&" + r.URL.RawQuery },
				func(r *http.Request) {
					r.Method, r.Body = http.MethodPut, io.NopCloser(strings.NewReader(token))
					r.Header.Set("Authorization", "Bearer "+right)
				},
			} {
				k.ask(path, spoil)
			}
		}
		for _, request := range []string{
			"GET /admin/hot HTTP/1.1\r\nAuthorization Bearer " + token + "\r\n\r\n",
			"GET /" + token + " HTTP/7\r\n\r\n", token + "\r\n\r\n",
			"GET /metrics HTTP/1.1\r\nHost: " + token + "\r\nConnection: close\r\n\r\n",
		} {
			k.checkNoSecrets("the answer on the HTTP port", string(k.exchangeRaw(k.http, request)))
		}
	}
	if dump := k.ask("/debug/pprof/goroutine?debug=2", func(r *http.Request) {
		r.Header.Set("Authorization", "Bearer "+right)
	}); !strings.Contains(dump, "(*eventloop).run") {
		k.Error("the goroutines of the server are not in their dump")
	}
}

// ask sends one request to the admin port and checks the response for secrets.
func (k *secretServer) ask(path string, spoil func(*http.Request)) string {
	k.Helper()
	r, err := http.NewRequestWithContext(k.Context(), http.MethodGet, "http://"+k.http+path, nil)
	if err != nil {
		k.Fatal(err)
	}
	spoil(r)
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		k.Fatal(err)
	}
	defer a.Body.Close()
	body, err := io.ReadAll(a.Body)
	if err != nil {
		k.Fatal(err)
	}
	k.checkNoSecrets("the answer to "+path[:min(len(path), 24)], string(body))
	return string(body)
}
