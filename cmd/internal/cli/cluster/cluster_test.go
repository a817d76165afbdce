package cluster

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/keys"
)

func TestProjectFile(t *testing.T) {
	t.Chdir(t.TempDir())
	var o clusterOptions
	var said strings.Builder
	program.Must(t, o.readConfig(&said))
	program.Must(t, os.WriteFile("throng.yaml", []byte("script_dir: m\ndatabase_url: postgres://127.0.0.1/a"), 0o600))
	if program.Must(t, o.readConfig(&said)); o.scriptDir != "" {
		t.Error("the file was read without --config")
	}
	o.configFile = "throng.yaml"
	if program.Must(t, o.readConfig(&said)); o.scriptDir != "m" || o.database.URL == "" {
		t.Errorf("with --config: %+v", o)
	}
	if strings.Count(said.String(), "add --config") != 1 {
		t.Errorf("want one notice, got %q", &said)
	}
	if o.noDatabase = true; !exit.IsUsage(o.readConfig(&said)) {
		t.Error("--no-database was ignored")
	}
}

func TestPublicURLs(t *testing.T) {
	for hosts, want := range map[string]string{
		"":                       "ws://127.0.0.1:9010",
		"localhost,127.0.0.1":    "wss://127.0.0.1:9010",
		"game.example,localhost": "wss://localhost:9010",
		"game.example":           "",
	} {
		t.Run(hosts, func(t *testing.T) {
			if hosts != "" {
				dir := t.TempDir()
				generate := keys.New()
				generate.SetArgs([]string{"--tls", hosts, dir})
				generate.SetOut(io.Discard)
				generate.SetErr(io.Discard)
				program.Must(t, generate.Execute())
				t.Setenv("THRONG_TLS_CERT_FILE", filepath.Join(dir, "tls.pem"))
				t.Setenv("THRONG_TLS_KEY_FILE", filepath.Join(dir, "tls.key"))
			}
			o := clusterOptions{nodes: 3, port: 9000}
			var said strings.Builder
			program.Must(t, o.readConfig(&said))
			places, err := o.places(&said)
			program.Must(t, err)
			if got := places[1].PublicURL; got != want {
				t.Errorf("node 2 has the URL %q, want %q", got, want)
			}
			if strings.Contains(said.String(), "will not move") != (want == "") {
				t.Errorf("the notice is %q", &said)
			}
		})
	}
}

// TestExportedConfigIsNotRead matters because that file usually names the live game's webhook and backups.
func TestExportedConfigIsNotRead(t *testing.T) {
	t.Setenv("THRONG_CONFIG", filepath.Join(t.TempDir(), "missing.yaml"))
	var said strings.Builder
	program.Must(t, new(clusterOptions).readConfig(&said))
	if os.Getenv("THRONG_CONFIG") != "" || !strings.Contains(said.String(), "--config") {
		t.Errorf("the nodes would inherit the file, or the notice is missing: %q", &said)
	}
}
