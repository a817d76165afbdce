package main

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/operations"
)

// function describes a script function for the references and the declarations.
type function struct {
	Lua, JavaScript         string // the names; empty if the language does not have the function
	Signature, Doc          string // for JavaScript; the signature follows the name
	LuaNote, JavaScriptNote string // how it differs from Nakama's, or why it is missing
	Missing                 bool
}

// family is a group of related functions, shown as one table in the references.
type family struct {
	Title     string
	Functions []function
}

var (
	paragraph    = regexp.MustCompile(`(?m)^// nk\.\w.*\n(// .*\n)*`)
	itemStart    = regexp.MustCompile(`(?m)^// (nk\.|Differs)`)
	functionItem = regexp.MustCompile(`^nk\.(\w+)(?:([<(].*?) - (.+))?$`)
	noteItem     = regexp.MustCompile(`^Differs(?: in (Lua|JavaScript))?: (.+)$`)
)

// parse reads the descriptions in Go source, by function name. Package nk documents their format.
func parse(source string) (map[string]*function, error) {
	all := make(map[string]*function)
	for _, text := range paragraph.FindAllString(source, -1) {
		var named []*function
		text = strings.ReplaceAll(itemStart.ReplaceAllString(text, "$1"), "\n// ", " ")
		for item := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
			m, note := functionItem.FindStringSubmatch(item), noteItem.FindStringSubmatch(item)
			switch {
			case note != nil:
				for _, f := range named {
					if note[1] != "JavaScript" {
						f.LuaNote = note[2]
					}
					if note[1] != "Lua" {
						f.JavaScriptNote = note[2]
					}
				}
			case m == nil:
				return nil, fmt.Errorf("cannot read %q: see go doc ./grid/script/nk", item)
			case all[m[1]] != nil:
				return nil, fmt.Errorf("%s is described twice", m[1])
			default:
				all[m[1]] = &function{Signature: m[2], Doc: m[3]}
				named = append(named, all[m[1]])
			}
		}
	}
	return all, nil
}

// describe joins the declared functions with the descriptions in Go source, which must match them.
func describe(declared []nk.Family, source string) (all []family, _ error) {
	found, err := parse(source)
	if err != nil {
		return nil, err
	}
	derived := map[string]*function{}
	for _, o := range nk.Exposed {
		derived[nk.NameOf(o)] = derive(o)
	}
	var wrong []error
	for _, d := range declared {
		functions := make([]function, len(d.Functions))
		for i, implemented := range d.Functions {
			f, name := &functions[i], implemented.Name
			if implemented.Run == nil {
				why := nk.WhyUnsupported(name)
				*f = function{Signature: "(...args: any[]): any", LuaNote: why, JavaScriptNote: why,
					Doc: "@deprecated Always throws: " + why + ".", Missing: true}
			} else if derived[name] != nil {
				*f = *derived[name]
			} else if found[name] != nil {
				*f = *found[name]
				delete(found, name)
			}
			f.Lua, f.JavaScript = nk.LuaName(name), nk.JavaScriptName(name)
			if f.JavaScript != "" && f.Signature == "" {
				wrong = append(wrong, fmt.Errorf("%s has no signature in its doc comment", name))
			}
		}
		all = append(all, family{d.Title, functions})
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		wrong = append(wrong, fmt.Errorf("%s is described but not implemented in Families", name))
	}
	return all, errors.Join(wrong...)
}

// derive describes the function of an exposed operation.
func derive(o *jsonform.Operation) *function {
	var parameters []string
	for _, m := range o.Request.Members {
		// Every optional parameter accepts null anyway.
		of := strings.TrimSuffix(m.TypeScript(nakama.CamelCase, true), " | null")
		parameters = append(parameters, nakama.CamelCase(m.Name)+"?: "+of)
	}
	result := "void"
	if len(o.Reply.Members) > 0 {
		result = o.Reply.TypeScript(nakama.CamelCase, false)
	}
	const note = "only in Throng"
	summary := operations.Summary(o.Name, operations.Comments()[o.Name])
	return &function{Signature: "(" + strings.Join(parameters, ", ") + "): " + result,
		Doc:     generated.ReplaceNames(summary, nakama.CamelCase) + ".",
		LuaNote: note, JavaScriptNote: note}
}
