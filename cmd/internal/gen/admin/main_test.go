package main

import (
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
