// Package develop tests the admin routes for developers against real nodes.
package develop

import (
	"archive/zip"
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin"
)

// directory returns a new directory that holds one file.
func directory(t *testing.T, name, text string) string {
	dir := t.TempDir()
	program.Must(t, os.CopyFS(dir, fstest.MapFS{name: {Data: []byte(text)}}))
	return dir
}

// upload returns a request that deploys one Lua module.
func upload(t *testing.T, code string) *admin.DeployRequest {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	program.Must(t, w.AddFS(fstest.MapFS{"main.lua": {Data: []byte("local nk = require('nakama')\n" + code)}}),
		w.Close())
	return &admin.DeployRequest{Archive: b.Bytes()}
}

func expectGreeting(t *testing.T, want string, nodes ...*admintest.Node) {
	t.Helper()
	for _, n := range nodes {
		backend := program.DialBackend(t, n.ClientAddr, n.Dir)
		if got, err := backend.CallFunction(t.Context(), "greet", ""); got != want {
			t.Errorf("%s: got %q, %v, want %q", n.ClientAddr, got, err, want)
		}
		backend.Close()
	}
}

func TestDeployCommand(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a cluster")
	}
	c := program.StartCluster(t, program.Options{})
	nodes := admintest.ConnectAll(t, c)
	// Kubernetes mounts a ConfigMap as links into a hidden directory.
	dir := directory(t, "..2030/game.ts", `function InitModule(c, l, nk, init: any) {
		init.registerRpc("greet", () => "hello") }`)
	program.Must(t, os.Symlink("..2030", dir+"/..data"), os.Symlink("..data/game.ts", dir+"/game.ts"),
		os.WriteFile(dir+"/index.js", []byte("function InitModule() {}"), 0o600))
	t.Setenv("THRONG_SCRIPT_ENTRYPOINT", "game.ts")
	t.Setenv("PATH", filepath.Dir(program.Path(t)))
	out := program.Run(t, append([]string{"script", "deploy", dir}, c.Nodes[1].AdminFlags()...)...)
	if bytes.Count(out, []byte("runs version 1")) != 3 {
		t.Errorf("output: %s", out)
	}
	expectGreeting(t, "hello", nodes...)
	nodes[0].Audited(t, audit.OK, "modules.deploy sha256= version=1")
	c.Kill()
	program.Must(t, c.Start(t.Context()), c.Ready(t.Context()))
	expectGreeting(t, "hello", nodes...)
}

func TestBadUploadChangesNothing(t *testing.T) {
	n := admintest.Start(t)
	m := admintest.Must(t, n.Token, admin.DeployModules,
		upload(t, `nk.register_rpc(function() return "hello" end, "greet")`))
	if len(m.Warnings) != 0 {
		t.Errorf("warnings: %q", m.Warnings)
	}
	var empty, huge bytes.Buffer
	w := zip.NewWriter(&huge)
	_, err := w.CreateRaw(&zip.FileHeader{Name: "a.lua", UncompressedSize64: 1 << 30})
	program.Must(t, err, w.Close(), zip.NewWriter(&empty).Close())
	for want, q := range map[string]*admin.DeployRequest{
		"not a valid zip": {}, "no modules": {Archive: empty.Bytes()}, "exceed": {Archive: huge.Bytes()},
		"main.lua": upload(t, "end"), "broken": upload(t, `error("broken")`),
	} {
		_, a := admintest.Send(t, n.Token, admin.DeployModules, q)
		if a.Status/100 != 4 || !strings.Contains(a.Body, want) {
			t.Errorf("got %d %s, want %q", a.Status, a.Body, want)
		}
	}
	expectGreeting(t, "hello", n)
}
