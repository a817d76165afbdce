package main

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/nk"
)

// typeWriter converts the message structs of package nakama to TypeScript types, for the results
// of nk functions.
type typeWriter struct {
	// named collects an interface declaration for each named struct, by the interface's name.
	named map[string]string
}

func (w typeWriter) of(t reflect.Type) string {
	switch kind := t.Kind(); {
	case t == reflect.TypeFor[nakama.JSON]():
		return "Data"
	case kind == reflect.String:
		return "string"
	case kind == reflect.Bool:
		return "boolean"
	case kind == reflect.Pointer:
		return w.of(t.Elem())
	case kind == reflect.Slice:
		return w.of(t.Elem()) + "[]"
	case kind == reflect.Map:
		return "{[key: string]: " + w.of(t.Elem()) + "}"
	case kind != reflect.Struct || t == reflect.TypeFor[time.Time]():
		return "number"
	case t.Name() == "":
		return "{" + strings.Join(w.members(t), "; ") + "}"
	}
	name := t.Name()
	w.named[name] = fmt.Sprintf("\n  interface %s {\n    %s;\n  }\n",
		name, strings.Join(w.members(t), ";\n    "))
	return name
}

func (w typeWriter) members(t reflect.Type) (all []string) {
	for _, f := range nakama.FieldsOf(t) {
		name, typ := resultMember(t, f), w.of(f.Type)
		switch {
		case name == "":
			continue
		case name == "operator" && t == reflect.TypeFor[nakama.Tournament]():
			typ = "Operator"
		case strings.HasPrefix(t.Name(), "Validated") && name == "store":
			typ = "ValidatedPurchaseStore"
		case strings.HasPrefix(t.Name(), "Validated") && name == "environment":
			typ = "ValidatedPurchaseEnvironment"
		case name == "permissionRead" || name == "permissionWrite":
			typ = strings.TrimPrefix(name, "permission") + "PermissionValues"
		}
		all = append(all, name+": "+typ)
	}
	if t == reflect.TypeFor[nakama.ValidatedPurchase]() { // Nakama's message has no such field
		all = append(all, "quantity: number")
	}
	return all
}

// resultMember returns a field's TypeScript name in the result of an nk function, or "" if the
// field is omitted. A field that can be absent is documented as such, but not typed as optional.
// Existing projects read such fields without a check, and would otherwise fail to compile.
func resultMember(t reflect.Type, f nakama.Field) string {
	name, optional := nk.ResultField(t, f.Name)
	if name = nakama.CamelCase(name); optional {
		return "/** Null or undefined if there is none. */\n    " + name
	}
	return name
}

// declarations returns the collected interfaces, sorted by name.
func (w typeWriter) declarations() string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(w.named)) {
		b.WriteString(w.named[name])
	}
	return b.String()
}
