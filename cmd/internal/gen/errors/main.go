// Command errors generates the code and documentation for error codes and close reasons from
// table.yaml:
//
//	grid/fault/codes_gen.go     the codes, with names, HTTP statuses and retry policies
//	netio/wire/reasons_gen.go   the reasons, and their mapping to codes
//	docs/reference/errors.json  the same data for clients in other languages
//	docs/reference/errors.md    the sections between the markers
//	docs/protocol.md            the sections between the markers
//
// `make generate` runs it. numbers.txt lists every number ever assigned. Add a line for each new
// number, and never remove one.
package main

import (
	"fmt"
	"os"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

//go:generate go run .

func main() { generated.Main("errors", files) }

func files() ([]generated.File, error) {
	source, err := os.ReadFile("table.yaml")
	if err != nil {
		return nil, err
	}
	t, err := read(source)
	if err != nil {
		return nil, fmt.Errorf("table.yaml: %w", err)
	}
	if t.Defined, err = readDefined(); err != nil {
		return nil, err
	}
	pages, err := pages(t)
	if err != nil {
		return nil, err
	}
	for _, f := range []struct {
		path string
		make func(*table) ([]byte, error)
	}{
		{"grid/fault/codes_gen.go", codesSource},
		{"netio/wire/reasons_gen.go", reasonsSource},
		{"docs/reference/errors.json", forClients},
	} {
		text, err := f.make(t)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", f.path, err)
		}
		pages = append(pages, generated.File{Path: f.path, Text: text})
	}
	return pages, nil
}

// pages returns the Markdown pages with their tables updated.
func pages(t *table) ([]generated.File, error) {
	errors, err := generated.Page("docs/reference/errors.md",
		generated.Part{What: "codes", Text: t.codesPart()},
		generated.Part{What: "error reasons", Text: t.definedPart()},
		generated.Part{What: "reasons", Text: t.reasonsPart()})
	if err != nil {
		return nil, err
	}
	protocol, err := generated.Page("docs/protocol.md",
		generated.Part{What: "error codes", Text: t.sentCodes()},
		generated.Part{What: "errors in reply to hello", Text: t.helloErrors()},
		generated.Part{What: "reasons", Text: t.reasonLines()})
	return []generated.File{errors, protocol}, err
}
