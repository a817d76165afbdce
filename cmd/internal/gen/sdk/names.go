package main

import (
	"errors"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// The kinds of name that a description can refer to. Each language spells them in its own way, so
// resolveNames marks a name with its kind, as in `property:left_out`, and spell removes the mark.
const (
	parameterName = "parameter" // a field of a request
	propertyName  = "property"  // a field of any other struct
	enumName      = "enum"      // a value of an enum
)

// resolveNames marks the names in all descriptions. It reports the names that the SDKs do not have,
// which are not always those that the protocol does not have: see hints.go.
func (m *model) resolveNames() {
	counterparts := map[*structure][]*structure{}
	for i := range m.Operations {
		o := &m.Operations[i]
		request, reply := m.Structs[o.Request], m.Structs[o.Reply]
		counterparts[request] = append(counterparts[request], reply)
		counterparts[reply] = append(counterparts[reply], request)
		o.Description = m.markNames(o.Name, o.Description, []*structure{request, reply})
	}
	for _, s := range m.used {
		scope := append([]*structure{s}, counterparts[s]...)
		s.Description = m.markNames(s.name, s.Description, scope)
		for _, f := range s.Fields {
			if f.parts() == nil { // the parts have descriptions of their own
				f.Description = m.markNames(s.name+"."+f.Name, f.Description, scope)
			}
		}
	}
}

// markNames marks the names in a description, which may belong to any struct in the scope.
func (m *model) markNames(where, text string, scope []*structure) string {
	exists := func(name string) bool {
		return m.operationNames[name] || m.kindOf(name, scope) != ""
	}
	m.err = errors.Join(m.err, generated.CheckNames(where, text, exists))
	return generated.ReplaceNames(text, func(name string) string {
		if m.operationNames[name] {
			return name
		}
		steps := strings.Split(name, ".")
		for i, step := range steps {
			steps[i] = m.kindOf(step, scope) + ":" + step
		}
		return strings.Join(steps, ".")
	})
}

// kindOf looks a name up in some structs, and then in the structs inside them. It returns "" if
// none has the name.
func (m *model) kindOf(name string, structs []*structure) string {
	var inner []*structure
	for _, s := range structs {
		if s == nil { // an empty message, or a scalar
			continue
		}
		for _, f := range s.Fields {
			switch {
			case s.input && f.hidden():
			case slices.Contains(f.Words, name):
				return enumName
			case !f.declares(name):
				inner = append(inner, m.Structs[strings.TrimRight(f.Type, "[]")])
			case s.input && !s.nested:
				return parameterName
			default:
				return propertyName
			}
		}
	}
	if inner == nil {
		return ""
	}
	return m.kindOf(name, inner)
}

// declares reports whether the SDKs present a field, or one of its parts, under a name.
func (f *field) declares(name string) bool {
	if f.parts() == nil {
		return f.Name == name
	}
	return slices.ContainsFunc(f.parts(), func(p part) bool { return p.name == name })
}

// spell writes the names in a description as one language declares them. The kind is empty for a
// name without a mark, such as an operation's.
func spell(text string, declared func(kind, name string) string) string {
	return generated.ReplaceNames(text, func(path string) string {
		steps := strings.Split(path, ".")
		for i, step := range steps {
			kind, name, marked := strings.Cut(step, ":")
			if !marked {
				kind, name = "", step
			}
			steps[i] = declared(kind, name)
		}
		return strings.Join(steps, ".")
	})
}

func typeScriptName(kind, name string) string {
	if kind == enumName {
		return name
	}
	return camel(name)
}

func cSharpName(kind, name string) string {
	if kind == propertyName || kind == enumName {
		return pascal(name)
	}
	return camel(name)
}

func gdScriptName(kind, name string) string {
	switch kind {
	case enumName:
		return constantName(name)
	case parameterName, propertyName:
		return gdName(name, gdFields)
	}
	return name
}
