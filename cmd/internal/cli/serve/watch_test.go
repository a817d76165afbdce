package serve

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/admin"
)

// watched wraps a watcher for tests. The test triggers each poll, and reloading is faked.
type watched struct {
	*watcher
	t       *testing.T
	printed strings.Builder
	refusal error
}

func newWatched(t *testing.T, files map[string]string) *watched {
	t.Chdir(t.TempDir())
	w, c := &watched{t: t}, config.Default()
	for name, text := range files {
		w.write(name, text)
	}
	c.Scripts.Dir, c.Node.DataDir = "game", "game/data"
	w.watcher = newWatcher(c, &w.printed, &w.printed)
	w.reload = func(context.Context) (admin.Modules, error) { return admin.Modules{}, w.refusal }
	return w
}

// write saves a file as editors do, by renaming a temporary one.
func (w *watched) write(name, text string) {
	program.Must(w.t, errors.Join(os.MkdirAll(filepath.Dir(name), 0o700),
		os.WriteFile(name+"~", []byte(text), 0o600), os.Rename(name+"~", name)))
}

func (w *watched) poll() { w.update(w.t.Context(), w.scan()) }

// expect polls until the watcher is idle, and checks that it printed exactly one line, containing want. If want is
// empty, the watcher must print nothing.
func (w *watched) expect(want string) {
	w.t.Helper()
	for range 3 * patientPolls {
		w.poll()
	}
	if got := w.printed.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != min(len(want), 1) {
		w.t.Fatalf("printed %q, want %q", got, want)
	}
	w.printed.Reset()
}

const reloaded = "reloaded version"

func TestWatchLua(t *testing.T) {
	w := newWatched(t, map[string]string{"game/a.lua": "return 1"})
	w.expect("")
	before, err := os.Stat("game/a.lua")
	program.Must(t, err)
	w.write("game/a.lua", "return 2")
	program.Must(t, os.Chtimes("game/a.lua", before.ModTime(), before.ModTime()))
	w.expect(reloaded)

	for i := range 3 * patientPolls { // a burst of saves with syntax errors
		program.Must(t, os.WriteFile("game/a.lua", []byte(strings.Repeat("=", i)), 0o600))
		w.poll()
	}
	w.write("game/a.lua", "return 3")
	w.expect(reloaded)

	w.write("game/new/deep/b.lua", "\nlocal x = = 1")
	w.expect("nothing was reloaded: new/deep/b.lua:2")
	program.Must(t, os.RemoveAll("game/new"))
	w.expect(reloaded)

	w.refusal = errors.New("a.lua:1: no")
	w.write("game/a.lua", "error('no')")
	w.expect("a.lua:1: no")
	w.refusal = nil

	program.Must(t, os.RemoveAll("game"))
	w.expect("game: no such file or directory")
	w.write("game/a.lua", "return 4")
	w.expect(reloaded)
}

func TestWatchIgnoresUnusedFiles(t *testing.T) {
	w := newWatched(t, map[string]string{"game/a.lua": `require("nakama").file_read("a.json")`, "game/a.json": "1"})
	w.write("game/data/wal/000001.log", "x")
	w.write("game/.a.lua.swp", "x")
	w.write("game/node_modules/x/index.js", "x")
	if w.poll(); w.touched {
		t.Errorf("the watcher looks at %v", w.files)
	}
	w.write("game/a.json", "2")
	for i := range 5 * patientPolls { // a constantly growing log file must neither prevent nor repeat the reload
		w.write("game/server.log", strings.Repeat("x", i))
		w.poll()
	}
	if w.printed.Len() == 0 {
		t.Error("the data file was not reloaded")
	}
	w.expect(reloaded)
}

func TestWatchImports(t *testing.T) {
	const main = `import { n } from "../common/n"; export function InitModule() { return n }`
	w := newWatched(t, map[string]string{"game/main.ts": main, "common/n.ts": "export const n = 1"})
	w.expect("")
	w.write("common/n.ts", "\nexport const n = ;")
	w.expect("../common/n.ts:2:")
	w.write("common/n.ts", `export { n } from "./later"`)
	w.expect(`Could not resolve "./later"`)
	w.write("common/later.ts", "export const n = 2")
	w.expect(reloaded)
	w.write("common/later.ts", "export const n = 3")
	w.expect(reloaded)
}
