// Package bench implements the command line of throng bench. The benchmarks themselves are in the
// top-level folder bench.
package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/bench/load"
	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/report"
	"github.com/thronggrid/throng/bench/runner"
	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/serverflags"
	"github.com/thronggrid/throng/shard"
)

const help = `Measure Throng's performance, verifying every reply along the way.

Each benchmark starts the servers it needs in a temporary directory and cleans up
afterwards, also after Ctrl-C. Progress goes to stderr and the report to stdout,
as a table or, with -o json, as one object. The exit code is 0 only if all checks
pass. A missed performance target is reported but is not an error.

Benchmarks ignore THRONG_CONFIG and all other settings in the environment, so they
cannot reach your game. --env passes on a variable.`

// New returns the bench command.
func New() *cobra.Command {
	group := cli.Group("bench", "Measure and check a server under load", help)
	group.Example = "  throng bench chat\n  throng bench crash --cycles 50 -o json"
	cli.AddCommands(group, "Get an overview, or compare with other servers", newAll(), newPeer())
	cli.AddCommands(group, "Measure a feature",
		newBoards(), newRatings(), newChat(), newPresence(), newSocial(), newMatch(),
		newTables(), newMatchmaker(), newScript(), newLua(), newConsole())
	cli.AddCommands(group, "Measure connections and capacity",
		newConnect(), newHTTP(), newTLS(), newScale(), newOverload(), newSoak(), newIdle())
	cli.AddCommands(group, "Check guarantees under faults",
		newCrash(), newDiskfull(), newResume(), newEvents(), newFailover(), newNemesis())
	cli.AddCommands(group, "Rehearse operations",
		newRolling(), newReshard(), newCheckpoint(), newImport(), newAged())
	// The benchmarks start these hidden commands as child processes.
	group.AddCommand(newTLSBare(), newRelayBare(), newFloor(), newFloorRelay(),
		newScaleLoad(), newScaleNode())
	return group
}

// command is the command line of one benchmark.
type command struct {
	*cobra.Command
	run    runner.Func
	config runner.Config
	output string
	checks []func() error // validate the parsed flags, in order
}

// newCommand returns a command with the flags that all benchmarks share. Each example holds the
// arguments that follow "throng bench NAME" in the help.
func newCommand(name string, run runner.Func, short, long string, examples ...string) *command {
	c := &command{run: run}
	for i, args := range examples {
		examples[i] = strings.TrimRight("  throng bench "+name+" "+args, " ")
	}
	c.Command = &cobra.Command{Use: strings.TrimPrefix(name, "peer "), Short: short, Long: long,
		Example: strings.Join(examples, "\n"), Args: cli.NoArgs, RunE: c.execute}
	cli.AddOutput(c.Command, &c.output)
	serverflags.AddDir(c.Command, &c.config.Own)
	serverflags.AddEnv(c.Command, &c.config.Variables)
	return c
}

// execute validates the flags, runs the benchmark and prints its report.
func (c *command) execute(cmd *cobra.Command, _ []string) (err error) {
	if err := cli.CheckOutput(c.output); err != nil {
		return err
	}
	for _, check := range c.checks {
		if err := check(); err != nil {
			return exit.AsUsage(err)
		}
	}
	if c.config.Program, err = os.Executable(); err != nil {
		return fmt.Errorf("find this program: %w", err)
	}
	if c.config.Shell, err = process.Isolate(c.config.Variables); err != nil {
		return exit.Usagef("--env: %w", err)
	}
	c.config.Progress = cmd.ErrOrStderr()
	c.config.Table = func(shards int) load.Table { return shard.NewTable(shards) }
	ctx, stop := cli.UntilSignal(cmd.Context())
	defer stop()
	run := func(ctx context.Context, r *runner.Runner) error {
		noteFlags(r.Report, cmd.Flags())
		return c.run(ctx, r)
	}
	r, err := runner.Do(ctx, cmd.Name(), c.config, run)
	if err != nil {
		return err
	}
	return printReport(cmd, c.output, r)
}

// noteFlags records all non-empty flag values in the report, including the defaults.
func noteFlags(r *report.Report, flags *pflag.FlagSet) {
	flags.VisitAll(func(f *pflag.Flag) {
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			items := list.GetSlice()
			if f.Name == "env" {
				items = variableNames(items)
			}
			value = strings.Join(items, ",")
		}
		if f.Hidden && !f.Changed {
			return
		}
		if value != "" && f.Name != "output" && f.Name != "help" {
			r.Env.Flags[f.Name] = value
		}
	})
}

// variableNames returns environment variables without their values, which may be passwords.
func variableNames(variables []string) (names []string) {
	for _, variable := range variables {
		name, _, _ := strings.Cut(variable, "=")
		names = append(names, name)
	}
	return names
}

func printReport(cmd *cobra.Command, output string, r *report.Report) error {
	write := r.WriteTable
	if output == "json" {
		write = r.WriteJSON
	}
	if err := write(cmd.OutOrStdout()); err != nil {
		return fmt.Errorf("print the report: %w", err)
	}
	if !r.OK {
		return errors.New("a check failed; see the report")
	}
	return nil
}
