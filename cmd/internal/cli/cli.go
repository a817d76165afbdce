// Package cli provides the helpers that all commands share: command groups, help, argument
// validation, the -o flag, tables and signal handling.
package cli

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

// Group returns a parent command that only prints its help.
func Group(use, short, long string) *cobra.Command {
	return &cobra.Command{
		Use:   use,
		Short: short,
		Long:  long,
		Args:  NoArgs,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },

		SuggestionsMinimumDistance: 2,
	}
}

// NoArgs rejects positional arguments. For a parent command, the error suggests similar
// subcommands.
func NoArgs(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	if !cmd.HasSubCommands() {
		return exit.Usagef("unknown argument %q: %s takes only flags", args[0], cmd.CommandPath())
	}
	near := suggestCommands(cmd, args)
	if len(near) > 0 {
		return exit.Usagef("unknown command %q: did you mean '%s'?", args[0],
			strings.Join(near[:min(len(near), 6)], "' or '"))
	}
	return exit.Usagef("unknown command %q", args[0])
}

// Args requires exactly n positional arguments, and otherwise fails with the given usage message.
func Args(n int, message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) != n {
			return exit.Usagef("%s", message)
		}
		return nil
	}
}

// OptionalArg returns a validator that allows at most one argument, which must not be empty.
func OptionalArg(message string) cobra.PositionalArgs {
	return func(_ *cobra.Command, args []string) error {
		if len(args) > 1 || slices.Contains(args, "") {
			return exit.Usagef("%s", message)
		}
		return nil
	}
}

// OneFile requires exactly one argument, a file name.
func OneFile(cmd *cobra.Command, args []string) error {
	if len(args) != 1 || args[0] == "" {
		return exit.Usagef("%s takes exactly one file: %s", cmd.CommandPath(), cmd.UseLine())
	}
	return nil
}

// AddOutput adds the --output (-o) flag, which selects table or JSON output.
func AddOutput(cmd *cobra.Command, output *string) {
	cmd.Flags().StringVarP(output, "output", "o", "table", "output `format`: table or json")
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(
		[]cobra.Completion{"table", "json"}, cobra.ShellCompDirectiveNoFileComp)))
}

// CheckOutput validates the value of the -o flag.
func CheckOutput(output string) error {
	if output != "table" && output != "json" {
		return exit.Usagef("--output %q: want table or json", output)
	}
	return nil
}

// UntilSignal returns a context that is cancelled by SIGINT, SIGTERM or SIGHUP (unless SIGHUP is
// ignored, as under nohup). The context's cause carries the matching exit code. A second signal
// terminates the process immediately.
func UntilSignal(parent context.Context) (_ context.Context, stop func()) {
	signals := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) {
		signals = append(signals, syscall.SIGHUP)
	}
	got := make(chan os.Signal, 1)
	signal.Notify(got, signals...)
	ctx, end := context.WithCancelCause(parent)
	go func() {
		select {
		case s := <-got:
			end(exit.BySignal(s))
		case <-ctx.Done():
		}
		signal.Stop(got)
	}()
	return ctx, func() {
		signal.Stop(got)
		end(nil)
	}
}

// Confirm prompts the user and returns an error unless the answer is "yes". A command that calls it
// must offer a --yes flag for scripts.
func Confirm(cmd *cobra.Command, question string) error {
	fmt.Fprint(cmd.ErrOrStderr(), question+" Type yes: ")
	answer, _ := bufio.NewReader(cmd.InOrStdin()).ReadString('\n')
	if strings.TrimSpace(answer) != "yes" {
		return errors.New("not confirmed, so nothing was changed; use --yes in scripts")
	}
	return nil
}

// OnTerminal reports whether a command's standard input is a terminal.
func OnTerminal(cmd *cobra.Command) bool {
	in, isFile := cmd.InOrStdin().(*os.File)
	return isFile && term.IsTerminal(int(in.Fd()))
}

// ConfirmOnTerminal is like Confirm, but does not prompt without a terminal. It is for commands
// that scripts already run without --yes.
func ConfirmOnTerminal(cmd *cobra.Command, question string) error {
	if !OnTerminal(cmd) {
		return nil
	}
	return Confirm(cmd, question)
}
