package server_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/thronggrid/throng/bench/process/program"
)

// TestLuaCheck checks that throng script check reports modules that would prevent a node from starting.
func TestLuaCheck(t *testing.T) {
	for _, x := range []struct {
		source string
		right  bool
		want   string
	}{
		{`return {}`, true, "1 module loaded with 0 warnings: a"},
		{`require("nakama").run_once(function(c) assert(c.env.K == "v") end)`, true, "1 module loaded"},
		{`local x = = 1`, false, "syntax error"},
		{"local function f()\nerror({'no', 3}) end\nf()", false, "a.lua:2: no (code 3)\n  at a.lua:2 in function f"},
		{`require("b")`, false, "module a: a.lua:1: module b not found"},
		{`require("nakama").register_req_before(print, "Nonsense")`, false,
			"a.lua:1: cannot register a hook for Nonsense: there is no such request"},
		{`pcall(require("nakama").register_req_before, print, "Nonsense")`, false, "there is no such request"},
		{`local nk = require("nakama") nk.register_rpc(print, "f")
			nk.register_rpc(print, "F")`, true, "only the last function is called (a.lua:2 rpc f)\n1 module"},
		{`require("nakama").register_req_after(print, "MatchJoin")`, true, "use register_rt_after (a.lua:1 MatchJoin)"},
		{`require("nakama").register_rt_before(print, "Pong")`, false, "there is no such request"},
	} {
		dir := t.TempDir()
		program.Must(t, os.WriteFile(filepath.Join(dir, "a.lua"), []byte(x.source), 0o600))
		out, err := exec.Command("throng", "script", "check", dir, "--script-env", "K=v").CombinedOutput()
		if (err == nil) != x.right || !strings.Contains(string(out), x.want) {
			t.Errorf("%s: %s, %v; want %s", x.source, out, err, x.want)
		}
	}
}

// TestLuaPaths runs 'throng script check' and 'test' on a directory, on single files and on invalid paths.
func TestLuaPaths(t *testing.T) {
	dir := t.TempDir()
	program.Must(t, os.CopyFS(dir, fstest.MapFS{
		"index.js":        {},
		"lib/prices.lua":  {},
		"notes.txt":       {},
		"shop/buy.lua":    {Data: []byte(`require("lib.prices")`)},
		"shop/a_test.lua": {Data: []byte(`require("throng.test") require("shop.buy")`)},
		"shop/b_test.lua": {Data: []byte(`require("throng.test") error("not this file")`)},
		"buy.lua":         {Data: []byte(`return function() require("nakama").get_satori("") end`)},
	}))
	for _, x := range []struct {
		args, want string
		ok         bool
	}{
		{"check .", "index.js: not loaded, because it does not declare InitModule (1 such .js and .ts files)\n" +
			"warning: buy.lua:1: nakama.get_satori", true},
		{"check buy.lua --strict", "1 warning, and --strict", false},
		{"check shop/buy.lua", "2 modules loaded with 0 warnings: lib.prices, shop.buy", true},
		{"check notes.txt", "cannot run notes.txt", false},
		{"check shop/a_test.lua", "is a test", false},
		{"check nowhere", "nowhere: no such file or directory", false},
		{"test shop/a_test.lua", "1 passed", true},
	} {
		cmd := exec.Command("throng", strings.Fields("script "+x.args)...)
		cmd.Dir = dir
		if out, err := cmd.CombinedOutput(); (err == nil) != x.ok || !strings.Contains(string(out), x.want) {
			t.Errorf("%s: %s, %v; want %s", x.args, out, err, x.want)
		}
	}
}
