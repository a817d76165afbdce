package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/test/program"
)

// TestLuaCheck finds what would keep a node from starting.
func TestLuaCheck(t *testing.T) {
	for _, x := range []struct {
		source string
		right  bool
		want   string
	}{
		{`return {}`, true, "1 modules are right: [a]"},
		{`require("nakama").run_once(function(c) assert(c.env.K == "v") end)`, true, "1 modules are right"},
		{`local x = = 1`, false, "syntax error"},
		{`require("b")`, false, "module a: a.lua:1: module b not found"},
		{`require("nakama").register_req_before(print, "Nonsense")`, false, "there is no such request"},
		{`local nk = require("nakama") nk.register_rpc(print, "f")
			nk.register_rpc(print, "F")`, true, "only the last function is called (a.lua:2 rpc f)\n1 modules are"},
		{`require("nakama").register_req_after(print, "MatchJoin")`, true, "use register_rt_after (a.lua:1 MatchJoin)"},
		{`require("nakama").register_rt_before(print, "Pong")`, true, "it is never called (pong)"},
	} {
		dir := t.TempDir()
		program.Must(t, os.WriteFile(filepath.Join(dir, "a.lua"), []byte(x.source), 0o600))
		out, err := exec.Command("throng", "lua", "check", dir, "--lua-env", "K=v").CombinedOutput()
		if (err == nil) != x.right || !strings.Contains(string(out), x.want) {
			t.Errorf("%s: %s, %v; want %s", x.source, out, err, x.want)
		}
	}
}
