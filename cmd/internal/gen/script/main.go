// Command script generates the reference of the script functions, docs/reference/functions.md,
// and the TypeScript declarations in grid/script/nkruntime.
//
// It reads the functions' signatures and descriptions from their doc comments in grid/script/nk,
// and fails if these disagree with nk.Families. nkruntime.d.ts.tmpl declares the types that cannot
// be derived from Go types.
//
// `make generate` runs it.
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/script/nkruntime"
)

//go:generate go run .

func main() { generated.Main("script", files) }

func files() ([]generated.File, error) {
	var source []byte
	paths, _ := filepath.Glob(filepath.Join(generated.Root, "grid/script/nk/*.go"))
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		source = append(source, text...)
	}
	families, err := describe(nk.Families, string(source))
	if err != nil {
		return nil, fmt.Errorf("grid/script/nk: %w", err)
	}
	page, pageErr := generated.Page("docs/reference/functions.md",
		generated.Part{What: "functions", Text: tables(families)})
	text, err := declarations(families)
	types := generated.File{Path: "grid/script/nkruntime/" + nkruntime.FileName, Text: []byte(text)}
	return []generated.File{page, types}, errors.Join(pageErr, err)
}
