package cluster_test

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/client"
)

// TestReloadOfBothLanguages deploys Lua and TypeScript modules together on three nodes. Their archive has several
// parts, because the TypeScript module imports data that does not compress.
func TestReloadOfBothLanguages(t *testing.T) {
	// Not parallel: beside seven other clusters, a busy machine can miss the reload's deadline for these 4 MB.
	dir := t.TempDir()
	write := func(name, source string) {
		program.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(source), 0o600))
	}
	noise := make([]byte, 2<<20)
	_, _ = rand.Read(noise) // never fails
	write("noise.ts", fmt.Sprintf(`export const noise = "%x";`, noise))
	save := func(version, moreLua, moreTypeScript string) {
		write("main.lua", fmt.Sprintf(`require("nakama").register_rpc(function() return %q end, "lua") %s`,
			version, moreLua))
		write("main.ts", fmt.Sprintf(`import {noise} from "./noise";
			function say(): string { return noise.length > 0 ? %q : "" }
			export function InitModule(c, l, n, init) { init.registerRpc("ts", say); %s }`, version, moreTypeScript))
	}
	save("first", "", "")
	o := startCluster(t, "--script-dir", dir)
	o.allReturn("first")
	save("second", "", "")
	o.reloadSays(1, "node 3 runs version 2")
	o.allReturn("second")
	for _, broken := range [][2]string{{`error("no")`, ""}, {"", `throw new Error("no")`}, {"", "= ="}} {
		save("third", broken[0], broken[1])
		o.reloadSays(0, "nothing was reloaded")
		o.allReturn("second")
	}
	o.Nodes[2].Kill()
	o.reviveAll()
	o.allReturn("second")
}

// allReturn checks the results of the RPCs "lua" and "ts" on every node.
func (o *testCluster) allReturn(want string) {
	o.Helper()
	for node := range o.Nodes {
		c, err := o.Dial(o.Context(), node, client.Options{})
		program.Must(o.T, err)
		for _, name := range []string{"lua", "ts"} {
			if got, err := c.CallFunction(o.Context(), name, ""); got != want {
				o.Errorf("%s on node %d: got %q, want %q: %v", name, node+1, got, want, err)
			}
		}
		program.Must(o.T, c.Close())
	}
}
