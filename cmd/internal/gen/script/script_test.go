package main

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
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

func TestListSaysWhatThereIs(t *testing.T) {
	there := module{"one": true, "refuses": false}
	const rest = `{names: [refuses], missing: it is}`
	for _, tc := range []struct{ functions, fails string }{
		{`{names: [one]}, ` + rest, ""},
		{`{names: [one], differs: so}, {names: [two], missing: why}, ` + rest, ""},
		{rest, "one is not listed"},
		{`{names: [one, two]}, ` + rest, "there is no two"},
		{`{names: [one]}, {names: [two], differs: so}, ` + rest, "there is no two"},
		{`{names: [one], missing: why}, ` + rest, "one is not missing"},
		{`{names: [one, one]}, ` + rest, "one is listed twice"},
		{`{names: [one], differs: so, missing: why}, ` + rest, "sets both differs and missing"},
	} {
		families, err := read([]byte("[{family: X, functions: [" + tc.functions + "]}]"))
		if err != nil {
			t.Fatal(err)
		}
		if err := check(families, there); (err != nil) != (tc.fails != "") ||
			err != nil && !strings.Contains(err.Error(), tc.fails) {
			t.Errorf("%s: %v, want %q", tc.functions, err, tc.fails)
		}
	}
	if _, err := read([]byte("[{group: X}]")); err == nil {
		t.Error("an unknown key was accepted")
	}
}

func TestModuleAsked(t *testing.T) {
	there := open()
	if !there["storage_read"] {
		t.Error("storage_read must work")
	}
	if !there["link_steam"] {
		t.Error("link_steam must work")
	}
	if _, exists := there["get_satori"]; exists {
		t.Error("get_satori must not exist")
	}
}

func TestSignaturesMatchFunctions(t *testing.T) {
	_, err := readSignatures("nothing(): void // Does nothing.\nuuidv4(): string")
	for _, want := range []string{"nothing does not exist", "a // summary", "storageRead has no signature"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %.200v, want %q", err, want)
		}
	}
}
