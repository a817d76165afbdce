package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"

	"github.com/thronggrid/throng/cmd/internal/gen/modcache"
)

// interfaces holds the methods of the interfaces in one version of nakama-common's package runtime,
// by the names of the interface and the method.
type interfaces map[string]map[string]*ast.FuncType

// loadInterfaces parses the source, because one program can link only one version.
func loadInterfaces(version string) (interfaces, error) {
	dir, err := modcache.Dir("github.com/heroiclabs/nakama-common", version)
	if err != nil {
		return nil, err
	}
	path := filepath.Join(dir, "runtime", "runtime.go")
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	all := interfaces{}
	for node := range ast.Preorder(file) {
		spec, isType := node.(*ast.TypeSpec)
		if !isType {
			continue
		}
		if declared, isInterface := spec.Type.(*ast.InterfaceType); isInterface {
			all[spec.Name.Name] = methodsOf(declared)
		}
	}
	return all, nil
}

func methodsOf(declared *ast.InterfaceType) map[string]*ast.FuncType {
	methods := map[string]*ast.FuncType{}
	for _, field := range declared.Methods.List {
		if signature, isMethod := field.Type.(*ast.FuncType); isMethod {
			qualify(signature)
			methods[field.Names[0].Name] = signature
		}
	}
	return methods
}

// qualify adds the package's name to its own types.
func qualify(root ast.Node) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.SelectorExpr:
			return false
		case *ast.Field: // skip the parameter's name
			qualify(node.Type)
			return false
		case *ast.Ident:
			if node.IsExported() {
				node.Name = "runtime." + node.Name
			}
		}
		return true
	})
}

// A variable is a parameter or a result.
type variable struct{ name, typ string }

func variablesOf(list *ast.FieldList) (all []variable) {
	if list == nil {
		return nil
	}
	for _, field := range list.List {
		typ := types.ExprString(field.Type)
		if field.Names == nil {
			all = append(all, variable{"", typ})
		}
		for _, name := range field.Names {
			all = append(all, variable{name.Name, typ})
		}
	}
	return all
}
