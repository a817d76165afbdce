package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/terminaltest"
)

func TestHelpWrapsFlagsOnlyOnTerminal(t *testing.T) {
	const columns = 60
	url := "https://" + strings.Repeat("x", columns)
	usage := "see " + url + strings.Repeat(" many words", 20) + " END"
	cmd := &cobra.Command{Use: "run", Short: "Run it"}
	cmd.Flags().Bool("long", false, usage)

	var piped strings.Builder
	cmd.SetOut(&piped)
	PrintHelp(cmd, nil)
	if !strings.Contains(piped.String(), usage) {
		t.Errorf("the description is not on one line:\n%s", &piped)
	}
	if strings.Contains(piped.String(), "--long[") {
		t.Errorf("a switch is listed with its values:\n%s", &piped)
	}

	person, program := terminaltest.Open(t, 24, columns)
	cmd.SetOut(program)
	PrintHelp(cmd, nil)
	for line := range strings.SplitSeq(terminaltest.ReadUntil(t, person, "END"), "\r\n") {
		if len(line) > columns && !strings.HasSuffix(line, url) {
			t.Errorf("%q is wider than the terminal", line)
		}
	}
}
