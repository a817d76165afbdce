package imports_test

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/bench/internal/small"
	"github.com/thronggrid/throng/bench/perf/imports"
)

// An import survives kill -9 of either process, on a single node and on three nodes with PostgreSQL.
func TestSmallRun(t *testing.T) {
	for _, o := range []imports.Options{
		{Nodes: 1, Kill: "importer"}, {Nodes: 1, Kill: "server"}, {Nodes: 3, Kill: "server"},
	} {
		t.Run(fmt.Sprint(o.Kill, o.Nodes), func(t *testing.T) {
			t.Parallel()
			o.Players = 3000
			if _, m := small.Run(t, o.Run); m["importer peak memory"] == 0 || m["second import"] == 0 {
				t.Errorf("metrics: %+v", m)
			}
		})
	}
}
