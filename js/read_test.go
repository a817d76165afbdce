package js_test

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua/luatest"
)

func TestPackagesAreNotDataFiles(t *testing.T) {
	w := scripttest.New(t, script.Languages{js.Read}, map[string]string{
		"index.js": rpc(`return nk.fileRead(payload) + nk.fileRead("node_modules/words/en.txt")`),
		"a.json":   "1", "node_modules/words/en.txt": "2",
		"node_modules/compiler/messages.json": strings.Repeat(" ", script.DataBytesMax+1)})
	equal(t, w.Call("f", "a.json"), "12")
}

func TestLuaReadsAnyFileOfAPackage(t *testing.T) {
	w := scripttest.New(t, luatest.Languages, map[string]string{"node_modules/words/en.txt": "2",
		"main.lua": `local nk = require("nakama")
			nk.register_rpc(function(_, path) return nk.file_read(path) end, "f")`})
	equal(t, w.Call("f", "node_modules/words/en.txt"), "2")
}

func TestStatsWithOnlyTests(t *testing.T) {
	w := scripttest.New(t, script.Languages{js.Read}, map[string]string{"a.test.ts": `import "throng/test"`})
	equal(t, w.Runtime.Stats(), script.Stats{})
}
