package nakama

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"io"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/operations"
)

// checkReply sends a request from a browser. It checks the headers that all replies share, and returns the body.
func (w *world) checkReply(contentType, line, body string, headers ...string) (int, []byte) {
	w.Helper()
	got := w.ask(line, body, append(headers, "Accept-Encoding", "gzip", "Origin", "https://game.example")...)
	b, encoding := unzip(got), ""
	if len(b) >= compressBytesMin {
		encoding = "gzip"
	}
	for name, want := range map[string]string{"Content-Type": contentType, "Content-Encoding": encoding,
		"Vary": "Accept-Encoding", "Cache-Control": neverCached[0], "Access-Control-Allow-Origin": "*"} {
		if have := got.Header().Get(name); have != want {
			w.Errorf("%.80s: status %d with %d bytes has %s %q, want %q", line, got.Code, len(b), name, have, want)
		}
	}
	if contentType == isJSON[0] && !json.Valid(b) {
		w.Errorf("%.80s: %.80q is not JSON", line, b)
	}
	return got.Code, b
}

func unzip(got *httptest.ResponseRecorder) []byte {
	if got.Header().Get("Content-Encoding") != "gzip" {
		return got.Body.Bytes()
	}
	return must(io.ReadAll(must(gzip.NewReader(got.Body))))
}

// TestRepliesOfAllMethods calls each route of the method table with each kind of credentials.
func TestRepliesOfAllMethods(t *testing.T) {
	w := newWorld(t)
	wildcard := regexp.MustCompile(`\{[^}]*\}`)
	for _, m := range api.Methods {
		for _, route := range append([]string{m.Route}, m.Aliases...) {
			line := wildcard.ReplaceAllString(route, "x")
			token, _ := w.login("custom-"+m.Name, "")
			for _, auth := range []string{"", basic(apiKey), "Bearer " + token} {
				w.checkReply(isJSON[0], line, "{}", "Authorization", auth)
			}
			w.checkReply(isJSON[0], "PATCH "+strings.Fields(line)[1], "")
		}
	}
}

func TestLargeReplies(t *testing.T) {
	w := newWorld(t)
	w.SetServerKeys("secret")
	token, _ := w.login("custom-ann", "ann")
	large := strings.Repeat("a", 2*compressBytesMin)
	player, backend := "Bearer "+token, "Bearer secret"
	object := `{"objects":[{"collection":"c","key":"k","value":"{\"a\":\"` + large + `\"}"}]}`
	for _, c := range []struct {
		line, body, auth string
		status           int
		large            bool
	}{
		{loginLine, `{"id":"custom-ann","vars":{"a":"` + large[:compressBytesMin] + `"}}`, basic(apiKey), 200, true},
		{"PUT /v2/storage", object, player, 200, false},
		{"POST /v2/storage", `{"object_ids":[{"collection":"c","key":"k","user_id":"` +
			claims(t, token)["uid"].(string) + `"}]}`, player, 200, true},
		{"PUT /v2/storage", strings.Repeat(" ", BodyBytesMax+1), player, 400, false},
		{"GET " + operations.DocumentPath, "", backend, 200, true},
		{"POST " + operations.Path + "nope", "{}", backend, 404, false},
		{"GET /healthcheck", "", "", 200, false},
		{"GET /ws", "", "", 400, false},
		{"GET /nope", "", "", 404, false},
	} {
		status, b := w.checkReply(isJSON[0], c.line, c.body, "Authorization", c.auth)
		if status != c.status || (len(b) >= compressBytesMin) != c.large {
			t.Errorf("%s: %d with %d bytes: %.80s", c.line, status, len(b), b)
		}
	}
}

func TestFunctionReplies(t *testing.T) {
	var result string
	w := newWorld(t)
	w.SetServerKeys("secret")
	w.options.Calls = call.New(call.Options{Now: w.calls.Now, Ops: func(*grid.Services) []grid.Op {
		return []grid.Op{{Kind: function.KindCall, Name: "function.call",
			Serve: func(_ context.Context, _ *grid.Caller, in *pack.Cursor, _ int, out []byte) ([]byte, error) {
				if string(in.String()) == "fails" {
					return nil, &fault.Error{Code: fault.NotFound, Message: result, Thrown: true}
				}
				return pack.AppendString(pack.AppendArray(out, 1), result), nil
			}}}
	}})
	for _, size := range []int{1, compressBytesMin, 2 * bufferBytes} {
		result = strings.Repeat("7", size)
		for _, c := range []struct{ line, sent, want string }{
			{"GET /v2/rpc/f?", "", "application/json"},
			{"POST /v2/rpc/f?", "text/csv", "application/json"},
			{"POST /v2/rpc/f?unwrap", "application/json", "application/json"},
			{"POST /v2/rpc/f?unwrap", "text/csv; charset=utf-8", "text/csv; charset=utf-8"},
			{"POST /v2/rpc/f?unwrap", "", "text/plain"},
			{"GET /v2/rpc/f?unwrap", "", "text/plain"},
			{"POST /v2/rpc/fails?unwrap", "text/csv", "application/json"},
		} {
			_, b := w.checkReply(c.want, c.line+"&http_key=secret", "", "Content-Type", c.sent)
			if unwrapped := strings.HasSuffix(c.line, "f?unwrap"); !bytes.Contains(b, []byte(result)) ||
				unwrapped != (len(b) == size) {
				t.Errorf("%s: %d bytes for a result of %d: %.80s", c.line, len(b), size, b)
			}
		}
	}
}

// TestForms checks Nakama's fallback for clients that can only submit forms.
func TestForms(t *testing.T) {
	const form, override = "application/x-www-form-urlencoded", "X-HTTP-Method-Override"
	w := newWorld(t)
	token, _ := w.login("custom-ann", "ann")
	w.login("custom-bob", "bob")
	for _, c := range []struct {
		line, body, contentType, override string
		status                            int
		has                               string
	}{
		{"POST /v2/user", "usernames=bob", form, "", 200, `"bob"`},
		{"POST /v2/user?usernames=bob", "", form, "", 200, `"bob"`},
		{"POST /v2/user", "usernames=bob", "application/json", "", 501, ""},
		{"POST /v2/friend?usernames=bob", "", form, "", 200, "{}"},
		{"POST /v2/friend", "limit=5", form, "get", 200, `"bob"`},
		{"POST /v2/friend", "usernames=bob", "text/plain", "DELETE", 200, "{}"},
		{"GET /v2/friend", "", form, "DELETE", 200, `"bob"`},
		{"POST /v2/friend", "usernames=bob", form, "DELETE", 200, "{}"},
		{"GET /v2/friend", "", "", "", 200, "{}"},
		{"POST /v2/user", strings.Repeat("a", BodyBytesMax+1), form, "", 400, "too large"},
	} {
		got := w.ask(c.line, c.body, "Authorization", "Bearer "+token, "Content-Type", c.contentType,
			override, c.override)
		if got.Code != c.status || !strings.Contains(got.Body.String(), c.has) {
			t.Errorf("%s as %q: %d %s", c.line, c.override, got.Code, got.Body)
		}
	}
}
