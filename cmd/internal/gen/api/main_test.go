package main

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/jsonform"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/script/function"
	"github.com/thronggrid/throng/netio/operations"
)

// TestFresh checks that the generated files are up to date. This also detects changes to the JSON names that backends
// rely on.
func TestFresh(t *testing.T) {
	made, err := files()
	if err != nil {
		t.Fatal(err)
	}
	if stale := generated.Stale(generated.Root, made); len(stale) > 0 {
		t.Errorf("stale generated files: %q; run make generate, and check that no name in "+
			"docs/reference/openapi.json has changed or disappeared: backends rely on them", stale)
	}
}

func TestInWords(t *testing.T) {
	s, err := readSource(generated.Root)
	if err != nil {
		t.Fatal(err)
	}
	const comment = "It asks: [a, [b]]. Up to\n PayloadBytesMax of Request.Payload; nil: all\n"
	const want = "It asks. Up to 16777216 bytes of `payload`; null: all"
	if got := s.inWords(reflect.TypeFor[function.Request](), comment, jsonform.NameOf); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestDescriptionsAreForBackends checks that the OpenAPI descriptions mention neither Go type names nor defaults that
// apply only to players.
func TestDescriptionsAreForBackends(t *testing.T) {
	made, err := files()
	if err != nil {
		t.Fatal(err)
	}
	unwanted := regexp.MustCompile(`"description": .*(\w(Request|Reply)\b|Superadmin|[Dd]efault(s to)? the call).*`)
	for _, line := range unwanted.FindAll(made[1].Text, -1) {
		t.Errorf("reword the Go comment, or translate it in inWords: %s", line)
	}
}

// TestNamesInDescriptions gives board.around's request other comments, and generates both references.
func TestNamesInDescriptions(t *testing.T) {
	s, err := readSource(generated.Root)
	if err != nil {
		t.Fatal(err)
	}
	ops := slot.Ops(new(grid.Services))
	s.addCounterparts(ops)
	for _, c := range []struct{ comment, inProtocol, inOpenAPI string }{ // the names that each is missing
		{"ExtraBehind moves the Stamp of the Next page", "", ""},
		{"see `extra_after`", "`extra_after`", ""},
		{"see `extra_behind`", "", "`extra_behind`"},
		{"see Schedule", "`schedule`", "`schedule`"}, // a field of another request
	} {
		s.fields["leaderboard.AroundRequest.Limit"] = c.comment
		document, err := operations.Document(ops, s.comments(ops))
		if err != nil {
			t.Fatal(err)
		}
		check := func(err error, missing string) {
			t.Helper()
			if (err != nil) != (missing != "") || err != nil && !strings.Contains(err.Error(), "names "+missing) {
				t.Errorf("%s: got %v, want %q to be reported", c.comment, err, missing)
			}
		}
		check(s.protocol(ops, slot.Pushes()).checkNames(), c.inProtocol)
		check(checkOpenAPINames(document, ops), c.inOpenAPI)
	}

	s.wires["leaderboard.AroundRequest"] = []string{"ExtraAfter:bool"}
	if err := s.protocol(ops, nil).err; err == nil || !strings.Contains(err.Error(), "names ExtraAfter") {
		t.Errorf("a wire directive with an unknown field: got %v", err)
	}
}
