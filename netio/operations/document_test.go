package operations

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/fault"
)

type document struct{ paths object }

func treeOf(t testing.TB, text string) any {
	t.Helper()
	tree, err := jsonform.Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return tree
}

func at(tree any, path ...string) object {
	for _, name := range path {
		tree = tree.(object)[name]
	}
	o, _ := tree.(object)
	return o
}

func documentOf(w *world) document { return document{at(treeOf(w, string(w.Document())), "paths")} }

func (d document) request(name string) object {
	return at(d.paths, Path+name, "post", "requestBody", "content", "application/json", "schema")
}

func (d document) reply(name string) object {
	return at(d.paths, Path+name, "post", "responses", "200", "content", "application/json", "schema")
}

// conform fails the test if a JSON value does not match the schema.
func conform(t *testing.T, path string, schema object, tree any) {
	t.Helper()
	kind := "null"
	switch v := tree.(type) {
	case bool:
		kind = "boolean"
	case json.Number:
		kind = "integer"
	case string:
		kind = "string"
	case []any:
		kind = "array"
		for _, one := range v {
			conform(t, path+"[]", at(schema, "items"), one)
		}
	case object:
		kind = "object"
		for name, one := range v {
			inner := at(schema, "additionalProperties")
			if inner == nil {
				inner = at(schema, "properties", name)
			}
			conform(t, path+"."+name, inner, one)
		}
		if required, _ := schema["required"].([]any); len(v) < len(required) {
			t.Errorf("%s: %v is missing some of %v", path, v, required)
		}
	}
	words, _ := schema["enum"].([]any)
	if kind != schema["type"] && (tree != nil || schema["nullable"] != true) ||
		words != nil && !slices.Contains(words, tree) {
		t.Errorf("%s: %v does not match %v", path, tree, schema)
	}
}

// sample returns a value that sets every field in schema.
func sample(schema object) any {
	switch {
	case schema["example"] != nil:
		return schema["example"]
	case schema["enum"] != nil:
		return schema["enum"].([]any)[0]
	case schema["format"] == "uuid":
		return grid.ID{15: 1}.String()
	case schema["type"] == "array":
		return []any{sample(at(schema, "items"))}
	case schema["type"] == "object":
		all := object{}
		for name := range at(schema, "properties") {
			if len(all) == 0 || schema["maxProperties"] == nil {
				all[name] = sample(at(schema, "properties", name))
			}
		}
		return all
	}
	return object{"string": "e30=", "integer": json.Number("1"), "boolean": true}[schema["type"].(string)]
}

// TestAllOfTheDocument calls each operation twice: with every field in the OpenAPI document, and with no fields. Both
// requests must parse and cause no internal error.
func TestAllOfTheDocument(t *testing.T) {
	w := newWorld(t)
	d := documentOf(w)
	for name, o := range w.byName {
		if _, is := d.paths[Path+name]; is == o.OfSession {
			t.Fatalf("%s is in the document: %v", name, is)
		} else if !is {
			continue
		}
		full := sample(d.request(name))
		if name == "notification.send" {
			delete(full.(object), "everyone") // it excludes users
		}
		if _, wrong := o.NewRequest(full); wrong != nil {
			t.Errorf("%s: %v", name, wrong.Fault())
		}
		text, _ := json.Marshal(full)
		for _, body := range [][]byte{text, nil} {
			reply, err := w.Call(t.Context(), name, body, "")
			if code := fault.CodeOf(err); err == nil {
				conform(t, name, d.reply(name), treeOf(t, string(reply)))
			} else if code == fault.Internal || code == fault.Unimplemented || code == fault.PermissionDenied {
				t.Errorf("%s %s: %v", name, body, err)
			}
		}
	}
}

func TestServedIsCommitted(t *testing.T) {
	committed, err := os.ReadFile("../../docs/reference/openapi.json")
	if err != nil || string(committed) != string(newWorld(t).Document()) {
		t.Errorf("a node serves another document than docs/reference/openapi.json (%v): run make generate", err)
	}
}

func TestOperationWithoutTypes(t *testing.T) {
	if _, err := Document([]grid.Op{{Name: "a.b"}}, nil); err == nil {
		t.Error("an operation without types was accepted")
	}
}
