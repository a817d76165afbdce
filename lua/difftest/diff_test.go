package difftest

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	lua "github.com/yuin/gopher-lua"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/lua/internal/compile"
	"github.com/thronggrid/throng/lua/sandbox"
)

var (
	programs = flag.Int("programs", 600, "how many programs to generate")
	first    = flag.Int("first", 0, "the seed of the first program")
)

var host = sandbox.NewHost(time.Now)

func read(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// onReference runs programs in one lua5.1 process and returns their outputs.
func onReference(t *testing.T, sources []string) (outputs []string) {
	_, err := exec.LookPath("lua5.1")
	needs.Met(t, err)
	var in bytes.Buffer
	for _, source := range sources {
		fmt.Fprintf(&in, "%d\n%s", len(source), source)
	}
	cmd := exec.CommandContext(t.Context(), "lua5.1", "testdata/reference.lua")
	cmd.Stdin, cmd.Stderr, cmd.Env = &in, os.Stderr, []string{"TZ=UTC"}
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("run lua5.1, which .ci/test-needs installs: %v", err)
	}
	for rest := string(out); rest != ""; {
		length, body, _ := strings.Cut(rest, "\n")
		n, _ := strconv.Atoi(length)
		outputs, rest = append(outputs, body[:n]), body[n:]
	}
	if len(outputs) != len(sources) {
		t.Fatalf("lua5.1 ran %d of %d programs", len(outputs), len(sources))
	}
	return outputs
}

// onThrong returns a function that runs a program in the sandbox and returns its output.
func onThrong(t *testing.T) func(source string) string {
	limits := sandbox.Limits{Time: time.Minute, Steps: 1 << 26, Quick: 1 << 30, Bytes: 1 << 30}
	prelude, err := compile.Module("prelude.lua", read(t, "prelude.lua"))
	if err != nil {
		t.Fatal(err)
	}
	var s *sandbox.State
	var run []lua.LValue
	return func(source string) string {
		if s == nil || s.Spoiled() {
			s = host.New(nil)
			if run, err = s.Run(t.Context(), limits, s.Load(prelude), 1); err != nil {
				t.Fatal(err)
			}
		}
		program, err := compile.Module("test.lua", source)
		if err != nil {
			return err.Error()
		}
		output, err := s.Run(t.Context(), limits, run[0], 1, s.Load(program))
		if err != nil {
			return err.Error()
		}
		return output[0].String()
	}
}

// compare runs each program in the sandbox and in lua5.1, and fails the test if the outputs differ. It returns the
// number of output lines compared.
func compare(t *testing.T, firstNumber int, sources []string) (lines int) {
	run, failures := onThrong(t), 0
	for i, output := range onReference(t, sources) {
		got, want := strings.Split(run(sources[i])+"\n(end)", "\n"), strings.Split(output+"\n(end)", "\n")
		lines += len(want) - 1
		for n := range min(len(got), len(want)) {
			if got[n] != want[n] {
				t.Errorf("program %d, output line %d:\nthrong: %.300q\nlua5.1: %.300q\n%.6000s",
					firstNumber+i, n+1, got[n], want[n], sources[i])
				failures++
				break
			}
		}
		if failures == 20 {
			t.FailNow()
		}
	}
	return lines
}

func TestGeneratedPrograms(t *testing.T) {
	const batch = 2000
	lines, end := 0, *first+*programs
	for from := *first; from < end; from += batch {
		var sources []string
		for seed := from; seed < min(from+batch, end); seed++ {
			sources = append(sources, generate(seed))
		}
		lines += compare(t, from, sources)
	}
	t.Logf("%d programs, %d lines of output compared", *programs, lines)
}

// TestKnownBugs runs a small program for each gopher-lua bug that has a workaround.
func TestKnownBugs(t *testing.T) {
	sources := strings.Split(read(t, "bugs.lua"), "\n\n")
	sources = append(sources, "return\f1,\v'\f'")
	var distinct strings.Builder
	for i := range 15_000 {
		fmt.Fprintf(&distinct, "%d, 's%[1]d', k%[1]d = -%[1]d.5,", i)
	}
	sources = append(sources, "local t = {"+distinct.String()+"} return #t, t[#t - 1], t[#t], t.k14000")
	for _, n := range []int{50, 25_549, 25_550, 25_600} {
		for _, end := range []string{"", "x = id(1), y = 2, 8, id(9, 10)", "id(9, 10)"} {
			sources = append(sources, "GT = {data = {"+strings.Repeat("7,", n)+end+"}}\n"+
				"local t = GT.data return #t, t[1], t[50], t[#t], t[0], t.x")
		}
	}
	compare(t, 0, sources)
}
