package node

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

// apiNode returns a node with only the HTTP API, backed by in-memory slots.
func apiNode(t *testing.T, c *config.Config, shards *slottest.Shards, log io.Writer) *Node {
	t.Helper()
	c.Node.DataDir = t.TempDir()
	n := &Node{config: c, log: slog.New(slog.NewTextHandler(log, nil))}
	n.gifts = gift.NewDeliverer(new(grid.Services), n.log)
	program.Must(t, n.readSecrets(), n.openSharedKeys())
	calls := shards.Client()
	a, err := n.openAPI(t.Context(), calls, nil, func() uint64 { return math.MaxUint64 })
	if err != nil {
		t.Fatal(err)
	}
	return &Node{calls: calls, api: a}
}

// askAPI sends an HTTP API request with the given Authorization header, and returns the status and the decoded JSON
// response.
func askAPI(t *testing.T, n *Node, line, authorization, body string) (status int, answer map[string]any) {
	t.Helper()
	method, target, _ := strings.Cut(line, " ")
	r := httptest.NewRequestWithContext(t.Context(), method, target, strings.NewReader(body))
	r.Header.Set("Authorization", authorization)
	w := httptest.NewRecorder()
	n.api.ServeHTTP(w, r)
	if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil {
		t.Fatalf("%s: %d %q: %v", line, w.Code, w.Body, err)
	}
	return w.Code, answer
}

// apiKeyOf returns the Authorization header for an API key.
func apiKeyOf(key string) string {
	return "Basic " + base64.StdEncoding.EncodeToString([]byte(key+":"))
}

// logInAPI returns the session token of a player.
func logInAPI(t *testing.T, n *Node) string {
	t.Helper()
	status, answer := askAPI(t, n, "POST /v2/account/authenticate/custom", apiKeyOf(DefaultAPIKey),
		`{"id":"custom-ann"}`)
	token, is := answer["token"].(string)
	if !is {
		t.Fatalf("a login: %d %v", status, answer)
	}
	return token
}

// TestAPILives checks that the HTTP API issues tokens with the configured lifetimes.
func TestAPILives(t *testing.T) {
	c := config.Default()
	c.Tokens.SessionLife, c.Tokens.RefreshLife = 2*time.Minute, 3*time.Hour
	token := logInAPI(t, apiNode(t, c, slottest.New(), io.Discard))
	b, err := base64.RawURLEncoding.DecodeString(strings.Split(token, ".")[1])
	var claims struct{ Exp int64 }
	if err == nil {
		err = json.Unmarshal(b, &claims)
	}
	if left := time.Until(time.Unix(claims.Exp, 0)); err != nil || left > 2*time.Minute {
		t.Errorf("a session token lives for %v, %v: want 2m", left, err)
	}
}

// TestAPIBounds checks that the HTTP API applies the current limits on game data, not the limits that were set at
// startup.
func TestAPIBounds(t *testing.T) {
	shards, c := slottest.New(), config.Default()
	_, err := shards.Client().Call(t.Context(), grid.Caller{User: grid.ID{1}, Server: true},
		leaderboard.KindCreate, &leaderboard.CreateRequest{Board: "best"})
	if err != nil {
		t.Fatal(err)
	}
	c.State[grid.PageRecordsBound] = 5
	n := apiNode(t, c, shards, io.Discard)
	n.calls.SetStateLimits(grid.Limits(c.State))
	token := "Bearer " + logInAPI(t, n)
	list := func(want int) {
		t.Helper()
		if status, answer := askAPI(t, n, "GET /v2/leaderboard/best?limit=4", token, ""); status != want {
			t.Errorf("%d %v, want %d", status, answer, want)
		}
	}
	list(http.StatusOK)
	c.State[grid.PageRecordsBound] = 3
	n.calls.SetStateLimits(grid.Limits(c.State))
	list(http.StatusBadRequest)
}

// TestAPIOff checks that both the response and the log explain why the HTTP API is off when api_key is unset.
func TestAPIOff(t *testing.T) {
	for _, x := range []struct {
		addr, key, proxy string
		off              bool
	}{
		{"127.0.0.1:0", "", "", false},
		{"127.0.0.1:0", "", "192.0.2.1/32", true},
		{"127.0.0.1:0", "mine", "192.0.2.1/32", false},
		{":0", "", "", true},
		{":0", "mine", "", false},
	} {
		c := config.Default()
		c.Clients.Addr, c.Clients.APIKey = x.addr, x.key
		if x.proxy != "" {
			c.Limits.TrustedProxies = []string{x.proxy}
		}
		var log bytes.Buffer
		n := apiNode(t, c, slottest.New(), &log)
		for _, line := range []string{"GET /healthcheck", "POST /v2/account/authenticate/custom"} {
			status, answer := askAPI(t, n, line, apiKeyOf(DefaultAPIKey), `{"id":"custom-ann"}`)
			message, _ := answer["message"].(string)
			off := status == http.StatusUnauthorized && answer["code"] == 16.0 && strings.Contains(message, "api_key")
			if off != x.off {
				t.Errorf("%+v: %s: %d %v", x, line, status, answer)
			}
		}
		if said := strings.Count(log.String(), "api_key"); (said == 1) != x.off {
			t.Errorf("%+v: logged %s", x, log.String())
		}
	}
}

// TestScriptTokens checks that a token generated by a script is valid over HTTP until a script logs the player out.
func TestScriptTokens(t *testing.T) {
	c := config.Default()
	n := apiNode(t, c, slottest.New(), io.Discard)
	c.Scripts.Dir = t.TempDir()
	err := os.WriteFile(filepath.Join(c.Scripts.Dir, "tokens.lua"), []byte(`
		local nk = require("nakama")
		local ann = nk.authenticate_custom("custom-ann", "ann")
		nk.register_rpc(function() return (nk.authenticate_token_generate(ann)) end, "login")
		nk.register_rpc(function(_, token) nk.session_logout(ann, token) end, "logout")
	`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	modules, err := luatest.Read(os.DirFS(c.Scripts.Dir))
	program.Must(t, err)
	scripts := script.NewEngine(script.Options{Log: n.api.log}).New(modules)
	program.Must(t, scripts.Start(script.Node{Calls: n.calls, Logins: n.api}))
	call := func(name, payload string) string {
		t.Helper()
		out, err := scripts.Call(t.Context(), &grid.Caller{Server: true}, name, payload, "")
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	token := call("login", "")
	if status, answer := askAPI(t, n, "GET /v2/account", "Bearer "+token, ""); status != 200 {
		t.Errorf("with a token of a script: %d %v", status, answer)
	}
	call("logout", token)
	if status, answer := askAPI(t, n, "GET /v2/account", "Bearer "+token, ""); status != 401 {
		t.Errorf("after the logout: %d %v", status, answer)
	}
}
