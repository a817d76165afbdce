package mutant

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const selectProgram = `package main

import "runtime"

const limit = 10

func sum(_ bool, base int, more ...int) (total int) {
	total, next := base, more[0]
	total += next
	return
}

func show(n int) { print(n, " ") }

func main() {
	show(sum(true, 5, 3))
	_, _, line, _ := runtime.Caller(0)
	print(line)
}
`

func enterProgram(t *testing.T, bugs string) {
	source := enterTree(t, bugs)
	t.Chdir(filepath.Dir(source))
	err := errors.Join(os.WriteFile(source, []byte(selectProgram), 0o644),
		os.WriteFile("go.mod", []byte("module github.com/thronggrid/throng"), 0o644))
	if err != nil {
		t.Fatal(err)
	}
}

func TestOnlyTheSelectedBugIsActive(t *testing.T) {
	enterProgram(t, `
		= minus
		@ a.go
		- total += next
		+ total -= next
		= times
		@ a.go
		- total += next
		+ total *= next
		= double
		@ a.go
		- print(n,
		+ print(double(n),
		- func main
		+ func double(n int) int { return 2 * n }
		+ func main`)
	for bug, want := range map[string]string{"minus": "2 17", "times": "15 17", "double": "16 17"} {
		flags, err := BuildFlags(t.TempDir(), bug)
		if err != nil {
			t.Fatal(err)
		}
		args := append([]string{"run"}, flags...)
		out, err := exec.Command("go", append(args, ".")...).CombinedOutput()
		if err != nil || string(out) != want {
			t.Errorf("%s: got %q, %v; want %q", bug, out, err, want)
		}
	}
}

func TestBugOutsideAFunctionIsRefused(t *testing.T) {
	for _, edit := range []string{"- limit = 10\n+ limit = 11", "- show(n int)\n+ show(n any)"} {
		enterProgram(t, "= bug\n@ a.go\n"+edit)
		if _, _, err := Select("bug"); err == nil || !strings.Contains(err.Error(), "only the bodies of functions") {
			t.Errorf("%q: %v", edit, err)
		}
	}
}
