package script

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"

	"github.com/thronggrid/throng/grid/script/source"
)

// Languages lists the script languages in order of precedence.
type Languages []Language

// Modules is an immutable set of compiled modules and their data files.
type Modules struct {
	programs []*Program
	files    map[string][]byte // the archive's content, by path
	names    []string
	tests    []string
	skipped  []string
	notes    []string
}

// NoModules is the warning about a directory without scripts.
const NoModules = "the directory contains no modules"

// Read compiles the modules in a directory tree, except for tests. It also loads the data files
// that the modules can read. The error names every module that does not compile.
func (all Languages) Read(d Directory) (*Modules, error) {
	m := &Modules{files: make(map[string][]byte)}
	list, err := source.List(d.FS)
	if d.File == "" { // when reading a single file, ignore problems with other files
		if m.skipped = list.Warnings; err != nil {
			return nil, err
		}
	}
	var errs []error
	for _, read := range all {
		switch p, err := read(d, list); {
		case err != nil:
			errs = append(errs, err)
		case p != nil:
			m.add(p)
		}
	}
	if len(m.names) == 0 {
		m.skip(NoModules)
	}
	if err := errors.Join(append(errs, m.readData(d.FS, list.Other))...); err != nil {
		return nil, err
	}
	return m, nil
}

func (m *Modules) add(p *Program) {
	m.tests, m.skipped = append(m.tests, p.Tests...), append(m.skipped, p.Skipped...)
	m.notes = append(m.notes, p.Notes...)
	if len(p.Names)+len(p.Tests) > 0 && p.New != nil { // tests need an interpreter too
		m.programs, m.names = append(m.programs, p), append(m.names, p.Names...)
		maps.Copy(m.files, p.Files)
	}
}

func (m *Modules) skip(format string, args ...any) {
	m.skipped = append(m.skipped, fmt.Sprintf(format, args...))
}

// Names returns the names of the modules, in the order in which they run.
func (m *Modules) Names() []string { return m.names }

// Tests returns the paths of the test files that Read found next to the modules.
func (m *Modules) Tests() []string { return m.tests }

// Skipped returns warnings about files in the module directory that were not loaded. Those files
// are not in the modules' archive either.
func (m *Modules) Skipped() []string { return m.skipped }

// Notes describes code that deserves a look, but may well be correct. Like Skipped, it is not in
// the modules' archive.
func (m *Modules) Notes() []string { return m.notes }

// Warnings returns the problems that can be found in the source code without running it. Each
// starts with a file and a line. The optional function reports whether a match handler exists.
func (m *Modules) Warnings(hasMatch func(name string) bool) (all []string) {
	for _, p := range m.programs {
		if p.Warnings != nil {
			all = append(all, p.Warnings(m.files, hasMatch)...)
		}
	}
	return all
}

// loggedMax is how many warnings LogWarnings writes.
const loggedMax = 100

// LogWarnings logs up to loggedMax warnings. The logger rate-limits lines with the same message, so
// each warning's text goes into the message instead of an attribute.
func LogWarnings(log *slog.Logger, warnings []string) {
	for _, text := range warnings[:min(len(warnings), loggedMax)] {
		log.Warn("modules: " + text)
	}
	if more := len(warnings) - loggedMax; more > 0 {
		log.Warn("modules: run 'throng script check' to see all warnings", "more", more)
	}
}
