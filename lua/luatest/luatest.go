// Package luatest runs Lua modules on an in-memory grid, for testing the script API. The modules
// check results with assert.
package luatest

import (
	"io/fs"
	"testing"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/lua"
)

// Languages holds only Lua.
var Languages = script.Languages{lua.Read}

// Read compiles the Lua modules in a directory.
func Read(dir fs.FS) (*script.Modules, error) { return Languages.Read(script.Directory{FS: dir}) }

// New is scripttest.New for Lua.
func New(t testing.TB, files map[string]string, change ...func(*script.Options)) *scripttest.World {
	t.Helper()
	return scripttest.New(t, Languages, files, change...)
}

// Function returns a module that registers body as the RPC "test". The variable nk is predefined.
func Function(body string) map[string]string {
	return map[string]string{"test.lua": `local nk = require("nakama")
nk.register_rpc(function(context, payload) ` + body + "\nend, \"test\")"}
}

// Run runs body as an RPC and returns its result.
func Run(t testing.TB, body string, change ...func(*script.Options)) string {
	t.Helper()
	return New(t, Function(body), change...).Call("test", "")
}
