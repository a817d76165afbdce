package nakama

import (
	"bytes"
	"compress/flate"
	"compress/gzip"
	"compress/zlib"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// TestPaths checks the response for each combination of path and credentials.
func TestPaths(t *testing.T) {
	w := newWorld(t)
	token, refresh := w.login("custom-ann", "ann")
	notFound, method := failed(5, "Not Found"), failed(12, "Method Not Allowed")
	for _, c := range []struct {
		line, authorization string
		status              int
		body                object
	}{
		{"GET /healthcheck", "", 200, object{}},
		{"POST /healthcheck", "", 501, method},
		{"GET /ws", "", 400, object{"code": 3.0,
			"message": "This is a WebSocket. Does a proxy drop the headers Upgrade and Connection?"}},
		{"GET /nope", "", 404, notFound},
		{"GET /v2/nope", "", 404, notFound},
		{"GET /v2//leaderboard/best", "", 404, notFound},
		{"GET /v2/x/../account", "", 404, notFound},
		{"PUT /v2/leaderboard/best", "", 501, method},
		{"GET /v2/account/authenticate/custom", "", 501, method},
		{"GET /v2/account", "", 401, failed(16, "Auth token required")},
		{"GET /v2/friend?limit=0", "", 401, failed(16, "Auth token required")},
		{"GET /v2/account", basic(apiKey), 401, failed(16, "Auth token invalid")},
		{"GET /v2/account", "Bearer abc", 401, failed(16, "Auth token invalid")},
		{"GET /v2/account", "Bearer " + refresh, 401, failed(16, "Auth token invalid")},
		{"GET /v2/friend/nope", "Bearer " + token, 404, notFound},
		{"GET /v2/user/x/nope", "Bearer " + token, 404, notFound},
		{"GET /v2/storage/saves/ann/nope", "Bearer " + token, 404, notFound},
		{"GET /v2/leaderboard/best/nope", "Bearer " + token, 404, notFound},
		{"GET /v2/leaderboard/best/", "Bearer " + token, 404, notFound},
		{"POST /v2/account/authenticate/nope", basic(apiKey), 404, notFound},
		{"POST /v2/account/authenticate/apple", basic(apiKey), 400,
			failed(9, "Apple authentication is not configured.")},
		{"POST /v2/account/authenticate/steam", basic(apiKey), 400,
			failed(9, "Steam authentication is not configured.")},
		{"POST /v2/account/authenticate/google", basic(apiKey), 400,
			failed(3, "Google access token is required.")},
	} {
		t.Run(c.line, func(t *testing.T) {
			want(t, w.ask(c.line, "", "Authorization", c.authorization), c.status, c.body)
		})
	}
	if got := w.ask("GET /", ""); got.Code != 200 || got.Body.Len() != 0 {
		t.Errorf("GET /: %d %q", got.Code, got.Body)
	}
}

// TestPrefixes checks that every route is under one of the exported prefixes, and every prefix has a route.
func TestPrefixes(t *testing.T) {
	w := newWorld(t)
	used := make(map[string]bool)
	for _, path := range []string{"/healthcheck", "/v2/account/authenticate/custom", "/v2/account/session/refresh",
		"/v2/leaderboard/best", "/v2/storage", "/metrics", "/v3/account"} {
		_, route := w.routes.Handler(httptest.NewRequest(http.MethodGet, path, nil))
		if route == "/" {
			_, route = w.routes.Handler(httptest.NewRequest(http.MethodPost, path, nil))
		}
		at := slices.IndexFunc(Prefixes(), func(p string) bool { return strings.HasPrefix(path, p) })
		if (at >= 0) != (route != "/") {
			t.Errorf("%s: served by %q, below prefix %d of %q", path, route, at, Prefixes())
		}
		if at >= 0 {
			used[Prefixes()[at]] = true
		}
	}
	if len(used) != len(Prefixes()) {
		t.Errorf("of %q there is something below %v only", Prefixes(), used)
	}
}

func TestCORS(t *testing.T) {
	const origin, method, headers = "Origin", "Access-Control-Request-Method", "Access-Control-Request-Headers"
	w := newWorld(t)
	for name, c := range map[string]struct {
		line   string
		asked  []string
		status int
		allow  [3]string // the expected allowed origin, methods and headers
	}{
		"asked first": {"OPTIONS /v2/account", []string{method, "PUT", headers, "authorization, content-type"}, 200,
			[3]string{"*", "PUT", "Authorization,Content-Type"}},
		"without headers": {"OPTIONS /v2/account", []string{method, "GET"}, 200, [3]string{"*", "GET"}},
		"free headers":    {"OPTIONS /", []string{method, "GET", headers, "accept"}, 200, [3]string{"*", "GET"}},
		"another header":  {"OPTIONS /v2/account", []string{method, "GET", headers, "x-other"}, 403, [3]string{"*"}},
		"another method":  {"OPTIONS /v2/account", []string{method, "PATCH"}, 405, [3]string{"*"}},
		"an answer":       {"GET /healthcheck", nil, 200, [3]string{"*"}},
		"an error":        {"GET /v2/account", nil, 401, [3]string{"*"}},
		"not there":       {"GET /nope", nil, 404, [3]string{"*"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := w.ask(c.line, "", append(c.asked, origin, "https://game.example")...)
			h := got.Header()
			allow := [3]string{h.Get("Access-Control-Allow-Origin"), h.Get("Access-Control-Allow-Methods"),
				h.Get("Access-Control-Allow-Headers")}
			if got.Code != c.status || allow != c.allow {
				t.Errorf("%d %q, want %d %q", got.Code, allow, c.status, c.allow)
			}
		})
	}
	if h := w.ask("GET /healthcheck", "").Header(); h.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("without an origin: %v", h)
	}
}

// TestPackedAnswers checks that large replies are compressed in the first format that the client accepts.
func TestPackedAnswers(t *testing.T) {
	w := newWorld(t)
	unpackers := map[string]func(io.Reader) (io.Reader, error){
		"":        func(r io.Reader) (io.Reader, error) { return r, nil },
		"gzip":    func(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) },
		"deflate": func(r io.Reader) (io.Reader, error) { return flate.NewReader(r), nil },
	}
	for accepted, encoding := range map[string]string{
		"gzip, deflate, br": "gzip", "GZIP ; q=1": "gzip",
		"deflate": "deflate", "br, deflate;q=0.5": "deflate", "gzip;q=0, deflate": "deflate",
		"identity": "", "": "", "gzip;q=0.0": "",
	} {
		// A large token makes the reply big enough to compress, and a small one does not.
		for size, encoding := range map[int]string{compressBytesMin: encoding, 1: ""} {
			body := fmt.Sprintf(`{"id":"custom-ann","vars":{"a":%q}}`, strings.Repeat("a", size))
			got := w.ask(loginLine, body, "Authorization", basic(apiKey), "Accept-Encoding", accepted)
			if name := got.Header().Get("Content-Encoding"); name != encoding {
				t.Errorf("%d bytes, accepted %q: encoded as %q, want %q", size, accepted, name, encoding)
				continue
			}
			in, err := unpackers[encoding](got.Body)
			if err != nil {
				t.Fatal(err)
			}
			if b, err := io.ReadAll(in); err != nil || !bytes.HasPrefix(b, []byte("{")) {
				t.Errorf("%d bytes, accepted %q: %q, %v", size, accepted, b, err)
			}
		}
	}
}

// packed compresses text in one of the formats that clients use.
func packed(t testing.TB, way, text string) string {
	t.Helper()
	var out bytes.Buffer
	var w io.WriteCloser
	switch way {
	case "gzip":
		w, _ = gzip.NewWriterLevel(&out, flate.BestSpeed)
	case "zlib":
		w, _ = zlib.NewWriterLevel(&out, flate.BestSpeed)
	case "flate":
		w, _ = flate.NewWriter(&out, flate.BestSpeed)
	}
	if _, err := io.WriteString(w, text); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestPackedRequests(t *testing.T) {
	w := newWorld(t)
	w.login("custom-ann", "")
	for way, encoding := range map[string]string{"gzip": "gzip", "zlib": "deflate", "flate": "deflate"} {
		got := w.ask("POST /v2/account/authenticate/custom", packed(t, way, `{"id":"custom-ann"}`),
			"Authorization", basic(apiKey), "Content-Encoding", encoding)
		want(t, got, http.StatusOK, object{"token": "*", "refresh_token": "*"})
	}
	for _, label := range []string{"UTF-8", "utf8", "ISO-8859-1", "identity", "none", "br", "gzip", "binary, 8bit"} {
		got := w.ask(loginLine, `{"id":"custom-ann"}`, "Authorization", basic(apiKey), "Content-Encoding", label)
		want(t, got, http.StatusOK, object{"token": "*", "refresh_token": "*"})
	}
	got := w.ask("POST /v2/account/authenticate/custom", "", "Authorization", basic(apiKey), "Content-Encoding", "gzip")
	want(t, got, http.StatusBadRequest, failed(3, "Custom ID is required."))
}
