package goapi

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// api collects one line of text for each name that a program can use.
type api struct {
	lines map[string]bool
	types map[*types.TypeName]bool // the project's types that have been reached
}

// describe returns the sorted lines for some names, and for the types that they reach.
func describe(names []types.Object) []string {
	a := api{lines: map[string]bool{}, types: map[*types.TypeName]bool{}}
	for _, o := range names {
		a.addObject(o)
	}
	// The other packages' types have methods for the server too. Such methods must not add the server's types to the
	// API, so methods are looked at last, and count only if they need no further type.
	for o := range a.types {
		for m := range o.Type().(*types.Named).Methods() {
			if m.Exported() && a.isForPrograms(o, m) {
				a.addMethod(m)
			}
		}
	}
	return slices.Sorted(maps.Keys(a.lines))
}

func (a api) add(format string, args ...any) { a.lines[fmt.Sprintf(format, args...)] = true }

func (a api) addObject(o types.Object) {
	switch o := o.(type) {
	case *types.Const:
		a.add("%s const %s = %s", nameOf(o), text(o.Type()), o.Val().ExactString())
	case *types.Var:
		a.add("%s var %s", nameOf(o), text(o.Type()))
	case *types.Func:
		a.add("%s %s", nameOf(o), text(o.Type()))
	case *types.TypeName:
		if o.IsAlias() {
			a.add("%s = %s", nameOf(o), text(types.Unalias(o.Type())))
		}
	}
	a.reach(o.Type())
}

func (a api) addMethod(m *types.Func) {
	receiver := m.Signature().Recv().Type()
	if pointer, ok := receiver.(*types.Pointer); ok {
		a.add("%s.%s pointer %s", text(pointer.Elem()), m.Name(), text(m.Type()))
	} else {
		a.add("%s.%s %s", text(receiver), m.Name(), text(m.Type()))
	}
}

func (a api) reach(t types.Type) {
	for _, o := range typesIn(t) {
		if !a.types[o] && !slices.Contains(serverOnly, nameOf(o)) {
			a.types[o] = true
			a.addType(o)
		}
	}
}

func (a api) addType(o *types.TypeName) {
	name, t := nameOf(o), o.Type().(*types.Named)
	if s, ok := t.Underlying().(*types.Struct); ok {
		a.add("%s struct", name)
		if types.Comparable(t) {
			a.add("%s is comparable", name)
		}
		a.addFields(name, s)
	} else {
		a.add("%s type %s", name, text(t.Underlying()))
		a.reach(t.Underlying())
	}
	for _, c := range exported(o.Pkg()) {
		if _, ok := c.(*types.Const); ok && c.Type() == t {
			a.addObject(c)
		}
	}
	if o.Pkg().Path() != module+sdk {
		return
	}
	for m := range t.Methods() {
		if m.Exported() {
			a.addMethod(m)
			a.reach(m.Type())
		}
	}
}

func (a api) addFields(name string, s *types.Struct) {
	for f := range s.Fields() {
		if !f.Exported() {
			continue
		}
		kind := "field"
		if f.Embedded() {
			kind = "embedded"
		}
		a.add("%s.%s %s %s", name, f.Name(), kind, text(f.Type()))
		a.reach(f.Type())
	}
}

func (a api) isForPrograms(receiver *types.TypeName, m *types.Func) bool {
	if slices.Contains(serverOnly, m.Name()) || slices.Contains(serverOnly, nameOf(receiver)+"."+m.Name()) {
		return false
	}
	return !slices.ContainsFunc(typesIn(m.Type()), func(o *types.TypeName) bool { return !a.types[o] })
}

// typesIn returns the project's named types that are written in t.
func typesIn(t types.Type) (all []*types.TypeName) {
	switch t := types.Unalias(t).(type) {
	case *types.Map:
		return append(typesIn(t.Key()), typesIn(t.Elem())...)
	case interface{ Elem() types.Type }: // a pointer, slice, array or channel
		return typesIn(t.Elem())
	case *types.Signature:
		return append(typesIn(t.Params()), typesIn(t.Results())...)
	case *types.Tuple:
		for v := range t.Variables() {
			all = append(all, typesIn(v.Type())...)
		}
	case *types.Named:
		for argument := range t.TypeArgs().Types() {
			all = append(all, typesIn(argument)...)
		}
		if o := t.Obj(); o.Pkg() != nil && strings.HasPrefix(o.Pkg().Path(), module) {
			all = append(all, o)
		}
	}
	return all
}

func exported(p *types.Package) (all []types.Object) {
	for _, name := range p.Scope().Names() {
		if o := p.Scope().Lookup(name); o.Exported() {
			all = append(all, o)
		}
	}
	return all
}

// qualifier returns a package's import path, without the module.
func qualifier(p *types.Package) string { return strings.TrimPrefix(p.Path(), module) }

func nameOf(o types.Object) string { return qualifier(o.Pkg()) + "." + o.Name() }

func text(t types.Type) string { return types.TypeString(withoutNames(t), qualifier) }

// withoutNames removes the names of a function's parameters and results, on which no program can depend.
func withoutNames(t types.Type) types.Type {
	f, ok := t.(*types.Signature)
	if !ok {
		return t
	}
	strip := func(list *types.Tuple) *types.Tuple {
		var all []*types.Var
		for v := range list.Variables() {
			all = append(all, types.NewParam(0, nil, "", withoutNames(v.Type())))
		}
		return types.NewTuple(all...)
	}
	return types.NewSignatureType(nil, nil, nil, strip(f.Params()), strip(f.Results()), f.Variadic())
}
