package gomodule_test

import (
	"debug/buildinfo"
	"debug/pe"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"github.com/thronggrid/throng/bench/process/program"
)

// publish returns a module proxy on disk, which has a tiny stand-in for Throng. Compiling all of Throng for each
// target would take many minutes.
func publish(t *testing.T, v module.Version) (proxy string) {
	mod, at := "module "+v.Path+"\n", v.Path+"/@v/"+v.Version
	proxy = write(t, at+".mod", mod, at+".info", `{"Version":"`+v.Version+`"}`)
	f, err := os.Create(filepath.Join(proxy, at+".zip"))
	program.Must(t, err)
	program.Must(t, zip.CreateFromDir(f, v, write(t, "go.mod", mod, "cmd/server/server.go", `package server
var version string
func Main(initModule func()) { print(version); initModule() }`)), f.Close())
	return proxy
}

// TestInstalledThrong builds with a program that has a version but no checkout, so it downloads its source.
func TestInstalledThrong(t *testing.T) {
	release := module.Version{Path: "github.com/thronggrid/throng", Version: "v0.9.0"}
	throng := filepath.Join(t.TempDir(), "throng")
	if out, err := command(t, program.Root(t), "go", "build", "-buildvcs=false", "-o", throng,
		"-ldflags", "-s -X main.version="+release.Version, "./cmd/throng").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	const source = "package main\nfunc InitModule() { print(` runs the game`) }"
	dir, cache := write(t, "game.go", source), t.TempDir()
	run := func(proxy string, flags ...string) (string, error) {
		cmd := command(t, dir, throng, append([]string{"build", "--pgo=false"}, flags...)...)
		cmd.Env = append(cmd.Env, "GOFLAGS=-modcacherw -trimpath", "GOMODCACHE="+cache, "GOPROXY=file://"+proxy,
			"GONOSUMDB="+release.Path, "GOTOOLCHAIN=local", "PATH="+goRoot(t)+"/bin:"+os.Getenv("PATH"))
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	if out, err := run(t.TempDir()); err == nil || !strings.Contains(out, "pass a checkout as --throng DIR") {
		t.Errorf("without the published source: %v\n%s", err, out)
	}

	proxy := publish(t, release)
	builds := func(flags, binary string, settings ...string) string {
		t.Helper()
		if out, err := run(proxy, strings.Fields(flags)...); err != nil {
			t.Fatalf("%s: %v\n%s", flags, err, out)
		}
		binary = filepath.Join(dir, binary)
		info, err := buildinfo.ReadFile(binary)
		program.Must(t, err)
		if !matches(info.String(), append(settings, "throng\tv0.9.0", "CGO_ENABLED=0")) {
			t.Errorf("%s: want %q in\n%s", flags, settings, info)
		}
		return binary
	}
	if out, err := command(t, dir, builds("",
		"throng-server")).CombinedOutput(); string(out) != "v0.9.0 runs the game" {
		t.Errorf("the server prints %q, %v", out, err)
	}

	exe, err := pe.Open(builds("--os windows --arch arm64", "throng-server.exe", "GOOS=windows"))
	program.Must(t, err)
	if program.Must(t, exe.Close()); exe.Machine != pe.IMAGE_FILE_MACHINE_ARM64 {
		t.Errorf("the machine is %#x", exe.Machine)
	}

	// A debugger needs code that is not optimised, and the full paths of the sources.
	binary := read(t, builds("--debug --out debug", "debug", `-gcflags="all=-N -l"`, "!-trimpath=true"))
	if dir, _ = filepath.EvalSymlinks(dir); !strings.Contains(binary, dir+"/game.go") {
		t.Error("the binary lacks the path of the game's source")
	}
	if files, _ := filepath.Glob(dir + "/go.*"); len(files) > 0 || read(t, dir, "game.go") != source {
		t.Errorf("the builds have changed the game, which now has %q", files)
	}
}

// goRoot returns the toolchain of this checkout, which the empty module cache could not download.
func goRoot(t *testing.T) string {
	out, err := command(t, program.Root(t), "go", "env", "GOROOT").Output()
	program.Must(t, err)
	return strings.TrimSpace(string(out))
}
