package lua

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/sandbox"
)

// modulesMax is how many modules there may be.
const modulesMax = 1000

// Modules are compiled, and never changed.
type Modules struct {
	names    []string // in the order in which they run
	programs map[string]*sandbox.Program
	files    map[string][]byte // by their paths
}

// Names returns how the modules are called, in the order in which they run.
func (m *Modules) Names() []string { return m.names }

// members returns what a function of the modules can get at of its first argument.
func (m *Modules) members(f *glua.LFunction) sandbox.Members {
	for _, p := range m.programs {
		if members, is := p.Members(f); is {
			return members
		}
	}
	return nil
}

// Archive returns the files of the modules, for Unpack: equal files as equal bytes.
func (m *Modules) Archive() []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		file, _ := w.Create(name) // writing to memory does not fail
		_, _ = file.Write(m.files[name])
	}
	_ = w.Close()
	return b.Bytes()
}

// Unpack compiles the modules of an archive; one of no bytes has none.
func Unpack(archive []byte) (*Modules, error) {
	if len(archive) == 0 {
		return &Modules{}, nil
	}
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	if err != nil {
		return nil, fmt.Errorf("unpack the modules: %w", err)
	}
	return Read(files)
}

// Read compiles all files of a directory that end with .lua, and those of the directories in it. A
// module is called as its file, with dots for slashes: rewards/daily.lua is rewards.daily. Tests
// are left out, and so is all that begins with a dot, as what editors and Kubernetes put there.
func Read(dir fs.FS) (*Modules, error) {
	m := &Modules{programs: make(map[string]*sandbox.Program), files: make(map[string][]byte)}
	err := walk(dir, func(file string) error {
		name := strings.ReplaceAll(strings.TrimSuffix(file, ".lua"), "/", ".")
		switch {
		case strings.HasSuffix(file, testEnding):
			return nil
		case len(m.names) == modulesMax:
			return fmt.Errorf("more than %d modules", modulesMax)
		case m.programs[name] != nil:
			return fmt.Errorf("%s is module %s, and so is another file", file, name)
		}
		source, err := fs.ReadFile(dir, file)
		if err != nil {
			return err
		}
		m.names, m.files[file] = append(m.names, name), source
		m.programs[name], err = sandbox.Compile(file, string(source))
		return err
	})
	if err == nil {
		err = m.readData(dir)
	}
	slices.Sort(m.names)
	return m, err
}

// testEnding is how the files with tests end.
const testEnding = "_test.lua"

// walk calls a function with each Lua file of a directory.
func walk(dir fs.FS, f func(file string) error) error {
	return walkFor(dir, []string{".lua"}, f)
}

// walkFor is walk for files with other endings.
func walkFor(dir fs.FS, endings []string, f func(file string) error) error {
	return fs.WalkDir(dir, ".", func(file string, d fs.DirEntry, err error) error {
		hidden := file != "." && strings.HasPrefix(path.Base(file), ".")
		switch {
		case err != nil:
			return err
		case hidden && d.IsDir():
			return fs.SkipDir
		case hidden || d.IsDir() || !slices.Contains(endings, path.Ext(file)):
			return nil
		}
		return f(file)
	})
}
