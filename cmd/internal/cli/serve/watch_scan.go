package serve

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

// A snapshot describes the watched files, by their paths relative to the module directory.
type snapshot map[string]fs.FileInfo

// scan returns the current state of the module directory and of imported files.
func (w *watcher) scan() snapshot {
	dir := w.config.Scripts.Dir
	data, _ := os.Stat(w.config.Node.DataDir)
	list, _ := source.List(watchedFS{os.DirFS(dir), data}) // the build reports any error
	s := make(snapshot)
	for _, file := range slices.AppendSeq(append(list.Lua, list.Other...), maps.Keys(w.imports)) {
		s.add(dir, file)
	}
	return s
}

// add records a file, if it exists.
func (s snapshot) add(dir, file string) {
	// filepath.Join would resolve a leading ".." wrongly if dir is a symbolic link.
	if info, err := os.Stat(dir + "/" + file); err == nil {
		s[file] = info
	}
}

// compare reports whether any file was added, removed or changed, and whether one of them is code.
func (s snapshot) compare(old snapshot) (changed, codeChanged bool) {
	for _, files := range []snapshot{s, old} {
		for file := range files {
			a, b := s[file], old[file]
			if !os.SameFile(a, b) || a.Size() != b.Size() || a.Mode() != b.Mode() ||
				!a.ModTime().Equal(b.ModTime()) {
				changed, codeChanged = true, codeChanged || source.IsCode(file)
			}
		}
	}
	return changed, codeChanged
}

// watchedFS is a module directory without hidden files, npm packages and the node's data directory.
type watchedFS struct {
	fs.FS
	data fs.FileInfo // the node's data directory; may be nil
}

// Stat implements fs.StatFS. Without it, fs.Stat would open the file, which blocks for a pipe.
func (w watchedFS) Stat(name string) (fs.FileInfo, error) { return fs.Stat(w.FS, name) }

// ReadDir implements fs.ReadDirFS.
func (w watchedFS) ReadDir(name string) ([]fs.DirEntry, error) {
	info, _ := w.Stat(name)
	if path.Base(name) == "node_modules" || name != "." && os.SameFile(info, w.data) {
		return nil, nil
	}
	entries, err := fs.ReadDir(w.FS, name)
	hidden := func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), ".") }
	return slices.DeleteFunc(entries, hidden), err
}
