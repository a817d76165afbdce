package script

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua"
)

// projectOf searches path and then its parents for a directory that contains throng.yaml. If there
// is none, it returns the current directory.
func projectOf(path string) string {
	for dir := filepath.Clean(path); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if exists(dir, config.ProjectFile) {
			return dir
		}
	}
	return "."
}

// open returns the module directory for a path argument. If the path names a file, moduleRoot
// chooses the directory. The configured argument is the script_dir setting.
func open(path, configured string) (d script.Directory, err error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		dir, err := source.Dir(path)
		return script.Directory{FS: dir, Path: path}, err
	}
	if !source.IsCode(path) {
		return d, fmt.Errorf("cannot run %s: only .ts, .js and .lua files are supported", path)
	}
	if path, err = filepath.Abs(path); err != nil {
		return d, err
	}
	root := moduleRoot(path, configured)
	file, err := filepath.Rel(root, path)
	return script.Directory{FS: os.DirFS(root), Path: root, File: filepath.ToSlash(file)}, err
}

// moduleRoot returns the module directory that a file belongs to. The file's path must be absolute.
// It prefers the configured directory, if the file is inside it. Next comes the nearest parent with
// a marker file (see rootSigns), and last the file's own directory.
func moduleRoot(file, configured string) string {
	var parents []string // nearest first
	for dir := filepath.Dir(file); !slices.Contains(parents, dir); dir = filepath.Dir(dir) {
		if parents = append(parents, dir); sameFile(dir, configured) {
			return dir
		}
	}
	signs := rootSigns(file)
	for _, dir := range parents {
		if slices.ContainsFunc(signs, func(name string) bool { return exists(dir, name) }) {
			return dir
		}
	}
	return parents[0]
}

// rootSigns returns the relative paths of marker files, such as tsconfig.json, that indicate the
// root of a module directory. For a Lua file, the markers are the modules that it requires.
func rootSigns(file string) (signs []string) {
	if !isLua(file) {
		return []string{"tsconfig.json", "index.js", "main.js", "main.ts", "src/main.ts"}
	}
	if f := lua.Compile(os.DirFS(filepath.Dir(file)), filepath.Base(file)); f.Err == nil {
		for _, name := range f.Analysis.Requires() {
			if name != "nakama" {
				signs = append(signs, strings.ReplaceAll(name, ".", "/")+".lua")
			}
		}
	}
	return signs
}

func isLua(file string) bool { return source.Ext(file) == ".lua" }

func exists(dir, name string) bool {
	_, err := os.Lstat(filepath.Join(dir, name))
	return err == nil
}

func sameFile(a, b string) bool {
	x, _ := os.Stat(a)
	y, _ := os.Stat(b)
	return os.SameFile(x, y) // false if either is missing
}
