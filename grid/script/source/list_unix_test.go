//go:build linux || darwin

package source_test

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/grid/script/source"
)

// list creates files, links ("name>target") and pipes ("name|") in a directory, and lists it.
func list(t *testing.T, entries string) (source.Listing, error) {
	dir := filepath.Join(t.TempDir(), "modules")
	for entry := range strings.FieldsSeq(entries) {
		name, target, link := strings.Cut(entry, ">")
		name, pipe := strings.CutSuffix(filepath.Join(dir, name), "|")
		err := os.MkdirAll(filepath.Dir(name), 0o700)
		switch {
		case err != nil:
		case link:
			err = os.Symlink(target, name)
		case pipe:
			err = syscall.Mkfifo(name, 0o600)
		default:
			err = os.WriteFile(name, nil, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return source.List(os.DirFS(dir))
}

func TestList(t *testing.T) {
	for _, x := range []struct{ name, entries, files, warning string }{
		{"links", "../lib/a.lua ../lib/b.json ../c rules>../lib c.lua>../c", "c.lua rules/a.lua rules/b.json", ""},
		{"ConfigMap", "..1/a.lua ..1/lib/b.lua ..data>..1 a.lua>..data/a.lua lib>..data/lib", "a.lua lib/b.lua", ""},
		{"upper case", "A.LUA z.Lua B.JSON", "A.LUA z.Lua B.JSON", ""},
		{"tools", "a.lua ._a.lua .#a.lua>user .git/x.lua .vscode/settings.json", "a.lua", ""},
		{"cycle", "a/b.lua a/up>..", "a/b.lua", "a/up: not searched, because symbolic links form a cycle"},
		{"link to the parent", "a.lua up>..", "a.lua", "up/modules: not searched"},
		{"link to itself", "x>x", "", "x: cannot follow"},
		{"dangling", "rules>gone", "", "rules: cannot follow the symbolic link to gone"},
		{"two names", "v2/a.lua v2/b.csv now>v2", "v2/a.lua now/b.csv v2/b.csv", "now: the same directory as v2"},
		{"hidden file", ".a.lua", "", ".a.lua: not loaded"},
		{"hidden directory", ".old/x/a.lua", "", ".old: not loaded"},
		{"pipe", "a.json|", "", "a.json: not a regular file"},
		{"JavaScript", "build/index.JS", "build/index.JS", ""},
		{"npm package", "node_modules/a.wasm", "node_modules/a.wasm", ""},
		{"plugin", "game.so", "game.so", "game.so: not loaded"},
		{"Notepad", "a.lua.txt", "a.lua.txt", "must end with .lua"},
		{"many", "n/1.go n/2.go n/3.go n/4.go n/5.go n/6.go", "n/1.go n/2.go n/3.go n/4.go n/5.go n/6.go",
			"n/: 1 more not loaded"},
	} {
		l, err := list(t, x.entries)
		files, warnings := strings.Join(append(l.Lua, l.Other...), " "), strings.Join(l.Warnings, "\n")
		if err != nil || files != x.files || !strings.Contains(warnings, x.warning) ||
			x.warning == "" && warnings != "" {
			t.Errorf("%s: files %q, warnings %q, error %v", x.name, files, warnings, err)
		}
	}
	for _, entry := range []string{"a.lua>gone", "a.lua>a.lua", "a.lua|"} {
		if _, err := list(t, entry); err == nil || !strings.HasPrefix(err.Error(), "a.lua: ") {
			t.Errorf("%s: got %v, want an error that names the module", entry, err)
		}
	}
}
