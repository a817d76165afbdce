package node

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/netio/admin"
)

// Only the arena takes a deploy.
const arenaAndTable = `import { defineMatch, serve } from "throng";
	const rules = { emptySeconds: Infinity, state: () => ({ version: %d }) };
	export const InitModule = serve({
		arena: defineMatch({ ...rules, onDeploy: "restore" }),
		table: defineMatch(rules),
	});`

func TestDeployReportWaitsForSwitchingMatches(t *testing.T) {
	c := testConfig(t)
	c.Scripts.Dir = t.TempDir()
	c.Scripts.Timeout = time.Minute
	write := func(version int) {
		code := fmt.Appendf(nil, arenaAndTable, version)
		program.Must(t, os.WriteFile(filepath.Join(c.Scripts.Dir, "main.ts"), code, 0o600))
	}
	write(1)
	n := startNode(t, c)
	for _, module := range []string{"arena", "table"} {
		_, err := call.Do(t.Context(), n.calls, grid.Caller{Server: true}, authoritative.Create,
			&authoritative.CreateRequest{Module: module, Params: "{}"})
		program.Must(t, err)
	}
	check := func(what string, change func() (admin.Modules, error), want ...admin.EarlierVersion) {
		t.Helper()
		start := time.Now()
		report, err := change()
		program.Must(t, err)
		hasWaitedInFull := time.Since(start) >= switchPauses*switchPause // as it may on a busy machine
		if !slices.Equal(report.Earlier, want) && !hasWaitedInFull {
			t.Errorf("after the %s, the earlier versions are %+v, want %+v", what, report.Earlier, want)
		}
		program.Eventually(t, "no match is about to switch", func() bool { return !n.outdatedMatches().Switching })
	}

	write(2)
	check("deploy", func() (admin.Modules, error) { return n.modules(t.Context(), true) },
		admin.EarlierVersion{Version: 1, Matches: 1})
	check("rollback", func() (admin.Modules, error) { return n.rollBackModules(t.Context(), 1) })

	write(3)
	modules, err := script.Languages{js.Read}.Read(script.Directory{FS: os.DirFS(c.Scripts.Dir)})
	program.Must(t, err)
	check("upload", func() (admin.Modules, error) { return n.deployModules(t.Context(), modules.Archive()) },
		admin.EarlierVersion{Version: 1, Matches: 1})
}
