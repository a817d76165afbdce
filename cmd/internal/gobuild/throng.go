package gobuild

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// source says where Throng's source is: in a directory, or in a version of its module.
type source struct{ dir, version string }

// locate finds the source of the running program. It prefers the given directory, and then the
// checkout that built the program or contains it, because a checkout may have changes.
func locate(dir, version string) (source, error) {
	if dir != "" {
		if moduleIn(dir) != throngPath {
			return source{}, fmt.Errorf("%s is not a checkout of Throng", dir)
		}
		dir, err := filepath.Abs(dir)
		return source{dir: dir}, err
	}
	_, compiled, _, _ := runtime.Caller(0) // relative after -trimpath
	program, _ := os.Executable()
	program, _ = filepath.EvalSymlinks(program)
	here, _ := filepath.Abs("go.mod")
	for _, file := range []string{compiled, program, here} {
		// A directory with @ is in the module cache, and may disappear.
		if root := Root(filepath.Dir(file)); filepath.IsAbs(file) &&
			moduleIn(root) == throngPath && !strings.HasPrefix(filepath.Base(root), "throng@") {
			return source{dir: root}, nil
		}
	}
	if info, ok := debug.ReadBuildInfo(); ok && info.Main.Path == throngPath &&
		semver.IsValid(info.Main.Version) { // a build without Git knows only the linker's version
		version = info.Main.Version
	}
	if !semver.IsValid(version) || semver.Build(version) != "" {
		return source{}, errors.New("this throng was not built from a published version, and its " +
			"source was not found: pass a checkout as --throng DIR")
	}
	return source{version: version}, nil
}

func (s source) addTo(f *modfile.File) error {
	if s.dir != "" {
		if err := f.AddReplace(throngPath, "", s.dir, ""); err != nil {
			return err
		}
	}
	return f.AddRequire(throngPath, cmp.Or(s.version, "v0.0.0"))
}

// NewGoMod returns the go.mod of a new project. The arguments are as in Options.
func NewGoMod(checkout, version string) (string, error) {
	s, err := locate(checkout, version)
	if err != nil {
		return "", err
	}
	f := new(modfile.File)
	err = errors.Join(f.AddModuleStmt("game"), f.AddGoStmt(goVersion),
		f.AddRequire(commonPath, CommonVersion), s.addTo(f))
	return string(modfile.Format(f.Syntax)), err
}
