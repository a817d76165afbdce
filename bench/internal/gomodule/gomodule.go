// Package gomodule builds the benchmarks' Go module, for Throng and for Nakama.
package gomodule

import (
	"cmp"
	"context"
	"debug/buildinfo"
	_ "embed"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/thronggrid/throng/bench/runner"
)

//go:embed module/main.go
var code string

// Server builds a server with the module, and makes the run use it. The flags are for
// throng build.
func Server(ctx context.Context, r *runner.Runner, flags ...string) error {
	file, err := r.TempFile("main.go", code)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	r.Logf("building a server with the Go module; the first time takes a few minutes")
	out := filepath.Join(filepath.Dir(file), "server.exe")
	args := append([]string{"build", filepath.Dir(file), "--out", out}, flags...)
	cmd := exec.CommandContext(ctx, cmp.Or(r.Config.Own.Program, self), args...)
	cmd.Env = r.Config.Shell
	err = run(cmd)
	r.Config.Own.Program = out
	return err
}

// Plugin builds the module into dir, as a plugin for a Nakama executable. Go loads a plugin only
// if it has the program's toolchain, flags and dependencies.
func Plugin(ctx context.Context, r *runner.Runner, nakama, dir string) error {
	info, err := buildinfo.ReadFile(nakama)
	if err != nil {
		return err
	}
	has := func(key, value string) bool {
		return slices.Contains(info.Settings, debug.BuildSetting{Key: key, Value: value})
	}
	if !has("CGO_ENABLED", "1") {
		return fmt.Errorf("%s was built without cgo, so it cannot load Go plugins", nakama)
	}
	file, err := r.TempFile("main.go", code)
	if err != nil {
		return err
	}
	var mod strings.Builder
	mod.WriteString("module bench\ngo 1.27\n")
	for _, m := range info.Deps {
		if m.Path == "github.com/heroiclabs/nakama-common" ||
			m.Path == "google.golang.org/protobuf" {
			fmt.Fprintf(&mod, "require %s %s\n", m.Path, m.Version)
		}
	}
	if err := os.WriteFile(filepath.Join(filepath.Dir(file), "go.mod"), []byte(mod.String()),
		0o644); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "go", "build", "-mod=mod", "-buildmode=plugin", "-tags=",
		fmt.Sprint("-trimpath=", has("-trimpath", "true")), "-o", filepath.Join(dir, "bench.so"))
	cmd.Dir = filepath.Dir(file)
	cmd.Env = r.Config.Shell
	cmd.Env = append(cmd.Environ(), "CGO_ENABLED=1", "GOWORK=off", "GOTOOLCHAIN="+info.GoVersion)
	return run(cmd)
}

func run(cmd *exec.Cmd) error {
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build the Go module: %w: %s", err, out)
	}
	return nil
}
