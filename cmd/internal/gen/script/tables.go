package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/nakama"
)

// luaTables renders a summary line followed by one Markdown table per family. Consecutive functions
// with the same note share a row.
func luaTables(families []family) string {
	var b strings.Builder
	count := make(map[string]int)
	for _, family := range families {
		fmt.Fprintf(&b, "\n### %s\n\n| Function | In Throng | Notes |\n"+
			"| --- | --- | --- |\n", family.Title)
		all := slices.DeleteFunc(slices.Clone(family.Functions),
			func(f function) bool { return f.Lua == "" })
		var names []string
		for i, f := range all {
			is := "same"
			if f.Missing {
				is = "missing"
			} else if f.LuaNote != "" {
				is = "differs"
			}
			count[is]++
			if names = append(names, f.Lua); i+1 == len(all) || all[i+1].LuaNote != f.LuaNote {
				fmt.Fprintf(&b, "| `%s` | %s | %s |\n", strings.Join(names, "`, `"), is, f.LuaNote)
				names = nil
			}
		}
	}
	same, differ, missing := count["same"], count["differs"], count["missing"]
	return fmt.Sprintf("Of %d functions, %d are the same, %d differ, and %d are missing.\n",
		same+differ+missing, same, differ, missing) + b.String()
}

// javaScriptTables renders one Markdown table per family that has JavaScript functions.
func javaScriptTables(families []family) string {
	var b strings.Builder
	for _, family := range families {
		rows := ""
		for _, f := range family.Functions {
			if f.Missing {
				f.Signature, f.Doc = "", "Not supported."
			}
			if f.JavaScript != "" {
				rows += fmt.Sprintf("| `%s%s` | %s | %s |\n", f.JavaScript,
					strings.ReplaceAll(f.Signature, "|", `\|`), f.Doc, camelCase(f.JavaScriptNote))
			}
		}
		if rows != "" {
			fmt.Fprintf(&b, "\n### %s\n\n| Function | Purpose | Differences from Nakama |\n"+
				"| --- | --- | --- |\n%s", family.Title, rows)
		}
	}
	return strings.TrimPrefix(b.String(), "\n")
}

var luaName = regexp.MustCompile("`[a-z0-9_]+`")

// camelCase converts the names of functions and fields in a note to JavaScript's spelling. It keeps
// the names of settings and metrics.
func camelCase(note string) string {
	return luaName.ReplaceAllStringFunc(note, func(name string) string {
		if strings.HasPrefix(name, "`script_") || strings.HasPrefix(name, "`throng_") ||
			strings.HasSuffix(name, "_max`") {
			return name
		}
		return nakama.CamelCase(name)
	})
}
