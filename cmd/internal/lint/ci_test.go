package lint_test

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

const toyMakefile = `
check: check-a check-b check-c
check-a check-c:
	@false
.DEFAULT:
	@echo $@ ran
test:
	@.ci/go-test -count=1 -short ./broken ./crashes ./fails ./passes
sim:
	@echo "    rerun: go tool sim -run 7"; false
`

// enterToyProject changes to a tiny module that has this project's CI scripts, and fails in several ways.
func enterToyProject(t *testing.T) {
	if testing.Short() {
		t.Skip("needs make")
	}
	dir := t.TempDir()
	program.Must(t, os.CopyFS(filepath.Join(dir, ".ci"), os.DirFS(filepath.Join(root, ".ci"))))
	for _, name := range []string{"go.mod", "go.sum"} {
		writeFile(t, filepath.Join(dir, name), readFile(t, filepath.Join(root, name)))
	}
	t.Chdir(dir)
	t.Setenv("TMPDIR", t.TempDir())
	for _, name := range []string{"MAKEFLAGS", "RAPID_SEED"} {
		t.Setenv(name, "")
	}
	writeFile(t, "Makefile", toyMakefile)
	for name, code := range map[string]string{
		"broken":  "func TestA(*T) { undefined() }",
		"crashes": "func TestA(*T) { os.Exit(3) }",
		"fails":   "func TestA(t *T) { t.Error(`first`) }; func TestB(*T) {}; func TestC(t *T) { t.Error(os.Args) }",
		"passes":  "func TestA(*T) {}; func TestOnce(t *T) { if os.Mkdir(`once`, 0o700) != nil { t.Fail() } }",
	} {
		writeFile(t, name+"/a_test.go", `package a; import ("os"; . "testing");`+code)
	}
}

// shell runs a command, and checks its exit code and that its output matches each pattern.
func shell(t *testing.T, command string, code int, patterns ...string) {
	t.Helper()
	cmd := exec.Command("bash", "-c", command)
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%s: %v, want exit code %d\n%s", command, err, code, out)
	}
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).Match(out) {
			t.Fatalf("%s: the output does not match %s:\n%s", command, pattern, out)
		}
	}
}

func TestCIReportsEveryFailure(t *testing.T) {
	enterToyProject(t)
	const goTest = "CI=true RAPID_SEED=1 .ci/go-test -count=1 -short "
	const rerun = goTest + "-run='^(TestA|TestC)$' ./fails"
	want := []string{`check +FAILED +\d+:\d\d`, `test +FAILED`, `race +ok`, `\nsim +FAILED`, `mutants-core +ok`,
		`check-b ran`, `mutants-core ran`}
	for _, command := range []string{".ci/run check-a", ".ci/run check-c", "go tool sim -run 7", rerun,
		goTest + "./broken", goTest + "./crashes"} {
		want = append(want, regexp.QuoteMeta("\n  "+command+"\n"))
	}
	shell(t, ".ci/run", 1, want...)
	shell(t, rerun, 1, "FAIL: TestA", "FAIL: TestC")
	shell(t, ".ci/run race check-b", 0, `race +ok.*\ncheck-b +ok.*\ntotal`)
	shell(t, "cat bin/ci/test.log", 0, "FAIL: TestC")
	shell(t, ".ci/run passes", 2, "make would do nothing")
}

// The stage race waits until the background stages have ended, and so its shell reaps them.
const burningMakefile = `
sim:
	@bash -c 'ulimit -t 4; while :; do :; done' 2>/dev/null; touch burnt
race:
	@until [ -e burnt ]; do sleep 0.5; done; sleep 1
.DEFAULT:
	@true
`

func TestCIChargesEachStageItsOwnCPUTime(t *testing.T) {
	enterToyProject(t)
	writeFile(t, "Makefile", burningMakefile)
	shell(t, ".ci/run", 0, `\nrace +ok +\S+ +0:0[01]\n`, `\nsim +ok +\S+ +0:0[2-5] `, `\ntotal +\S+ +0:0[2-6]\n`)
}

func TestGoCachesResults(t *testing.T) {
	enterToyProject(t)
	// The flag that tunes the compiler's garbage collector must not reach the tests.
	// The random text keeps Go from finding the results of this test's last run. The test must use it, or the linker
	// drops it and builds the same executable.
	writeFile(t, "cached/a_test.go", `package a; import ("os"; "testing")
		func TestA(t *testing.T) { if os.Getenv("GOGC") == "off" { t.Error("`+rand.Text()+`") } }`)
	shell(t, ".ci/go-test -short ./cached", 0, `ok .*\ds `)
	shell(t, ".ci/go-test -short ./cached", 0, `ok .*\(cached\)`)
	shell(t, ".ci/go-test -count=1 -short ./cached", 0, `ok .*\ds `)
	shell(t, "RAPID_SEED=2 .ci/go-test -short ./cached", 0, `ok .*\ds `)
	shell(t, "RAPID_SEED=2 .ci/go-test -short ./cached", 0, `ok .*\(cached\)`)
}

func TestStress(t *testing.T) {
	enterToyProject(t)
	const stress = " COUNT=3 LOAD=1 .ci/stress"
	shell(t, "PKG=passes RUN=TestA"+stress, 0, "3 runs total, 0 failures")
	shell(t, "PKG=./passes RUN=TestOnce"+stress, 1, "3 runs total, 3 failures")
	shell(t, "PKG=./passes RUN=TestMissing"+stress, 2, "selects no test")
	shell(t, "PKG= "+stress, 2, "usage")
}

func TestBuildFlagsAgree(t *testing.T) {
	if !strings.Contains(readFile(t, filepath.Join(root, ".ci/env")), `GOFLAGS="`+program.Flags+" $") {
		t.Error(".ci/env does not set program.Flags, so the tests would compile the server again")
	}
}
