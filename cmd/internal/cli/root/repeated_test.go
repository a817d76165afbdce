package root

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/netio/admin"
)

// refusingFlags lists the flags that choose whose data a command changes, besides derivedUserFlags. Adding a
// released flag breaks the scripts that override it.
const refusingFlags = `
admin damage restore --players
admin damage reverse --players
admin gift send --everyone
admin gift send --list
admin match end --version
admin match settle --all
admin recovery send-reset --email
admin storage delete --global
admin storage delete --user
admin storage put --global
admin storage put --user
admin unsettled discard --all
admin unsettled discard --kind
admin unsettled retry --all
admin unsettled retry --kind
admin user move-login --login
`

// TestRepeatedFlags gives every flag of every command two different values.
func TestRepeatedFlags(t *testing.T) {
	root := newRoot(versionInfo{}, nil)
	var refusing []string
	for _, cmd := range disarm(root) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if repeatIsRefused(t, cmd, f) {
				refusing = append(refusing, strings.TrimPrefix(cmd.CommandPath(), "throng ")+" --"+f.Name)
			}
		})
	}
	slices.Sort(refusing)
	want := append(strings.Split(strings.TrimSpace(refusingFlags), "\n"), derivedUserFlags()...)
	slices.Sort(want)
	if !slices.Equal(refusing, want) {
		t.Errorf("these flags refuse a second value:\n%s\n\nwant:\n%s",
			strings.Join(refusing, "\n"), strings.Join(want, "\n"))
	}
}

// readingFlags lists the flags that choose whose data a command only reads. It leaves out derived commands.
const readingFlags = `
admin storage get --user
admin storage list --user
`

// Marking a flag after its release would break scripts, so a new one must be sorted into one of the lists at once.
func TestFlagsThatChoosePlayersAreListed(t *testing.T) {
	listed := strings.Split(refusingFlags+readingFlags, "\n")
	for _, r := range admin.Routes {
		if r.Operation != nil {
			listed = append(listed, derivedUserFlag(r.Name))
		}
	}
	for _, cmd := range disarm(newRoot(versionInfo{}, nil)) {
		command := strings.TrimPrefix(cmd.CommandPath(), "throng ")
		for _, name := range []string{"user", "users", "player", "players"} {
			flag := command + " --" + name
			isAdmin := strings.HasPrefix(command, "admin ")
			if isAdmin && cmd.Flags().Lookup(name) != nil && !slices.Contains(listed, flag) {
				t.Errorf("%s: call cli.MarkChoosesPlayers and add it to refusingFlags, or add it to readingFlags", flag)
			}
		}
	}
}

func derivedUserFlag(operation string) string {
	return "admin " + strings.NewReplacer(".", " ", "_", "-").Replace(operation) + " --user"
}

// derivedUserFlags returns the --user flags of the commands that are derived from changing operations. They are not
// in refusingFlags, so that a new feature need not edit this file.
func derivedUserFlags() (all []string) {
	for _, r := range admin.Routes {
		if r.Operation == nil || !r.Changes {
			continue
		}
		if _, found := r.Request.FieldByName("User"); found {
			all = append(all, derivedUserFlag(r.Name))
		}
	}
	return all
}

// disarm returns the commands under parent, which from now on only parse and check their flags.
func disarm(parent *cobra.Command) (all []*cobra.Command) {
	for _, cmd := range parent.Commands() {
		cmd.Args = cobra.ArbitraryArgs
		cmd.PreRunE = nil
		cmd.RunE = func(cmd *cobra.Command, _ []string) error {
			for _, text := range cli.FlagWarnings(cmd) {
				fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
			}
			return nil
		}
		all = append(all, cmd)
		all = append(all, disarm(cmd)...)
	}
	return all
}

// repeatIsRefused runs cmd with f in front of the subcommand, and again after it. Unless that is a usage error, the
// last value must be used. The whole output must be one warning, which shows no value.
func repeatIsRefused(t *testing.T, cmd *cobra.Command, f *pflag.Flag) bool {
	first, last := twoValues(t, f)
	want := f.Value.String()
	args := strings.Fields(cmd.CommandPath())
	args[0] = "--" + f.Name + "=" + first
	args = append(args, "--"+f.Name+"="+last)

	var stdout, stderr strings.Builder
	root := cmd.Root()
	root.SetOut(&stdout)
	root.SetErr(&stderr)
	setArgs(root, args)
	err := root.Execute()
	f.Changed = false // or it could conflict with the next flag
	if exit.IsUsage(err) && strings.Contains(err.Error(), "chooses whose data is changed") {
		return true
	}

	warning := "warning: --" + f.Name + " is given more than once: only the last value is used\n"
	if _, isSlice := f.Value.(pflag.SliceValue); isSlice || config.IsListFlag(f) {
		warning = ""
	} else if got := f.Value.String(); got != want {
		t.Errorf("%q: the value is %q, want %q", args, got, want)
	}
	if err != nil || stdout.Len() > 0 || stderr.String() != warning {
		t.Errorf("%q: %v, printed %q and %q, want only %q on stderr", args, err, &stdout, &stderr, warning)
	}
	return false
}

// twoValues returns two different values that f accepts, and leaves f set to the last.
func twoValues(t *testing.T, f *pflag.Flag) (first, last string) {
	for _, pair := range [][2]string{{"1", "0"}, {"2h", "1h"}, {"postgres://me:secret@a/db", "postgres://b/db"}} {
		if f.Value.Set(pair[0]) == nil && f.Value.Set(pair[1]) == nil {
			return pair[0], pair[1]
		}
	}
	t.Fatalf("--%s accepts none of the test's values: add a pair", f.Name)
	return "", ""
}
