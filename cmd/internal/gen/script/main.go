// Command script generates the references of the script functions, docs/reference/lua.md and
// javascript.md, and the TypeScript declarations in grid/script/nkruntime.
//
// functions.yaml orders the functions and describes how they differ from Nakama's. signatures.txt
// gives their TypeScript types. Generation fails if either file disagrees with the implemented
// functions. nkruntime.d.ts.tmpl declares the types that cannot be derived from Go types.
//
// `make generate` runs it.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

//go:generate go run .

func main() { generated.Main("script", files) }

func files() ([]generated.File, error) {
	source, err := os.ReadFile("functions.yaml")
	if err != nil {
		return nil, err
	}
	families, err := read(source)
	if err == nil {
		err = check(families, open())
	}
	if err != nil {
		return nil, fmt.Errorf("functions.yaml: %w", err)
	}
	if source, err = os.ReadFile("signatures.txt"); err != nil {
		return nil, err
	}
	signatures, err := readSignatures(string(source))
	if err != nil {
		return nil, fmt.Errorf("signatures.txt: %w", err)
	}
	lua, luaErr := generated.Page("docs/reference/lua.md",
		generated.Part{What: "functions", Text: tables(families)})
	js, jsErr := generated.Page("docs/reference/javascript.md",
		generated.Part{What: "functions", Text: javaScriptTables(families, signatures)})
	text, err := declarations(families, signatures)
	types := generated.File{Path: "grid/script/nkruntime/" + nkruntime.FileName, Text: []byte(text)}
	return []generated.File{lua, js, types}, errors.Join(luaErr, jsErr, err)
}
