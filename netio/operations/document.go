package operations

import (
	"bytes"
	"cmp"
	_ "embed"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
)

//go:embed comments.json
var comments []byte

// Comments returns the descriptions of operations and fields from the generated comments.json.
func Comments() (c jsonform.Comments) {
	_ = json.Unmarshal(comments, &c) // on failure, there are just no descriptions
	return c
}

// object is a JSON object.
type object = map[string]any

// frame is the hand-written part of the OpenAPI document.
//
//go:embed frame.json
var frame []byte

// Document returns an OpenAPI document that describes ops, with descriptions taken from c.
func Document(ops []grid.Op, c jsonform.Comments) ([]byte, error) {
	all, err := derive(ops)
	if err != nil {
		return nil, err
	}
	return describe(all, c), nil
}

func describe(all map[string]*operation, c jsonform.Comments) []byte {
	var d object
	if err := json.Unmarshal(frame, &d); err != nil {
		panic(fmt.Sprintf("frame.json: %v", err)) // the embedded file is known to be valid
	}
	for name, o := range all {
		if !o.OfSession {
			d["paths"].(object)[Path+name] = object{"post": o.describe(c)}
		}
	}
	var text bytes.Buffer
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false)
	out.SetIndent("", " ")
	_ = out.Encode(d) // cannot fail
	return text.Bytes()
}

func (o *operation) describe(c jsonform.Comments) object {
	content := func(f *jsonform.Form, request bool) object {
		return object{"application/json": object{"schema": f.Describe(c, request)}}
	}
	feature, _, _ := strings.Cut(o.Name, ".")
	comment := c[o.Name]
	d := object{
		"operationId": strings.ReplaceAll(o.Name, ".", "_"),
		"tags":        []string{feature},
		"summary":     Summary(o.Name, comment),
		"description": strings.TrimSpace(comment + " " + o.effect()),
		"requestBody": object{"content": content(o.Request, true)},
		"responses": object{
			"200":     object{"description": "The reply.", "content": content(o.Reply, false)},
			"default": object{"$ref": "#/components/responses/error"},
		},
	}
	if o.Write {
		d["parameters"] = []object{{"$ref": "#/components/parameters/key"}}
	}
	return d
}

// effect returns a sentence for the OpenAPI document about whether the operation is safe to retry.
func (o *operation) effect() string {
	switch {
	case o.Relay != 0:
		return "The message is sent to everyone currently on the stream and is not stored."
	case o.Changes:
		return "This operation changes state and does not accept an Idempotency-Key."
	case o.Idempotent:
		return "This write is safe to retry."
	case o.Write:
		return "Send an Idempotency-Key to retry this write safely."
	}
	return "This operation is read-only."
}

// Summary returns the first sentence of an operation's comment without its full stop, or else the
// operation's name.
func Summary(name, comment string) string {
	first, _, _ := strings.Cut(comment, ". ")
	return cmp.Or(strings.TrimSuffix(first, "."), name)
}
