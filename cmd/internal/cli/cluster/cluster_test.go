package cluster

import (
	"os"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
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
