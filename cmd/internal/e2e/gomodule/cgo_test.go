package gomodule_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
)

// Another cgo setting than go test's would make serve --watch compile most packages again.
func TestOnlyPortableBuildsTurnCgoOff(t *testing.T) {
	t.Setenv("CGO_ENABLED", "")
	t.Setenv("GOENV", filepath.Join(write(t, "env", "CGO_ENABLED=1\n"), "env"))
	source := write(t, "go.mod", "module github.com/thronggrid/throng\n", "go.sum", "",
		"cmd/server/server.go", "package server\nfunc Main(func()) {}")
	for portable, want := range map[bool]string{false: "CGO_ENABLED=1", true: "CGO_ENABLED=0"} {
		o := gobuild.Options{Dir: write(t, "game.go", "package main\nfunc InitModule() {}"), Source: source,
			Out: filepath.Join(t.TempDir(), "game"), Portable: portable, Log: t.Output()}
		program.Must(t, gobuild.Build(t.Context(), o))
		if !strings.Contains(read(t, o.Out), want) {
			t.Errorf("with Portable %v, the build lacks %s", portable, want)
		}
	}
}
