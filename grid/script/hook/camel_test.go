package hook

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/storage"
)

// camelHooks returns hooks in JavaScript's form that store their arguments in seen, as JSON. The before hook returns
// its argument.
func camelHooks(t *testing.T, name string, seen *string) call.Hooks {
	t.Helper()
	hooks, err := Join(map[string]Script{strings.ToLower(name): {CamelCaseBefore: true, CamelCaseAfter: true,
		Before: func(_ context.Context, _ *grid.Caller, request any) (returned any, err error) {
			b, _ := json.Marshal(request)
			*seen, err = string(b), json.Unmarshal(b, &returned)
			return returned, err
		},
		After: func(_ context.Context, _ *grid.Caller, reply, _ any) error {
			b, err := json.Marshal(reply)
			*seen = string(b)
			return err
		}}}, ops, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	return hooks
}

func TestJavaScriptForm(t *testing.T) {
	for _, c := range []struct{ name, request, seenRequest, reply, seenReply string }{
		{"WriteLeaderboardRecord", `{"leaderboard_id":"b","record":{"score":"9007199254740993"}}`,
			`{"leaderboardId":"b","record":{"metadata":"","operator":0,"score":"9007199254740993","subscore":"0"}}`,
			`{"owner_id":"u"}`, `{"createTime":null,"expiryTime":null,"leaderboardId":"","maxNumScore":0,` +
				`"metadata":"","numScore":0,"ownerId":"u","rank":"0","score":"0","subscore":"0",` +
				`"updateTime":null,"username":null}`},
		{"AuthenticateDevice", `{"account":{"id":"d","vars":{"myKey":"","my_key":"v"}}}`,
			`{"account":{"id":"d","vars":{"myKey":"","my_key":"v"}},"create":null,"username":""}`,
			`{"token":"t"}`, `{"created":false,"refreshToken":"","token":"t"}`},
		{"WriteStorageObjects", `{"objects":[{"permission_read":0}]}`,
			`{"objects":[{"collection":"","key":"","permissionRead":0,"permissionWrite":null,` +
				`"value":"","version":""}]}`,
			`{}`, `{"acks":[]}`},
		{"GetUsers", `{}`, `{"facebookIds":[],"ids":[],"usernames":[]}`, `{}`, `{"users":[]}`},
		{"DeleteAccount", `{}`, `null`, `{}`, `null`},
		{"MatchJoin", `{"match_join":{"token":"t"}}`, `{"cid":"","matchJoin":{"metadata":{},"token":"t"}}`,
			`{"cid":"1","match":{"self":{"user_id":"u"}}}`,
			`{"cid":"1","match":{"authoritative":false,"label":null,"matchId":"","presences":[],` +
				`"self":{"persistence":false,"sessionId":"","status":null,"userId":"u","username":""},"size":0}}`},
		{"Ping", `{"ping":{}}`, `{"cid":"","ping":{}}`, `{"pong":{}}`, `{"cid":"","pong":{}}`},
	} {
		var seen string
		for _, h := range camelHooks(t, c.name, &seen).Named {
			served, err := h.Before(t.Context(), new(grid.Caller), []byte(c.request))
			if seen != c.seenRequest || strings.TrimSpace(string(served)) != c.request {
				t.Errorf("%s: the hook received %s, and the server %s, %v", c.name, seen, served, err)
			}
			h.After(t.Context(), new(grid.Caller), []byte(c.request), []byte(c.reply))
		}
		if seen != c.seenReply {
			t.Errorf("%s: the hook received the reply %s", c.name, seen)
		}
	}
}

// TestZeroValuesChangeNoRequest checks for every hook name that the zero values added for JavaScript are accepted,
// and removed again, when a hook returns them.
func TestZeroValuesChangeNoRequest(t *testing.T) {
	for _, name := range slices.Concat(Methods(), Messages()) {
		for key, h := range camelHooks(t, name, new(string)).Named {
			request := `{}`
			if key != name {
				request = `{"` + key + `":{}}`
			}
			served, err := h.Before(t.Context(), new(grid.Caller), []byte(request))
			if strings.TrimSpace(string(served)) != request {
				t.Errorf("%s: got %s, %v", name, served, err)
			}
		}
	}
}

func TestJavaScriptFormOfBinaryRequest(t *testing.T) {
	var seen string
	by, request := &grid.Caller{User: ann}, arrayOf(&storage.WriteRequest{Objects: []storage.Object{{Key: "k"}}})
	h := camelHooks(t, "WriteStorageObjects", &seen).Ops[storage.Write.Kind](by, request)
	served, err := h.Before(t.Context(), by, request)
	if !bytes.Equal(served, request) || !strings.Contains(seen, `"collection":"","key":"k","permissionRead":`) {
		t.Errorf("the hook received %s, and the server %x, %v", seen, served, err)
	}
	old := pack.AppendBytes(nil, []byte("a\xff"))
	if got, err := appendPlain(nil, "a\ufffd", old); !bytes.Equal(got, old) {
		t.Errorf("bytes that are not UTF-8 became %x, %v", got, err)
	}
}
