package cli

import (
	"io"
	"os"
	"testing"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/terminaltest"
)

func TestConfirmOnTerminal(t *testing.T) {
	cmd := new(cobra.Command)
	cmd.SetErr(io.Discard)
	null, err := os.Open(os.DevNull)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	cmd.SetIn(null)
	if err := ConfirmOnTerminal(cmd, "Go on?"); err != nil {
		t.Errorf("without a terminal: %v", err)
	}
	person, program := terminaltest.Open(t, 24, 80)
	cmd.SetIn(program)
	for _, answer := range []string{"no", "yes"} {
		if _, err := person.WriteString(answer + "\n"); err != nil {
			t.Fatal(err)
		}
		if err := ConfirmOnTerminal(cmd, "Go on?"); (err == nil) != (answer == "yes") {
			t.Errorf("after %q: %v", answer, err)
		}
	}
}
