package js_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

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

func TestBrokenJavaScriptDoesNotStopAnUpgrade(t *testing.T) {
	languages := append(slices.Clone(luatest.Languages), js.Read)
	dir := fstest.MapFS{"game.lua": {Data: []byte("return {}")},
		"src/main.ts": {Data: []byte(`import "./gone"; ` + inInit(""))}}
	m, err := languages.Read(script.Directory{FS: dir, Level: 2})
	if err != nil {
		t.Fatal(err)
	}
	equal(t, fmt.Sprint(m.Names()), "[game]")
	wantError(t, m.CheckLevel(), "need feature level 3")
	equal(t, strings.Contains(fmt.Sprint(m.Skipped()), "./gone"), true)
	_, err = languages.Read(script.Directory{FS: dir, Level: 3})
	wantError(t, err, "./gone")
}

func TestStatsWithOnlyTests(t *testing.T) {
	w := scripttest.New(t, script.Languages{js.Read}, map[string]string{"a.test.ts": `import "throng/test"`})
	equal(t, w.Runtime.Stats(), script.Stats{})
}
