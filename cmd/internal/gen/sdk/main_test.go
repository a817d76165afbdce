package main

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

func TestFilesAreUpToDate(t *testing.T) {
	all, err := files()
	if err != nil {
		t.Fatal(err)
	}
	if stale := generated.Stale(generated.Root, all); len(stale) > 0 {
		t.Errorf("out of date, run make generate: %v", stale)
	}
}

func TestUnknownTypeAndUnusedHintAreErrors(t *testing.T) {
	m := &model{Operations: []operation{{Name: "a.b", Request: "a.Request", Reply: "empty"}},
		Structs: map[string]*structure{"a.Request": {Fields: []*field{{Name: "x", Type: "any",
			Hints: []string{"big"}}}}}}
	err := m.resolve()
	for _, want := range []string{"a.Request.x has the type any", `cannot have the sdk tag "big"`,
		"no field is named storage.written.read"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestStructInBothDirections(t *testing.T) {
	m := &model{Operations: []operation{{Name: "a.b", Request: "a.Request", Reply: "a.Item"}},
		Structs: map[string]*structure{
			"a.Request": {Fields: []*field{{Name: "items", Type: "a.Item[]"}}},
			"a.Item": {Fields: []*field{{Name: "metadata", Type: "string", Hints: []string{"json"}},
				{Name: "name", Type: "string"}}}}}
	_ = m.resolve() // reports the unused hints
	text := string(m.typeScript())
	for _, want := range []string{"interface AItem {\n  metadata: string;",
		"interface AItemInput {\n  metadata?: Json;\n  name?: string;",
		"items?: readonly AItemInput[];"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing from\n%s", want, text)
		}
	}
}
