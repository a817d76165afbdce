package main

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/nk"
)

// signature describes a function of JavaScript's nk object.
type signature struct {
	Text string // in TypeScript, starting with the function's name
	Doc  string
}

var (
	signatureLine = regexp.MustCompile(`^((\w+)[<(].*) // (.+)$`)
	optionalType  = regexp.MustCompile(`\?: [^,(){}]+[,)]`)
	luaName       = regexp.MustCompile("`[a-z0-9_]+`")
)

// Declaration returns the signature with null added to the type of each optional parameter.
func (s signature) Declaration() string {
	return optionalType.ReplaceAllStringFunc(s.Text, func(p string) string {
		return p[:len(p)-1] + " | null" + p[len(p)-1:]
	})
}

// readSignatures parses signatures.txt.
// It fails unless there is exactly one signature for each supported function.
func readSignatures(source string) (map[string]signature, error) {
	all := make(map[string]signature)
	var wrong []error
	for line := range strings.SplitSeq(source, "\n") {
		switch m := signatureLine.FindStringSubmatch(line); {
		case line == "" || line[0] == '#':
		case m == nil:
			wrong = append(wrong, fmt.Errorf("want a signature and a // summary, not %q", line))
		case nk.JavaScriptFunctions[m[2]].Run == nil || all[m[2]].Text != "":
			wrong = append(wrong, fmt.Errorf("%s does not exist or is listed twice", m[2]))
		default:
			all[m[2]] = signature{m[1], m[3]}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(nk.JavaScriptFunctions)) {
		if all[name].Text == "" && !nk.Unsupported(nk.JavaScriptFunctions[name].Name) {
			wrong = append(wrong, fmt.Errorf("%s has no signature: add one", name))
		}
	}
	return all, errors.Join(wrong...)
}

// javaScriptTables renders one Markdown table per family that has JavaScript functions.
func javaScriptTables(families []family, signatures map[string]signature) string {
	var b strings.Builder
	for _, f := range families {
		var rows []string
		for _, r := range f.Functions {
			rows = append(rows, r.javaScriptRows(signatures)...)
		}
		if len(rows) > 0 {
			fmt.Fprintf(&b, "\n### %s\n\n| Function | Purpose | Differences from Nakama |\n"+
				"| --- | --- | --- |\n%s", f.Title, strings.Join(rows, ""))
		}
	}
	return strings.TrimPrefix(b.String(), "\n")
}

func (r row) javaScriptRows(signatures map[string]signature) (rows []string) {
	note := javaScriptNote(cmp.Or(r.Differs, r.Missing))
	if r.JavaScript != nil {
		note = *r.JavaScript
	}
	if r.Missing != "" {
		names := strings.Join(r.javaScriptNames(), "`, `")
		return []string{fmt.Sprintf("| `%s` | Not supported. | %s |\n", names, note)}
	}
	for _, name := range r.javaScriptNames() {
		s := signatures[name]
		text := strings.ReplaceAll(s.Text, "|", `\|`)
		rows = append(rows, fmt.Sprintf("| `%s` | %s | %s |\n", text, s.Doc, note))
	}
	return rows
}

func (r row) javaScriptNames() (all []string) {
	for _, name := range slices.Concat(r.Names, r.JavaScriptOnly) {
		if name = nk.JavaScriptName(name); name != "" {
			all = append(all, name)
		}
	}
	return all
}

// javaScriptNote converts the names of functions and fields in a note to camelCase. It keeps the
// names of settings and metrics.
func javaScriptNote(note string) string {
	return luaName.ReplaceAllStringFunc(note, func(name string) string {
		if strings.HasPrefix(name, "`script_") || strings.HasPrefix(name, "`throng_") {
			return name
		}
		return nakama.CamelCase(name)
	})
}
