package main

import (
	"regexp"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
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
	if got := s.inWords("function.", comment); got != want {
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
