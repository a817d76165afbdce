package lua

import (
	"archive/zip"
	"bytes"
	"fmt"
	"maps"
	"slices"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/internal/lint"
)

// modulesMax is the maximum number of modules.
const modulesMax = 1000

// Modules is an immutable set of compiled modules and their data files.
type Modules struct {
	names    []string // module names, in load order
	programs map[string]*compile.Program
	files    map[string][]byte // file contents, by path
	analyses map[string]*lint.File
	called   map[string]bool // nakama functions called without an existence check
	globals  map[string]bool // the global names that any module uses
	tests    []string        // the paths of test files
	skipped  []string        // warnings about files that are not loaded
}

// Names returns the names of the modules, in the order in which they run.
func (m *Modules) Names() []string { return m.names }

// Tests returns the paths of the test files that Read found next to the modules.
func (m *Modules) Tests() []string { return m.tests }

// members returns the context fields that a registered function can read, or nil for all fields.
func (m *Modules) members(f *glua.LFunction) compile.Members {
	for _, p := range m.programs {
		if members, is := p.Members(f); is {
			return members
		}
	}
	return nil
}

// Archive returns the modules and their data files as a zip archive, which Unpack can read. The
// output is deterministic.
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

// Unpack compiles the modules in an archive. Empty input gives an empty set.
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
