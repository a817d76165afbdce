package cli

import (
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/config"
)

func TestCheckFlags(t *testing.T) {
	for line, want := range map[string]string{
		"fix --user ann --user bob":             "--user takes one value, but is given more than once",
		"fix --user ann --user=ann":             "",
		"fix --version 2 --version 3":           "warning: --version is given more than once",
		"fix --from 1h --from=2h":               "warning: --from is given more than once",
		"--from 1h fix --from 2h":               "warning: --from is given more than once",
		"fix --version 2 --version=2":           "",
		"fix --tester a --tester b":             "",
		"fix --version 2 -- --version 3":        "",
		"fix -o json --output table":            "warning: --output is given more than once",
		"fix --from 2027-03-01T04:00":           "warning: --from has no time zone",
		"run --shards 1 --shards 2":             "warning: --shards is given more than once",
		"run --script-env a=1 --script-env b=2": "",
		"list --prefix x":                       `no boards match --prefix "x"`,
		"list --prefix x -o json":               "",
		"list":                                  "",
	} {
		nothing := func(*cobra.Command, []string) {}
		fix := &cobra.Command{Use: "fix", Run: nothing}
		fix.Flags().Int("version", 0, "")
		fix.Flags().String("user", "", "")
		MarkChoosesPlayers(fix.Flags(), "user")
		fix.Flags().StringArray("tester", nil, "")
		TimeFlag(fix.Flags(), new(time.Time), "from", Ago, "")
		AddOutput(fix, new(string))
		run := &cobra.Command{Use: "run", Run: nothing}
		config.AddFlags(run.Flags())
		list := &cobra.Command{Use: "list",
			Run: func(c *cobra.Command, _ []string) { NoteNoMatch(c, "boards", "prefix") }}
		list.Flags().String("prefix", "", "")
		AddOutput(list, new(string))

		args := strings.Fields(line)
		root := &cobra.Command{SilenceUsage: true,
			PersistentPreRunE: func(c *cobra.Command, _ []string) error { return CheckFlags(c, args) }}
		root.AddCommand(fix, run, list)
		root.SetArgs(args)
		var stderr strings.Builder
		root.SetErr(&stderr)
		failed := root.Execute() != nil
		got := stderr.String()
		if !strings.Contains(got, want) || want == "" && got != "" || failed != strings.HasPrefix(want, "--") {
			t.Errorf("%s: failed: %v, printed %q, want %q", line, failed, got, want)
		}
	}
}

func TestEmptyFlagsSelectNothing(t *testing.T) {
	for line, refused := range map[string]bool{
		"admin --players=": true, "admin --board a --board=": true, "admin --board a --players b": false,
		"admin --reason=": false, "admin": false,
	} {
		admin := &cobra.Command{Use: "admin", Run: func(*cobra.Command, []string) {}}
		admin.Flags().String("players", "", "")
		admin.Flags().String("reason", "", "")
		admin.Flags().StringArray("board", nil, "")
		args := strings.Fields(line)
		root := &cobra.Command{SilenceUsage: true, SilenceErrors: true,
			PersistentPreRunE: func(c *cobra.Command, _ []string) error { return CheckFlags(c, args) }}
		root.AddCommand(admin)
		root.SetArgs(args)
		if err := root.Execute(); (err != nil) != refused {
			t.Errorf("%s: %v", line, err)
		}
	}
}
