package lua_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding/unicode"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/lua/luatest"
)

// dirOf builds a file system from alternating paths and contents.
func dirOf(pairs ...string) fstest.MapFS {
	dir := fstest.MapFS{}
	for i := 0; i < len(pairs); i += 2 {
		dir[pairs[i]] = &fstest.MapFile{Data: []byte(pairs[i+1])}
	}
	return dir
}

func TestEncodingsOfFiles(t *testing.T) {
	utf16 := func(order unicode.Endianness) func(string) string {
		return func(s string) string {
			s, _ = unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(s)
			return s
		}
	}
	for name, save := range map[string]func(string) string{
		"BOM":      func(s string) string { return "\ufeff" + s },
		"CRLF":     strings.NewReplacer("\n", "\r\n").Replace,
		"CR":       strings.NewReplacer("\n", "\r").Replace,
		"UTF-16LE": utf16(unicode.LittleEndian),
		"UTF-16BE": utf16(unicode.BigEndian),
	} {
		got := luatest.New(t, map[string]string{"A.JSON": save("{\"épée\":\n10}"), "b.csv": save("id,price"),
			"Game.LUA": save(`#!/usr/bin/lua
				local nk = require("nakama") -- a comment
				nk.register_rpc(function()
					return nk.json_decode(nk.file_read("A.JSON"))["épée"] .. nk.file_read("b.csv") .. [[.
]] .. select(2, pcall(function() error("x") end)) end, "f")`)}).Call("f", "")
		if want := "10id,price.\nGame.LUA:5: x"; got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestReadNamesEveryBadFile(t *testing.T) {
	_, err := luatest.Read(dirOf("a.lua", "x = = 1", "b.lua", "\x1bLuaQ", "c.lua", "x\x00=\x001\x00",
		"d.e.lua", "", "d/e.lua", ""))
	for _, want := range []string{"a.lua", "b.lua is precompiled", "c.lua is binary", "d.e.lua and d/e.lua"} {
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
}

func TestModulesNamedLikeTests(t *testing.T) {
	m, err := luatest.Read(dirOf("ab_test.lua", `require("nakama").register_rpc(print, "f") require("lib_test")`,
		"lib_test.lua", "", "real_test.lua", `require("throng.test")`, "plain_test.lua", "", "nakama.lua", ""))
	if err != nil {
		t.Fatal(err)
	}
	other, err := luatest.Languages.Unpack(m.Archive())
	if err != nil {
		t.Fatal(err)
	}
	const want = "[ab_test lib_test] [ab_test lib_test] [plain_test.lua real_test.lua]"
	if got := fmt.Sprint(m.Names(), other.Names(), m.Tests()); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if s := m.Skipped(); len(s) != 2 || !strings.HasPrefix(s[0], "nakama.lua") || !strings.HasPrefix(s[1], "plain_") {
		t.Errorf("skipped: %q", s)
	}
}

func TestDataFilesOfOtherTypes(t *testing.T) {
	files := luatest.Function(`return nk.file_read("a.yaml") .. nk.file_read(("maps/%d.tmx"):format(1)) ..
		nk.file_read(payload .. ".bin") .. nk.file_read("lists\\words") .. tostring((pcall(nk.file_read, payload)))`)
	files["a.yaml"], files["maps/1.tmx"], files["x.bin"], files["lists/words"] = "a", "b", "\xff\xfec", "d"
	files["x"] = "no module names this file"
	if got, want := luatest.New(t, files).Call("test", "x"), "ab\xff\xfecdfalse"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	m, err := luatest.Read(dirOf("a.lua", `local file_read = ".png"`,
		"b.png", strings.Repeat("x", script.DataBytesMax+1)))
	if err != nil || len(m.Skipped()) != 1 {
		t.Errorf("a large file that may be unrelated must give a warning: %v", err)
	}
}

func TestWarningsAboutMissingNames(t *testing.T) {
	const other = `N = require("nakama") function helper() end function string.trim() end return {price = print}`
	for code, want := range map[string]string{
		"local function buy()\nn.get_satori() end":           "a.lua:2: in function buy: nakama.get_satori does not",
		`N.storage_reed()`:                                   "nakama.storage_reed does not exist",
		`require "nakama"["get_satori"]()`:                   "does not connect to Satori",
		`local q = n.get_satori q()`:                         "Satori",
		`pcall(n.get_satori, "")`:                            "Satori",
		`local _, k = pcall(require, "nakama") k.nothing()`:  "nakama.nothing",
		`return function(nk) return {nk.nothing} end`:        "nakama.nothing",
		`if n.nothing() then end`:                            "nakama.nothing",
		"a = {__mode = 1}\nb = {__mode = 1}":                 "; also a.lua:2",
		`os.getenv("A")`:                                     "use context.env",
		`io.stdout:write("")`:                                "io.stdout is not available",
		`_G.dofile("")`:                                      "dofile is not available",
		`local function f() later() end local later = print`: "later is not defined",
		`cjson.encode({})`:                                   "cjson is not defined",
		`require("lib/Shop")`:                                `module lib/Shop not found: did you mean "lib.shop"?`,
		`n.match_create("arena")`:                            "module arena not found",
		`n.file_read("Items.json")`:                          `did you mean "items.json"?`,
		`require("lib.shop").prize()`:                        "module lib.shop has no function prize",

		`require("lib.shop").price() helper() string.trim() require("math").floor(1)`: "",
		`n.file_read("./items.json") n.json_encode({}) pcall(require, "optional")`:    "",
		`if n.nothing then n.nothing() end if type(io) == "table" then io.open() end`: "",
		`local u = table.unpack or unpack u({}) function n.mine() end N.mine()`:       "",
		`for _, n in pairs({}) do n.nothing() end local function f(io) io.x(f()) end`: "",
		`repeat local f = print until f() -- n.get_satori()`:                          "",
		`for k, v in pairs({}) do _G[k] = v end made()`:                               "",

		`local q = "SELECT a " .. #n .. " FROM users" n.sql_query(q)`: "a.lua:1: Throng does not keep",
		`n.sql_exec("DELETE FROM game.users")`:                        "",
		`print("Select one from groups")`:                             "",
	} {
		m, err := luatest.Read(dirOf("a.lua", `local n = require("nakama") `+code,
			"lib/shop.lua", other, "items.json", ""))
		if err != nil {
			t.Fatal(err)
		}
		if got := m.Warnings(nil); len(got) != min(len(want), 1) || !strings.Contains(fmt.Sprint(got), want) {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
