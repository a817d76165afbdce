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

// describing returns a model whose request has a field with a description.
func describing(text string) *model {
	return &model{Operations: []operation{{Name: "a.find_all", Request: "a.Request", Reply: "a.Reply"}},
		Structs: map[string]*structure{
			"a.Request": {Fields: []*field{
				{Name: "extra_behind", Type: "bool", Description: text},
				{Name: "min", Type: "number"},
				{Name: "sort", Type: "number", Words: []string{"best_first"}},
				{Name: "names", Type: "names"}}},
			"a.Reply": {Fields: []*field{{Name: "left_out", Type: "number"}, {Name: "text", Type: "content"}}}}}
}

func TestDescriptionOfMissingFieldIsAnError(t *testing.T) {
	for name, missing := range map[string]bool{
		"extra_behind": false, "left_out": false, "best_first": false, "a.find_all": false, "removed": false,
		"extra_after": true, "a.other": true,
		"names": true, "username": true, // players cannot send names
		"text": true, // the SDKs have only its parts
	} {
		err := describing("See `" + name + "`.").resolve() // also reports the unused hints
		if got := strings.Contains(err.Error(), "ARequest.extra_behind: the description names `"+name); got != missing {
			t.Errorf("%s: reported is %t, want %t", name, got, missing)
		}
	}
}

func TestDescriptionsSpellNamesAsDeclared(t *testing.T) {
	m := describing("`extra_behind` `min` `left_out` `best_first`")
	_ = m.resolve() // reports the unused hints
	for want, text := range map[string][]byte{
		"`extraBehind` `min` `leftOut` `best_first`":   m.typeScript(),
		"<c>extraBehind</c> <c>min</c> <c>LeftOut</c>": m.cSharp(),
		"<c>BestFirst</c>": m.cSharp(),
		"[code]extra_behind[/code] [code]minimum[/code]": m.gdAPI(),
		"[code]BEST_FIRST[/code]":                        m.gdAPI(),
	} {
		if !strings.Contains(string(text), want) {
			t.Errorf("%q is missing from\n%s", want, text)
		}
	}
}
