package dump

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

// TestRefuses checks that 'throng dump' rejects paths that hold no Throng data, and leaves them unchanged.
func TestRefuses(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "file")
	if err := os.WriteFile(file, []byte("a foreign file"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{filepath.Join(dir, "nothing")}, exit.Failed, "no such file"},
		{[]string{file}, exit.Failed, "not a recognized file"},
		{[]string{dir}, exit.Failed, "not a recognized directory"},
		{[]string{t.TempDir()}, exit.Failed, "is empty"},
		{[]string{"/dev/null"}, exit.Failed, "neither a file nor a directory"},
		{[]string{}, exit.Usage, "takes exactly one file"},
		{[]string{"--limit", "-1", file}, exit.Usage, "--limit"},
		{[]string{"--slot", "4096", file}, exit.Usage, "0 to 4095"},
		{[]string{"--entries", "9-7", file}, exit.Usage, "such as 700-800"},
		{[]string{"--entries", "x", file}, exit.Usage, "such as 700-800"},
		{[]string{"-o", "yaml", file}, exit.Usage, "want table or json"},
	} {
		var out strings.Builder
		cmd := New()
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(c.args)
		cmd.SetOut(&out)
		err := cmd.Execute()
		if exit.Code(err) != c.code || !strings.Contains(fmt.Sprint(err), c.want) || out.Len() > 0 {
			t.Errorf("throng dump %q said %q and ended with %v, want %q", c.args, &out, err, c.want)
		}
	}
	if after, err := os.ReadDir(dir); err != nil || len(after) != 1 {
		t.Errorf("there is more now: %v, %v", after, err)
	}
}
