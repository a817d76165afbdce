// Command api generates what is derived from the declarations of operations and pushes, and from
// their comments:
//
//   - docs/reference/openapi.json, and the comments that a node needs to serve that document
//   - docs/reference/protocol.json, and the tables of messages in docs/protocol.md
//   - the Go client's methods for operations that are declared with grid.SDK
//
// `make generate` runs it.
//
// A message or a format with a hand-written encoder describes its wire form in its doc comment:
//
//	//protocol:wire Board:string Owner:id? | Limit:number own_view:bool
//
// The words are an array's fields, and may continue on further lines. A name in upper case refers
// to a Go field, which provides the public name and the comment. A name in lower case is an element
// without a Go field. A type with a ? can be nil, and the fields after a | are optional. A format
// for a single value has one word: its type, which may also rename the field. A map lists the
// fields of each entry. number=a,b names the values 0 and 1. docs/protocol.md has the types.
//
// A field's public name is its Go name in snake case, unless it has a tag such as
// name:"max_members". The tag protocol:"stamp" gives it another name in protocol.json, and so in
// the game SDKs. Comments use Go names, which this command translates. It fails if a description
// then names a field that its reader does not have.
package main

import (
	"bytes"
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio/operations"
)

//go:generate go run .

func main() { generated.Main("api", files) }

func files() ([]generated.File, error) {
	ops := slot.Ops(new(grid.Services))
	all, err := readSource(generated.Root)
	if err != nil {
		return nil, err
	}
	all.addCounterparts(ops)
	comments := all.comments(ops)
	document, err := operations.Document(ops, comments)
	if err != nil {
		return nil, err
	}
	text, err := json.MarshalIndent(comments, "", " ")
	binary := all.protocol(ops, slot.Pushes())
	page, pageErr := generated.Page("docs/protocol.md", binary.tables()...)
	sdk, sdkErr := all.sdk(ops)
	var description bytes.Buffer
	out := json.NewEncoder(&description)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	err = errors.Join(err, binary.err, pageErr, sdkErr, out.Encode(binary),
		binary.checkNames(), checkOpenAPINames(document, ops))
	return []generated.File{page,
		{Path: "docs/reference/openapi.json", Text: document},
		{Path: "docs/reference/protocol.json", Text: description.Bytes()},
		{Path: "netio/operations/comments.json", Text: append(text, '\n')},
		{Path: "netio/client/operations_gen.go", Text: sdk},
	}, err
}
