package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid/script/nk"
)

func TestFresh(t *testing.T) {
	made, err := files()
	if err != nil {
		t.Fatal(err)
	}
	if stale := generated.Stale(generated.Root, made); len(stale) > 0 {
		t.Errorf("stale generated files: %q; run make generate", stale)
	}
}

func TestDescriptionsMatchFunctions(t *testing.T) {
	run := func(nk.Call) {}
	declared := []nk.Family{{Functions: []nk.Function{
		{Name: "one", Run: run}, {Name: "run_once", Run: run}, {Name: "get_satori"}}}}
	const one = "// nk.one(): void - Does it.\n"
	for source, want := range map[string]string{
		"":                             "one has no signature",
		"// nk.one\n":                  "one has no signature",
		"// nk.one(): void\n":          "cannot read",
		one + "// Differs in Go: so\n": "cannot read",
		one + one:                      "one is described twice",
		one + "// nk.two\n":            "two is described but not implemented",
		one + "// nk.get_satori\n":     "get_satori is described but not implemented",
	} {
		if _, err := describe(declared, source); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", source, err, want)
		}
	}
	got, err := describe(declared, `// first is not part of the description.
// nk.one(a: string,
// b?: number): void - Does
// it.
// Differs in JavaScript: like
// this
//
// nk.run_once
// Differs: so
`)
	want := []function{
		{Lua: "one", JavaScript: "one", Signature: "(a: string, b?: number): void", Doc: "Does it.",
			JavaScriptNote: "like this"},
		{Lua: "run_once", LuaNote: "so", JavaScriptNote: "so"}}
	if err != nil || !slices.Equal(got[0].Functions[:2], want) || !got[0].Functions[2].Missing {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestModuleAsked(t *testing.T) {
	for name, want := range map[string]bool{
		"storage_read": true, "link_steam": true, "get_satori": false, "binary_to_string": false} {
		if _, got := nk.Functions[name]; got != want {
			t.Errorf("Lua has %s: %v, want %v", name, got, want)
		}
	}
}
