// Command sdk generates the requests, replies, pushes and errors of the TypeScript and C# SDKs. It
// reads only docs/reference/protocol.json and errors.json, which the commands api and errors write.
// Operations that are only for backends are left out. hints.go has what the description does not
// say, such as the default of a field.
//
// `make generate` runs it.
package main

import (
	"errors"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

//go:generate go run .

func main() { generated.Main("sdk", files) }

func files() ([]generated.File, error) {
	m := new(model)
	err := errors.Join(m.read("docs/reference/protocol.json"), m.read("docs/reference/errors.json"))
	if err == nil {
		err = m.resolve()
	}
	if err != nil {
		return nil, err
	}
	return []generated.File{
		{Path: "netio/typescript/src/protocol.gen.ts", Text: m.typeScript()},
		{Path: "netio/csharp/Runtime/Protocol.gen.cs", Text: m.cSharp()},
	}, nil
}
