package admintest_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/counter"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua"
	"github.com/thronggrid/throng/netio"
	"github.com/thronggrid/throng/netio/client"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/nakama"
	"github.com/thronggrid/throng/netio/operations"
)

// TestCounter calls the counter in recipes/feature.md from the SDK, from within a node and as JSON.
// It checks that its state survives a restore and is deleted with the account.
// TestContributing runs it.
func TestCounter(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	server, err := netio.Start(netio.Options{Addr: "127.0.0.1:0", Loops: 1, Shards: shards,
		Ops: calls.Ops(), Calls: calls, ServerKey: "a server key of this test", ConnectionsMax: 9})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Shutdown(context.Background()) }()
	player, err := client.Dial(t.Context(), server.Addr().String(),
		client.Options{Credential: client.Custom("player-0001")})
	if err != nil {
		t.Fatal(err)
	}
	defer player.Close()
	add := func(by, want int64) {
		t.Helper()
		r, err := player.CounterAdd(t.Context(), counter.AddRequest{By: by})
		if err != nil || r.Total != want {
			t.Errorf("add %d: %+v, %v, want %d", by, r, err, want)
		}
	}
	within := func(op grid.Operation[*counter.AddRequest, counter.AddReply], by, want int64) {
		t.Helper()
		r, err := call.Do(t.Context(), calls, grid.Caller{User: player.User()}, op, &counter.AddRequest{By: by})
		if err != nil || r.Total != want {
			t.Errorf("%s %d from within: %+v, %v, want %d", op.Name, by, r, err, want)
		}
	}
	add(3, 3)
	restore := shards.Freeze()
	within(counter.Add, 4, 7)
	if err := restore(); err != nil {
		t.Fatal(err)
	}
	add(1, 4)
	_, err = call.Do(t.Context(), calls, grid.Caller{Server: true}, account.Delete,
		&account.DeleteRequest{User: player.User()})
	if err != nil {
		t.Fatal(err)
	}
	within(counter.Add, 1, 1)

	others, err := operations.New(calls, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got, err := others.Call(t.Context(), "counter.add", []byte(`{"by":2}`), ""); string(got) != `{"total":2}` {
		t.Errorf("as JSON: %s, %v", got, err)
	}
}

// TestCounterAPI tests the example call in recipes/api-call.md over REST, over gRPC and in hooks. TestContributing
// supplies modules, which holds that page's Lua and JavaScript files.
func TestCounterAPI(t *testing.T) {
	for _, file := range []string{"counter.lua", "index.js"} {
		t.Run(file, func(t *testing.T) { testCounterAPI(t, file) })
	}
}

func testCounterAPI(t *testing.T, file string) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	w := scripttest.New(t, script.Languages{lua.Read, js.Read}, map[string]string{file: modules[file]})
	hooks, err := w.Runtime.Hooks()
	check(err)
	check(w.Calls.SetHooks(hooks))
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	check(err)
	server, err := nakama.New(nakama.Options{Calls: w.Calls, Keys: keys, APIKey: "key"})
	check(err)
	accounts := account.Client{Calls: w.Calls}
	player, _, err := accounts.Login(t.Context(),
		account.Registration{Identity: account.Identity{Provider: account.Custom, ID: "player-0001"}}, true)
	check(err)
	token, _, err := server.Token(player, player.Username, nil, 0)
	check(err)
	for _, step := range []struct{ name, method, path, body, want string }{
		{"REST", "POST", "/v2/counter", `{"by": 3}`, `{"total":"3"}`},
		{"the before hook caps the amount", "POST", "/v2/counter", `{"by": 50}`, `{"total":"13"}`},
		{"the after hook saw both REST replies", "GET", "/v2/account", "", `{\"coins\": 16}`},
	} {
		r, got := httptest.NewRequest(step.method, step.path, strings.NewReader(step.body)), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer "+token)
		if server.ServeHTTP(got, r); !strings.Contains(got.Body.String(), step.want) {
			t.Errorf("%s: got %d %s, want %s", step.name, got.Code, got.Body, step.want)
		}
	}

	edge := httptest.NewUnstartedServer(server)
	edge.Config.Protocols = new(http.Protocols)
	edge.Config.Protocols.SetUnencryptedHTTP2(true)
	edge.Start()
	defer edge.Close()
	conn, err := grpc.NewClient(edge.Listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	check(err)
	defer conn.Close()
	var total wrapperspb.Int64Value // like the reply, it has one integer field with the number 1
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+token)
	check(conn.Invoke(ctx, "/nakama.api.Nakama/AddCounter", wrapperspb.Int32(50), &total))
	if total.Value != 23 {
		t.Errorf("gRPC with the before hook: got %d, want 23", total.Value)
	}
}
