package gomodule_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
	"github.com/thronggrid/throng/netio/client"
)

// The tests that build servers are not parallel, or each would compile all of Throng at the same time.

// command returns a command whose builds share the cache of the other tests.
func command(t *testing.T, dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = dir
	cmd.Env = program.BuildEnv()
	return cmd
}

// build runs "throng build" in dir, and returns the binary and the command's output.
func build(t *testing.T, dir string) (binary, output string, _ error) {
	binary = filepath.Join(t.TempDir(), "server")
	out, err := command(t, dir, "throng", "build", "--pgo=false", "--throng", program.Root(t), "--out", binary).
		CombinedOutput()
	return binary, string(out), err
}

func read(t *testing.T, path ...string) string {
	text, err := os.ReadFile(filepath.Join(path...))
	program.Must(t, err)
	return string(text)
}

func TestVersionsAreThoseOfGoMod(t *testing.T) {
	mod, err := gobuild.NewGoMod(program.Root(t), "")
	program.Must(t, err)
	for _, line := range []string{regexp.MustCompile(`\ngo .*\n`).FindString(mod),
		"nakama-common " + gobuild.CommonVersion + "\n"} {
		if !strings.Contains(read(t, program.Root(t), "go.mod"), line) || line == "" {
			t.Errorf("go.mod does not have %q", line)
		}
	}
}

func TestBuildExplainsFailures(t *testing.T) {
	const mod = "module game\ngo 1.20\nrequire github.com/heroiclabs/nakama-common "
	const old = `package main
import ("context"; "database/sql"; r "github.com/heroiclabs/nakama-common/runtime")
func InitModule(c context.Context, _ r.Logger, _ *sql.DB, nk r.NakamaModule, _ r.Initializer) (err error) {
	_, err = nk.AccountsGetId(c, nil)
	return err
}
func main() {}`
	for want, files := range map[string][]string{
		"no Go package main declares InitModule":     {"a.go", "package main"},
		"a.go declares it, but in another package":   {"a.go", "package game\nfunc InitModule() {}"},
		"InitModule must be a func":                  {"a.go", "package main\nfunc InitModule() {}"},
		"these all declare InitModule: a, b":         {"a/a.go", old, "b/b.go", old},
		"requires nakama-common v1.999.0, but":       {"go.mod", mod + "v1.999.0", "a.go", old},
		"go.mod:1: unknown directive":                {"go.mod", "nonsense", "a.go", old},
		`(?s)/?a.go:4:\d+: .*written for .* v1.36.0`: {"go.mod", mod + "v1.36.0", "a.go", old},
		`(?s)a.go:9, a.go:10: [^\n]*use AccountMetadataMerge; .*AccountsGetId, since v1.45.0: add nil`: {
			"go.mod", strings.Replace(mod, "1.20", "1.13", 1) + "v1.1.1",
			"a.go", old + "\n" + strings.Repeat("\nconst _ = `UPDATE users SET metadata = $1`", 2)},
	} {
		if _, out, err := build(t, write(t, files...)); err == nil || !matches(out, []string{want}) {
			t.Errorf("got %s%v, want %s", out, err, want)
		}
	}
}

// TestNewProject follows the steps that "throng init" prints, and then edits the code.
func TestNewProject(t *testing.T) {
	dir := write(t, "go.sum", read(t, program.Root(t), "go.sum")) // instead of go mod tidy, which needs a network
	for _, args := range [][]string{{"throng", "init", "--lang", "go", "--throng", program.Root(t)},
		{"go", "test", "-mod=mod", "-vet=off", "-run", "Visits", "./..."}} {
		if out, err := command(t, dir, args[0], args[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args, err, out)
		}
	}
	addr := program.FreeAddr(t)
	cmd := command(t, dir, "throng", append(program.ServeArgs(t.TempDir(), "--client-addr", addr), "--watch")...)
	r, w, err := os.Pipe()
	program.Must(t, err)
	cmd.Stdout, cmd.Stderr = w, w
	wait, err := program.StartChild(cmd)
	program.Must(t, err, w.Close())
	lines := bufio.NewScanner(io.TeeReader(r, t.Output()))
	prints := func(text string) {
		t.Helper()
		for lines.Scan() && !strings.Contains(lines.Text(), text) {
			if strings.Contains(lines.Text(), "not loaded") || strings.Contains(lines.Text(), "has ended") {
				t.Fatal(lines.Text())
			}
		}
	}
	greets := func(want string) {
		t.Helper()
		c, err := program.Dial(t.Context(), addr, client.Options{Credential: client.Device("device-of-ada")})
		program.Must(t, err)
		defer c.Close()
		if got, err := c.CallFunction(t.Context(), "greet", ""); !matches(got, []string{want}) {
			t.Fatalf("got %s, %v; want %s", got, err, want)
		}
	}
	code := read(t, dir, "modules", "players.go")
	save := func(text string) { program.Must(t, os.WriteFile(dir+"/modules/players.go", []byte(text), 0o600)) }
	prints("ready client=")
	greets(`Hello.*"visits":1`)
	save(code + "nonsense")
	prints("players.go:")
	greets(`Hello.*"visits":2`)
	save(strings.Replace(code, "Hello", "Welcome", 1))
	prints("ready client=")
	greets(`Welcome.*"visits":3`)
	program.Must(t, cmd.Process.Signal(os.Interrupt), wait())
	for lines.Scan() { // ends only if the built server has stopped too
	}
}
