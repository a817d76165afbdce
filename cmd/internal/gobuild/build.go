// Package gobuild compiles a game's Go module into the server. It changes no file of the game: the
// go command gets the main function through -overlay, and the requirements through -modfile.
package gobuild

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Options configures a build.
type Options struct {
	Dir      string // the package with InitModule; see Find
	Out      string // the binary's path
	Source   string // a checkout of Throng; optional
	Version  string // the version of the running program
	OS, Arch string // optional
	Debug    bool   // build for a debugger
	PGO      bool   // optimise with Throng's CPU profile
	// Portable turns cgo off, unless $CGO_ENABLED is set. Without it, the build has the go
	// command's defaults, and so reuses the packages that "go test" has compiled.
	Portable bool
	Log      io.Writer
}

type builder struct {
	Options
	work    string            // a temporary directory
	root    string            // the directory of the game's go.mod
	overlay map[string]string // a file's path → the path of its replacement
	env     []string
	mod     *requirements
	binding Binding // set by inspect
}

// Build writes the binary, and prints progress and warnings to o.Log.
func Build(ctx context.Context, o Options) (err error) {
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("the go command is not in PATH: install Go from https://go.dev/dl")
	}
	b := &builder{Options: o, overlay: make(map[string]string)}
	for _, path := range []*string{&b.Dir, &b.Out} {
		if *path, err = filepath.Abs(*path); err != nil {
			return err
		}
	}
	if b.Dir, err = filepath.EvalSymlinks(b.Dir); err != nil { // or the overlay would not match
		return err
	}
	if b.work, err = os.MkdirTemp("", "throng-build-"); err != nil {
		return err
	}
	defer os.RemoveAll(b.work)
	b.root = Root(b.Dir)
	b.env = []string{"GOWORK=off", "PWD=" + b.Dir,
		"GOOS=" + cmp.Or(o.OS, os.Getenv("GOOS")), "GOARCH=" + cmp.Or(o.Arch, os.Getenv("GOARCH"))}
	if o.Portable && os.Getenv("CGO_ENABLED") == "" {
		b.env = append(b.env, "CGO_ENABLED=0")
	}
	if err := b.require(ctx); err != nil {
		return err
	} else if err := b.addMain(); err != nil {
		return err
	}
	overlay, _ := json.Marshal(struct{ Replace map[string]string }{b.overlay})
	if err := os.WriteFile(filepath.Join(b.work, "overlay.json"), overlay, 0o600); err != nil {
		return err
	}
	throng, err := b.inspect(ctx)
	if err != nil {
		return err
	}
	return b.compile(ctx, throng)
}

// run runs a go command on the module, and returns its standard output.
func (b *builder) run(ctx context.Context, command string, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", append([]string{command, "-mod=mod", "-buildvcs=false",
		"-modfile", filepath.Join(b.work, "go.mod"),
		"-overlay", filepath.Join(b.work, "overlay.json")}, args...)...)
	var messages strings.Builder
	cmd.Dir, cmd.Env, cmd.Stderr = b.Dir, append(os.Environ(), b.env...), &messages
	out, err := cmd.Output()
	if err != nil && oldGenproto.MatchString(messages.String()) &&
		b.mod.version(genprotoPath) != genprotoVersion {
		if err := cmp.Or(b.mod.AddRequire(genprotoPath, genprotoVersion), b.saveMod()); err != nil {
			return nil, err
		}
		return b.run(ctx, command, args...)
	} else if err != nil {
		fmt.Fprint(b.Log, messages.String())
		return nil, cmp.Or(ctx.Err(), b.mod.explain(messages.String()))
	}
	return out, nil
}

// A module is a module as "go list" describes it.
type module struct {
	Path, Version, Dir string
	Main               bool
	Replace            *module
}

// inspect resolves the dependencies, checks them and the game's SQL, and returns Throng's module.
func (b *builder) inspect(ctx context.Context) (throng module, _ error) {
	out, err := b.run(ctx, "list", "-deps", "-json=Dir,GoFiles,Module", ".")
	places := map[string][]string{}
	for in := json.NewDecoder(bytes.NewReader(out)); err == nil && in.More(); {
		var p struct {
			Dir     string
			GoFiles []string
			Module  module
		}
		err = in.Decode(&p)
		switch m := p.Module; {
		case m.Path == throngPath:
			throng = m
		case m.Path == commonPath:
			version := cmp.Or(cmp.Or(m.Replace, &m).Version, m.Version) // a directory has none
			b.binding, err = bindingFor(version, "a dependency of the module")
		case m.Main || m.Replace != nil && m.Replace.Version == "":
			for _, name := range p.GoFiles {
				b.findSQL(filepath.Join(p.Dir, name), places)
			}
		}
	}
	for _, warning := range slices.Sorted(maps.Keys(places)) {
		fmt.Fprintf(b.Log, "warning: %s: %s\n", strings.Join(places[warning], ", "), warning)
	}
	return throng, err
}

func (b *builder) compile(ctx context.Context, throng module) error {
	version := b.Version
	if throng.Replace == nil {
		version = throng.Version
	}
	args := []string{"-o", b.Out, "-ldflags", "-X " + throngPath + "/cmd/server.version=" + version}
	args = append(args, b.tagFlags(ctx)...)
	if b.Debug {
		args = append(args, "-gcflags", "all=-N -l", "-trimpath=false")
	} else if b.PGO && !exists(b.Dir, "default.pgo") {
		args = append(args, "-pgo", filepath.Join(throng.Dir, "cmd", "throng", "cpu.pgo"))
	}
	_, err := b.run(ctx, "build", append(args, ".")...)
	return err
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(path...))
	return err == nil
}
