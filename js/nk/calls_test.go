package nk_test

import (
	"context"
	"crypto/rand"
	"crypto/rsa"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/gamesql"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/nkruntime"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/script/web"
	"github.com/thronggrid/throng/js"
)

var rewrite = flag.Bool("rewrite", false, "write testdata/calls.txt instead of comparing")

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// oneRow is a database that has the same result for every statement.
type oneRow struct{}

func (oneRow) Run(context.Context, gamesql.Statement) (gamesql.Result, error) {
	return gamesql.Result{Affected: 1, Columns: []string{"user_id"}, Cells: []gamesql.Cell{{Type: gamesql.Null}}}, nil
}

// trustingProviders accepts every social credential as the ID of its owner.
type trustingProviders struct{ signin.Providers }

func (trustingProviders) Configured(string) bool { return true }
func (trustingProviders) IssuerOf(string) string { return "" }

func (trustingProviders) Verify(_ context.Context, c signin.Credential) (signin.Player, error) {
	return signin.Player{ID: c.Token + c.GameCenter.PlayerID}, nil
}

// startCalls starts testdata/calls.js, and returns the payload for its RPC.
func startCalls(t *testing.T) (*scripttest.World, string) {
	echo := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header()["Twice"] = []string{"a", "b"}
		_, _ = io.Copy(w, r.Body)
	}))
	t.Cleanup(echo.Close)
	key, err := rsa.GenerateKey(rand.Reader, 1024)
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"index.js": readFile(t, "testdata/calls.js"), "data.txt": "hello"}
	w := scripttest.NewAudited(t, script.Languages{js.Read}, files, func(o *script.Options) {
		o.SQL, o.Social = oneRow{}, trustingProviders{}
		o.Limits.Time, o.Web = 2*time.Minute, web.Options{Hosts: []string{"127.0.0.1"}}
	})
	player := w.Connect(grid.UserID("custom", "player"), 1)
	payload, _ := json.Marshal(map[string]string{
		"url": echo.URL, "user": player.User.String(), "session": alias.OfSession(player.Session).String(),
		"rsa": string(pem.EncodeToMemory(&pem.Block{Type: "RSA PRIVATE KEY", Bytes: x509.MarshalPKCS1PrivateKey(key)})),
	})
	return w, string(payload)
}

// TestCalls runs testdata/calls.js, and compares the result of each call with testdata/calls.txt.
func TestCalls(t *testing.T) {
	w, payload := startCalls(t)
	out := w.Call("calls", payload)
	if *rewrite {
		if err := os.WriteFile("testdata/calls.txt", []byte(out), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	got, want := strings.Split(out, "\n"), strings.Split(readFile(t, "testdata/calls.txt"), "\n")
	for i := range min(len(got), len(want)) { // both end with an empty line, so a missing line differs too
		if got[i] != want[i] {
			t.Fatalf("testdata/calls.txt:%d:\n got %s\nwant %s", i+1, got[i], want[i])
		}
	}
}

func TestEveryFunctionIsCalled(t *testing.T) {
	recorded := readFile(t, "testdata/calls.txt")
	for name, f := range nk.JavaScriptFunctions {
		// Derived functions share one implementation, which TestContributing calls.
		derived := slices.ContainsFunc(nk.Exposed, func(o *jsonform.Operation) bool { return nk.NameOf(o) == f.Name })
		if !derived && !nk.Unsupported(f.Name) && !strings.Contains(recorded, "\n"+name+" = ") {
			t.Errorf("no call of nk.%s succeeds: add one to testdata/calls.js, and run the tests with -rewrite", name)
		}
	}
	for name := range nk.JavaScriptDispatcher {
		if !strings.Contains(recorded, "; "+name+" = ") {
			t.Errorf("no call of dispatcher.%s succeeds in testdata/calls.js", name)
		}
	}
}

func TestInitializerIsDeclared(t *testing.T) {
	w := scripttest.New(t, script.Languages{js.Read}, map[string]string{"index.js": `
		function InitModule(ctx, logger, nk, initializer) {
			initializer.registerRpc("methods", () => Object.keys(initializer).join());
		}`})
	for name := range strings.SplitSeq(w.Call("methods", ""), ",") {
		if d := nkruntime.Declarations; name == "" || !strings.Contains(d, name+"(") && !strings.Contains(d, name+"<") {
			t.Errorf("the initializer's method %q is not declared in nkruntime.d.ts.tmpl", name)
		}
	}
}
