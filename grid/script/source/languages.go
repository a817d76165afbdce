package source

import (
	"fmt"
	"strings"
)

// GoNotRun ends the warnings about Go files.
const GoNotRun = "Go code runs only in a server from 'throng build'"

// whyNotRun explains why a file that looks like server code is not loaded. It returns "" for a file
// that does not look like code.
func whyNotRun(file string) string {
	switch Ext(file) {
	case ".go":
		return GoNotRun
	case ".so", ".dll", ".dylib", ".wasm":
		return "compiled plugins are not supported: 'throng build' compiles a Go module"
	case ".luac", ".luau", ".moon", ".tl", ".fnl":
		return "only Lua 5.1 source files (.lua) are supported"
	}
	name := strings.ToLower(file)
	if strings.HasSuffix(name, ".lua.txt") || Ext(strings.TrimRight(name, " .")) == ".lua" {
		return "the name of a module must end with .lua"
	}
	return ""
}

// namedMax limits how many unsupported files of one type get individual warnings in each top-level
// directory. Without it, a vendor directory would cause thousands of warnings.
const namedMax = 5

// otherLanguages returns warnings about the files that contain code in an unsupported language.
func otherLanguages(files []string) (warnings []string) {
	type group struct{ dir, why string }
	counts := make(map[group]int)
	var large []group
	for _, file := range files {
		g := group{file[:strings.Index(file, "/")+1], whyNotRun(file)}
		if g.why == "" || IsDependency(file) {
			continue
		}
		if counts[g]++; counts[g] <= namedMax || g.dir == "" {
			warnings = append(warnings, fmt.Sprintf("%s: not loaded: %s", file, g.why))
		} else if counts[g] == namedMax+1 {
			large = append(large, g)
		}
	}
	for _, g := range large {
		warnings = append(warnings,
			fmt.Sprintf("%s: %d more not loaded: %s", g.dir, counts[g]-namedMax, g.why))
	}
	return warnings
}
