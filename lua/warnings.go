package lua

import (
	"fmt"
	"log/slog"
	"strings"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/lint"
)

// Skipped returns warnings about files in the module directory that were not loaded. Those files
// are not in the modules' archive either.
func (m *Modules) Skipped() []string { return m.skipped }

// Warnings returns the problems that can be found in the source code without running it. Each
// starts with a file and a line.
func (m *Modules) Warnings() (all []string) {
	s := NewEngine(Options{}).New(m).newEnvironment(false)
	functions := s.loaded.RawGetString("nakama").(*glua.LTable)
	runtime := lint.Runtime{
		Globals:     s.G.Global,
		Unsupported: nk.Unsupported,
		Function: func(name string) string {
			if functions.RawGetString(name) != glua.LNil && !nk.Unsupported(name) {
				return ""
			}
			return nk.WhyMissing(name)
		},
		Module: func(name string) string {
			if m.programs[name] != nil || s.loaded.RawGetString(name) != glua.LNil {
				return ""
			}
			return m.notFound(name)
		},
		File: func(path string) string {
			if _, err := nk.FindFile(m.files, path); err != nil {
				return err.Error()
			}
			return ""
		},
	}
	set := lint.NewSet(m.analyses)
	for _, name := range m.names {
		all = append(all, set.Check(name, runtime)...)
	}
	return append(all, m.differences()...)
}

// differences returns warnings about code that behaves differently from Lua 5.1. Identical warnings
// are merged. Otherwise a warning that applies to every log statement of a game would bury all
// other warnings.
func (m *Modules) differences() (all []string) {
	index := make(map[string]int)
	for _, name := range m.names {
		for _, w := range m.programs[name].Warnings() {
			if i, ok := index[w.Text]; ok {
				all[i] += fmt.Sprintf("; also %s:%d", w.File, w.Line)
			} else {
				index[w.Text], all = len(all), append(all, w.String())
			}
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
		log.Warn("Lua modules: " + text)
	}
	if more := len(warnings) - loggedMax; more > 0 {
		log.Warn("Lua modules: run 'throng lua check' to see all warnings", "more", more)
	}
}

// notFound returns the error message for a missing module. As on Nakama, require needs the exact
// name, so the message suggests a module whose name differs only in case or path.
func (m *Modules) notFound(name string) string {
	text := fmt.Sprintf("module %s not found", name)
	dotted := strings.NewReplacer("/", ".", `\`, ".").Replace(strings.ToLower(name))
	wanted := "." + strings.TrimLeft(strings.TrimSuffix(dotted, ".lua"), ".")
	for _, other := range m.names {
		has := "." + strings.TrimSuffix(strings.ToLower(other), ".init")
		if strings.HasSuffix(has, wanted) || strings.HasSuffix(wanted, has) {
			return fmt.Sprintf("%s: did you mean %q?", text, other)
		}
	}
	return text
}
