package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/nakama"
)

// tables renders one Markdown table per family, with a row for each function.
func tables(families []family) string {
	var b strings.Builder
	for _, family := range families {
		fmt.Fprintf(&b, "\n### %s\n\n| Function | Purpose | Differences from Nakama |\n"+
			"| --- | --- | --- |\n", family.Title)
		previous := ""
		for _, f := range family.Functions {
			if f.Missing {
				f.Doc = "Not supported."
			}
			note := f.note()
			if note == previous && len(note) > 20 {
				note = "as above"
			}
			previous = f.note()
			fmt.Fprintf(&b, "| %s | %s | %s |\n", f.names(), f.Doc, note)
		}
	}
	return strings.TrimPrefix(b.String(), "\n")
}

// names returns the function's name in each language, with JavaScript's parameters.
func (f *function) names() string {
	if f.JavaScript == "" {
		return "`" + f.Lua + "`"
	}
	name := "`" + f.JavaScript + "(" + parameterNames(f.Signature) + ")`"
	if f.Lua != "" {
		name += "<br>`" + f.Lua + "`"
	}
	return name
}

// note returns the differences from Nakama, and names the language if only one has them.
func (f *function) note() string {
	switch {
	case f.Lua == "":
		return camelCase(f.JavaScriptNote)
	case f.JavaScript == "":
		return f.LuaNote
	}
	js, lua := strings.Split(f.JavaScriptNote, "; "), strings.Split(f.LuaNote, "; ")
	notes := []string{strings.Join(without(lua, without(lua, js)), "; "),
		"**JavaScript:** " + camelCase(strings.Join(without(js, lua), "; ")),
		"**Lua:** " + strings.Join(without(lua, js), "; ")}
	empty := func(note string) bool { return note == "" || strings.HasSuffix(note, "** ") }
	return strings.Join(slices.DeleteFunc(notes, empty), "<br>")
}

func without(all, some []string) []string {
	excluded := func(s string) bool { return slices.Contains(some, s) }
	return slices.DeleteFunc(slices.Clone(all), excluded)
}

var (
	bracketed     = regexp.MustCompile(`[(<{][^(<{}>)]*[}>)]`)
	parameterType = regexp.MustCompile(`:[^,]*`)
)

// parameterNames returns the parameters of a TypeScript signature without their types.
func parameterNames(signature string) string {
	_, list, _ := strings.Cut(strings.ReplaceAll(signature, "=>", ""), "(")
	for bracketed.MatchString(list) {
		list = bracketed.ReplaceAllString(list, "")
	}
	list, _, _ = strings.Cut(list, ")")
	return parameterType.ReplaceAllString(list, "")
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
