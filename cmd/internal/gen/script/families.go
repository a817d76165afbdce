package main

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/grid/script/nk"
)

// family is a group of related Lua functions, shown as one table in the reference.
type family struct {
	Title     string `yaml:"family"`
	Functions []row  `yaml:"functions"`
}

// row is one table row of the Lua reference: a set of functions that share a note. If Differs and
// Missing are both empty, the functions behave as in Nakama.
type row struct {
	Names   []string `yaml:"names"`
	Differs string   `yaml:"differs"`
	Missing string   `yaml:"missing"`
	// JavaScript, if set, replaces the note in the JavaScript reference.
	JavaScript *string `yaml:"javascript"`
	// JavaScriptOnly lists functions that Lua does not have, in snake_case.
	JavaScriptOnly []string `yaml:"javascript_only"`
}

// module maps the name of each function in the Lua module "nakama" to whether it is supported.
// Unsupported functions exist only to raise an error.
type module map[string]bool

func open() module {
	all := make(module)
	for name := range nk.Functions {
		all[name] = !nk.Unsupported(name)
	}
	return all
}

func read(source []byte) (all []family, err error) {
	d := yaml.NewDecoder(bytes.NewReader(source))
	d.KnownFields(true)
	return all, d.Decode(&all)
}

// check verifies that the documented functions match the implemented ones.
func check(families []family, there module) error {
	var wrong []error
	listed := make(map[string]bool)
	for _, f := range families {
		for _, r := range f.Functions {
			if r.Differs != "" && r.Missing != "" {
				wrong = append(wrong, fmt.Errorf("%s sets both differs and missing", r.Names))
			}
			for _, name := range r.Names {
				if listed[name] {
					wrong = append(wrong, fmt.Errorf("%s is listed twice", name))
				}
				listed[name] = true
				works, exists := there[name]
				switch {
				case r.Missing == "" && !exists:
					wrong = append(wrong, fmt.Errorf("there is no %s: say why it is missing", name))
				case r.Missing != "" && works:
					wrong = append(wrong, fmt.Errorf("%s is not missing: say how it differs", name))
				}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(there)) {
		if !listed[name] {
			wrong = append(wrong, fmt.Errorf("%s is not listed: put it into a family", name))
		}
	}
	return errors.Join(wrong...)
}

// tables renders a summary line followed by one Markdown table per family.
func tables(families []family) string {
	var b strings.Builder
	same, differ, missing := 0, 0, 0
	for _, f := range families {
		fmt.Fprintf(&b, "\n### %s\n\n| Function | In Throng | Notes |\n"+
			"| --- | --- | --- |\n", f.Title)
		for _, r := range f.Functions {
			if len(r.Names) == 0 {
				continue
			}
			is, text := "same", ""
			switch {
			case r.Differs != "":
				is, text = "differs", r.Differs
				differ += len(r.Names)
			case r.Missing != "":
				is, text = "missing", r.Missing
				missing += len(r.Names)
			default:
				same += len(r.Names)
			}
			fmt.Fprintf(&b, "| `%s` | %s | %s |\n", strings.Join(r.Names, "`, `"), is, text)
		}
	}
	return fmt.Sprintf("Of %d functions, %d are the same, %d differ, and %d are missing.\n",
		same+differ+missing, same, differ, missing) + b.String()
}
