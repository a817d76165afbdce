package nakama

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	api "github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/hook"
	"github.com/thronggrid/throng/grid/storage"
)

// setBeforeHook replaces all hooks with one that applies change to the named method's requests.
func (w *world) setBeforeHook(name string, change func(object)) {
	w.Helper()
	before := func(_ context.Context, _ *grid.Caller, request any) (any, error) {
		change(request.(object))
		return request, nil
	}
	hooks, err := hook.Join(map[string]hook.Script{strings.ToLower(name): {Before: before}}, nil, slog.Default())
	if err == nil {
		err = w.calls.SetHooks(hooks)
	}
	if err != nil {
		w.Fatal(err)
	}
}

func (p *player) wantStatus(line, body string, status int) {
	p.Helper()
	if got := p.ask(line, body, "Authorization", "Bearer "+p.token); got.Code != status {
		p.Errorf("%s %.60s: got %d %s, want %d", line, body, got.Code, got.Body, status)
	}
}

func TestValuesAreCheckedAfterTheBeforeHook(t *testing.T) {
	const item = `{"collection":"c","key":"k","value":"{}"}`
	batch := `{"objects":[` + item + strings.Repeat(",{}", storage.ChangedObjectsMax) + `]}`
	for _, x := range []struct {
		name, line, body string
		repair           func(object) // makes the request valid; nil if passing through a hook is enough
	}{
		{"ListFriends", "GET /v2/friend?limit=1.0", "", nil},
		{"CreateGroup", "POST /v2/group", `{"name":"g","open":"true"}`, nil},
		{"WriteLeaderboardRecord", "POST /v2/leaderboard/b", `{"operator":"1"}`, nil},
		{"WriteLeaderboardRecord", "POST /v2/leaderboard/b", `{"operator":9}`,
			func(r object) { r["record"].(object)["operator"] = "SET" }},
		{"UpdateAccount", "PUT /v2/account", `{"displayName":"Bob\ud83d"}`,
			func(r object) { r["display_name"] = r["display_name"].(string)[:3] }},
		{"WriteStorageObjects", "PUT /v2/storage", batch, func(r object) { r["objects"] = r["objects"].([]any)[:1] }},
	} {
		p := newWorld(t).player("ann")
		p.board(leaderboard.CreateRequest{Board: "b"})
		p.wantStatus(x.line, x.body, 400)
		p.setBeforeHook(x.name, func(object) {})
		if x.repair != nil {
			p.wantStatus(x.line, x.body, 400)
			p.setBeforeHook(x.name, x.repair)
		}
		p.wantStatus(x.line, x.body, 200)
	}
}

func TestLinksIgnoreUnusedFields(t *testing.T) {
	p := newWorld(t).player("ann")
	p.wantStatus("POST /v2/account/link/device", `{"id":"device-ann","vars":{"level":3}}`, 200)
	p.wantStatus("POST /v2/account/unlink/device", `{"id":"device-ann","vars":[]}`, 200)
	p.wantStatus("POST /v2/account/link/email", `{"email":"ann@example.com","password":"12345678","vars":[]}`, 200)
	p.wantStatus("POST /v2/account/unlink/email", `{"email":"ann@example.com","password":1,"vars":[]}`, 200)

	var vars any
	p.setBeforeHook("LinkDevice", func(r object) { vars = r["vars"] })
	p.wantStatus("POST /v2/account/link/device", `{"id":"device-ann","vars":{"a":"b"}}`, 200)
	if !same(vars, object{"a": "b"}) {
		t.Errorf("the hook got vars = %v", vars)
	}
}

type color int

func (color) Names() []string { return []string{"RED", "BLUE"} }

// A method added to the API's method table gets a working HTTP route. The test method has an enum query parameter. It
// also names its path wildcard {id}, although existing routes use another name in that position.
func TestAddedMethod(t *testing.T) {
	type message struct {
		ID    string `json:"id"`
		Color color  `json:"color"`
	}
	p := newWorld(t).player("ann")
	p.routes = p.newRoutes(append(slices.Clone(api.Methods), api.Method{Name: "Echo", Route: "GET /v2/group/{id}",
		Handler: api.Handle(func(_ *api.Call, q *message) (message, error) { return *q, nil })}))
	p.does("GET /v2/group/g?color=BLUE", "", 200, object{"id": "g", "color": 1})
	p.wantStatus("GET /v2/group/g?color=99", "", 400)
}
