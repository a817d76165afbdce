package program

import (
	"cmp"
	"path/filepath"
	"slices"
	"testing"

	"github.com/thronggrid/throng/bench/process"
)

// Options configures a cluster. The zero value gives three nodes without a database or modules.
type Options struct {
	Nodes     int      // defaults to 3
	Database  string   // the database's URL
	Modules   string   // the directory of the Lua and JavaScript modules
	Flags     []string // more flags for every node
	Bootstrap []string // more flags for the first start of node 1
	Binary    string   // defaults to Path
	Limits    bool     // keeps the server's default rate limits
	Faults    bool     // enables Node.SetFaults

	Dir    string          // has the keys and data directories; defaults to an empty one
	Places []process.Place // replaces Nodes; defaults to free addresses
}

// StartCluster runs a cluster until the test ends. It returns when all nodes are ready and, with
// three or more nodes, the cluster can lose one. A failed test shows the end of each node's log.
func StartCluster(t testing.TB, o Options) *process.Cluster {
	t.Helper()
	c := NewCluster(t, o)
	Must(t, c.Start(t.Context()))
	return c
}

// NewCluster is like StartCluster, but leaves it to the test to start the nodes.
func NewCluster(t testing.TB, o Options) *process.Cluster {
	t.Helper()
	if o.Binary == "" {
		o.Binary = Path(t)
	}
	flags := slices.Clone(o.Flags)
	if o.Database != "" {
		flags = append(flags, "--database-url", o.Database)
	}
	if o.Modules != "" {
		dir, err := filepath.Abs(o.Modules)
		Must(t, err)
		flags = append(flags, "--script-dir", dir)
	}
	if o.Places == nil {
		for range cmp.Or(o.Nodes, 3) {
			o.Places = append(o.Places, FreePlace(t))
		}
	}
	c, err := process.NewCluster(t.Context(), process.ClusterOptions{
		Program: o.Binary, Dir: cmp.Or(o.Dir, t.TempDir()), Logs: t.TempDir(), Places: o.Places,
		Args: flags, Found: o.Bootstrap, Limits: o.Limits, Faults: o.Faults,
	})
	Must(t, err)
	t.Cleanup(func() {
		c.Kill()
		if !t.Failed() {
			return
		}
		for _, n := range c.Nodes {
			t.Logf("the log of node %d ends with:\n%s", n.Number(), n.LogTail())
		}
	})
	return c
}

// FreePlace returns free loopback addresses for a node, and reserves them until the test ends.
func FreePlace(t testing.TB) process.Place {
	t.Helper()
	return process.Row(1, FreePorts(t, 0, 1, 2))[0]
}
