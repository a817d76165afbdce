package demo

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/thronggrid/throng/bench/demo"
	"github.com/thronggrid/throng/cmd/internal/cli/terminaltest"
)

// TestScreenFits checks that the demo's display fits the terminal without scrolling, and starts with the hint on how to
// quit.
func TestScreenFits(t *testing.T) {
	f := demo.Frame{Addr: "127.0.0.1:7400", KeyFile: "/tmp/server.key"}
	for _, rows := range []uint16{1, 2, 5, 23, 24, 60} {
		person, program := terminaltest.Open(t, rows, 80)
		s, err := openScreen(t.Context(), func() {}, program, program)
		if err != nil {
			t.Fatal(err)
		}
		s.draw(f)
		text := terminaltest.ReadUntil(t, person, rest)
		if n := strings.Count(text, "\n"); n >= int(rows) || rows >= 24 && n != 23 {
			t.Errorf("%d line ends on a terminal of %d rows", n, rows)
		}
		if !strings.Contains(text, "q ends it") || rows > 2 && !strings.Contains(text, f.Addr) {
			t.Errorf("%d rows have %q", rows, text)
		}
		s.close()
	}
}

// TestScreenIsGivenBack checks that every way of ending the demo restores the terminal and stops drawing. Otherwise a
// second signal could kill the process and leave the terminal in raw mode.
func TestScreenIsGivenBack(t *testing.T) {
	for name, end := range map[string]func(cancel func(), person *os.File){
		"a signal": func(cancel func(), _ *os.File) { cancel() },
		"q":        func(_ func(), person *os.File) { _, _ = person.WriteString("xq") },
		"Ctrl-C":   func(_ func(), person *os.File) { _, _ = person.WriteString("x\x03") },
	} {
		person, program := terminaltest.Open(t, 24, 80)
		before, err := unix.IoctlGetTermios(int(program.Fd()), unix.TCGETS)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		s, err := openScreen(ctx, cancel, program, program)
		if err != nil {
			t.Fatal(err)
		}
		terminaltest.ReadUntil(t, person, screenOn)
		end(cancel, person)
		<-ctx.Done()
		terminaltest.ReadUntil(t, person, screenOff)
		s.draw(demo.Frame{})
		s.close()
		fmt.Fprint(program, "said")
		if text := terminaltest.ReadUntil(t, person, "said"); text != "said" {
			t.Errorf("%s: drawn after the end: %q", name, text)
		}
		after, err := unix.IoctlGetTermios(int(program.Fd()), unix.TCGETS)
		if err != nil || *after != *before {
			t.Errorf("%s: the terminal is %+v, was %+v, %v", name, after, before, err)
		}
		cancel()
	}
}

// TestDigitsToggleNodes checks that typing a digit asks the demo to kill or restart the node with that number.
func TestDigitsToggleNodes(t *testing.T) {
	person, program := terminaltest.Open(t, 24, 80)
	s, err := openScreen(t.Context(), func() {}, program, program)
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()
	var o demo.Options
	s.show(&o)
	if _, err := person.WriteString("x2"); err != nil {
		t.Fatal(err)
	}
	if got := <-o.Toggle; got != 2 {
		t.Errorf("node %d is killed, want node 2", got)
	}
}

// TestScreenOf checks that the full-screen display is used only on terminals that can move their cursor.
func TestScreenOf(t *testing.T) {
	_, program := terminaltest.Open(t, 24, 80)
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	t.Setenv("TERM", "xterm")
	if _, ok := screenOf(program); !ok {
		t.Error("a terminal was not taken for one")
	}
	if _, ok := screenOf(null); ok {
		t.Error("the null device was taken for a terminal")
	}
	t.Setenv("TERM", "dumb")
	if _, ok := screenOf(program); ok {
		t.Error("a dumb terminal was taken for one that moves its cursor")
	}
}
