// Package source finds the files of a module directory and decodes their text.
//
// Symbolic links are followed. Everything that looks like server code and is left out gets a
// warning. The functions keep no state, and any goroutine may call them.
package source

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
)

// entriesMax limits the number of directory entries to scan, in case a symbolic link leads to a
// huge tree such as the file system root.
const entriesMax = 200_000

// Listing has the slash-separated paths of a directory's files.
type Listing struct {
	Lua      []string // paths of the Lua modules and tests, sorted
	Other    []string // all other files, sorted
	Warnings []string // describe code files that will not be loaded
}

// Ext returns the extension of a file in lower case.
func Ext(file string) string { return strings.ToLower(path.Ext(file)) }

// IsCode reports whether a file has an extension of Lua, JavaScript or TypeScript.
func IsCode(file string) bool {
	extensions := []string{".lua", ".js", ".mjs", ".cjs", ".ts", ".mts", ".cts"}
	return slices.Contains(extensions, Ext(file))
}

// IsDependency reports whether a file belongs to an installed npm package.
func IsDependency(file string) bool { return strings.Contains("/"+file, "/node_modules/") }

// ModuleName returns the name to pass to Lua's require for a file. For example, rewards/daily.lua
// becomes rewards.daily.
func ModuleName(file string) string {
	return strings.ReplaceAll(strings.TrimSuffix(file, path.Ext(file)), "/", ".")
}

// Dir opens a directory as an fs.FS. Unlike os.DirFS, it returns an error that includes the path if
// the directory does not exist.
func Dir(name string) (fs.FS, error) {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s: no such file or directory", name)
	case err != nil:
		return nil, err
	case !info.IsDir():
		return nil, fmt.Errorf("%s is a file: name the directory that contains the modules", name)
	}
	return os.DirFS(name), nil
}

// List searches a directory and its subdirectories. After an error, the listing has the files that
// could be found.
func List(dir fs.FS) (Listing, error) {
	info, err := fs.Stat(dir, ".")
	if err != nil {
		return Listing{}, err
	}
	l := lister{dir: dir}
	l.search(&folder{path: ".", info: info})
	// Search symbolic links last, so that a directory that is also reachable through a link is
	// loaded under its real path.
	for i := 0; i < len(l.links); i++ {
		l.search(l.links[i])
	}
	slices.Sort(l.Lua)
	slices.Sort(l.Other)
	l.Warnings = append(l.Warnings, otherLanguages(l.Other)...)
	return l.Listing, l.err
}

type lister struct {
	Listing
	dir      fs.FS
	searched []*folder // the distinct folders searched so far
	links    []*folder
	entries  int
	err      error // the first error
}

type folder struct {
	path      string
	info      fs.FileInfo
	parent    *folder
	linked    bool // the folder was reached through a symbolic link
	duplicate bool // the folder's modules are already listed under another path
}

func (l *lister) warn(format string, args ...any) {
	l.Warnings = append(l.Warnings, fmt.Sprintf(format, args...))
}

func (l *lister) fail(err error) { l.err = cmp.Or(l.err, err) }

func (l *lister) search(f *folder) {
	if l.entries > entriesMax || f.linked && !l.admit(f) {
		return
	}
	if !f.duplicate {
		l.searched = append(l.searched, f)
	}
	entries, err := fs.ReadDir(l.dir, f.path)
	l.fail(err)
	if l.entries += len(entries); l.entries > entriesMax {
		l.fail(fmt.Errorf("%s: the module directory has more than %d files", f.path, entriesMax))
		return
	}
	for _, e := range entries {
		switch file := path.Join(f.path, e.Name()); {
		case ignored(e.Name()):
		case strings.HasPrefix(e.Name(), "."):
			if l.hasLua(file) {
				l.warn("%s: not loaded, because its name starts with a dot", file)
			}
		default:
			l.add(f, file, e.Type()&fs.ModeSymlink != 0)
		}
	}
}

// admit returns false if a folder reached through a symbolic link forms a cycle. It also sets
// f.duplicate if the folder was already searched under another path.
func (l *lister) admit(f *folder) bool {
	for p := f.parent; p != nil; p = p.parent {
		if os.SameFile(p.info, f.info) {
			l.warn("%s: not searched, because symbolic links form a cycle", f.path)
			return false
		}
	}
	for i := 0; !f.duplicate && i < len(l.searched); i++ {
		if first := l.searched[i]; os.SameFile(first.info, f.info) {
			f.duplicate = true
			l.warn("%s: the same directory as %s; its modules are loaded only from there",
				f.path, first.path)
		}
	}
	return true
}

func (l *lister) add(in *folder, file string, link bool) {
	info, err := fs.Stat(l.dir, file)
	switch {
	case err != nil && link:
		target, _ := fs.ReadLink(l.dir, file)
		l.unreadable(file, fmt.Sprintf("cannot follow the symbolic link to %s: %v", target,
			errors.Unwrap(err)))
	case err != nil:
		l.unreadable(file, err.Error())
	case info.IsDir():
		f := &folder{file, info, in, link || in.linked, in.duplicate}
		if link {
			l.links = append(l.links, f)
		} else {
			l.search(f)
		}
	case !info.Mode().IsRegular(): // reading a pipe would block
		l.unreadable(file, "not a regular file")
	case Ext(file) != ".lua":
		l.Other = append(l.Other, file)
	case !in.duplicate:
		l.Lua = append(l.Lua, file)
	}
}

// unreadable reports a file that cannot be read. This is an error for a Lua module, and a warning
// for any other file.
func (l *lister) unreadable(file, why string) {
	if Ext(file) == ".lua" {
		l.fail(fmt.Errorf("%s: %s", file, why))
	} else {
		l.warn("%s: %s", file, why)
	}
}

// ignored reports whether a file or directory was created by a tool and should be skipped. This
// covers the internal directories of a Kubernetes ConfigMap (the visible files link into them),
// macOS metadata, Emacs lock files, .git and lost+found.
func ignored(name string) bool {
	return strings.HasPrefix(name, "..") || strings.HasPrefix(name, "._") ||
		strings.HasPrefix(name, ".#") || name == ".git" || name == "lost+found"
}

// hasLua reports whether a path is a Lua file, or a directory that contains one.
func (l *lister) hasLua(root string) (found bool) {
	left := entriesMax / 100 // keep the search short, because its result only affects a warning
	_ = fs.WalkDir(l.dir, root, func(file string, _ fs.DirEntry, _ error) error {
		if found, left = Ext(file) == ".lua", left-1; found || left == 0 {
			return fs.SkipAll
		}
		return nil
	})
	return found
}
