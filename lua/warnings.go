package lua

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	glua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/lua/internal/lint"
	"github.com/thronggrid/throng/lua/sandbox"
)

// warnings returns the problems that can be found in the source code without running it. Each
// starts with a file and a line.
func (m *modules) warnings(files map[string][]byte, hasMatch func(string) bool) (all []string) {
	r := &interpreter{Environment: &script.Environment{Host: new(nk.Host)}, modules: m,
		sandbox: sandbox.NewHost(time.Now)}
	s := r.newEnvironment(false)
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
		ForeignMatch: func(name string) bool {
			return namedInJavaScript(files, name) || hasMatch != nil && hasMatch(name)
		},
		File: func(path string) string {
			if _, err := nk.FindFile(files, path); err != nil {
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

// namedInJavaScript reports whether a JavaScript file has the name as a string literal, or among
// the matches that it passes to serve.
func namedInJavaScript(files map[string][]byte, name string) bool {
	pattern, err := regexp.Compile(
		fmt.Sprintf(`["'\x60]%s["'\x60]|\bserve\d*\(\{[^;]*\b%[1]s\b`, regexp.QuoteMeta(name)))
	if err != nil { // the name is not UTF-8
		return false
	}
	for file, code := range files {
		if strings.HasSuffix(file, ".js") && pattern.Match(code) {
			return true
		}
	}
	return false
}

// differences returns warnings about code that behaves differently from Lua 5.1. Identical warnings
// are merged. Otherwise a warning that applies to every log statement of a game would bury all
// other warnings.
func (m *modules) differences() (all []string) {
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

// notFound returns the error message for a missing module. As on Nakama, require needs the exact
// name, so the message suggests a module whose name differs only in case or path.
func (m *modules) notFound(name string) string {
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
