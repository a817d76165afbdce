package cli

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
)

// LogsWarnings is the key of an annotation. It marks a command that logs FlagWarnings itself, in
// its log's format.
const LogsWarnings = "logs warnings"

// choosesPlayers is the key of the flag annotation that MarkChoosesPlayers sets.
const choosesPlayers = "chooses players"

type warningsKey struct{}

// MarkChoosesPlayers declares that the named flags choose whose data a command changes. CheckFlags
// then refuses two different values, because dropping one could change the wrong player's data.
// Do not mark other flags: scripts override a flag by repeating it.
//
// It panics if a flag is not defined.
func MarkChoosesPlayers(flags *pflag.FlagSet, names ...string) {
	for _, name := range names {
		if err := flags.SetAnnotation(name, choosesPlayers, nil); err != nil {
			panic(err)
		}
	}
}

// CheckFlags warns of flags in a parsed command line that may have been dropped or misread. A flag
// that takes one value uses its last one, unless it is marked with MarkChoosesPlayers. The messages
// name no values of repeated flags, which may be secret.
func CheckFlags(cmd *cobra.Command, args []string) error {
	if cmd.DisableFlagParsing {
		return nil
	}
	if err := checkNotEmpty(cmd); err != nil {
		return err
	}
	var warnings []string
	for _, name := range repeatedFlags(cmd.Flags(), args) {
		if _, refuses := cmd.Flags().Lookup(name).Annotations[choosesPlayers]; refuses {
			return exit.Usagef("--%s takes one value, but is given more than once: "+
				"it chooses whose data is changed, so give it only once", name)
		}
		warnings = append(warnings,
			fmt.Sprintf("--%s is given more than once: only the last value is used", name))
	}
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if v, is := f.Value.(*timeValue); is && v.local {
			warnings = append(warnings, fmt.Sprintf("--%s has no time zone, so it is read as "+
				"this machine's time: %s", f.Name, v.to.Local().Format(time.RFC3339)))
		}
	})
	if _, logs := cmd.Annotations[LogsWarnings]; logs {
		cmd.SetContext(context.WithValue(cmd.Context(), warningsKey{}, warnings))
		return nil
	}
	for _, text := range warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
	}
	return nil
}

// FlagWarnings returns the warnings of CheckFlags for a command that is marked with LogsWarnings.
func FlagWarnings(cmd *cobra.Command) []string {
	warnings, _ := cmd.Context().Value(warningsKey{}).([]string)
	return warnings
}

// checkNotEmpty refuses an empty value, as from an unset shell variable, for a flag that narrows an
// admin command. It would count as omitted, and so select every player, board or version.
func checkNotEmpty(cmd *cobra.Command) error {
	if !slices.Contains(strings.Fields(cmd.CommandPath()), "admin") {
		return nil
	}
	for _, name := range []string{
		"board", "collection", "function", "players", "role", "user", "version",
	} {
		f := cmd.Flags().Lookup(name)
		if f == nil || !f.Changed {
			continue
		}
		values := []string{f.Value.String()}
		if list, is := f.Value.(pflag.SliceValue); is {
			values = list.GetSlice()
		}
		if len(values) == 0 || slices.Contains(values, "") {
			return exit.Usagef("--%s is empty: give a value, or omit the flag", name)
		}
	}
	return nil
}

// repeatedFlags returns the names of the flags that take one value, but have different ones.
func repeatedFlags(flags *pflag.FlagSet, args []string) (names []string) {
	again := pflag.NewFlagSet("", pflag.ContinueOnError)
	again.SetOutput(io.Discard)
	again.AddFlagSet(flags)
	first := map[string]string{}
	// The arguments have been parsed once, so they are valid. ParseAll sets no value.
	_ = again.ParseAll(args, func(f *pflag.Flag, value string) error {
		earlier, seen := first[f.Name]
		if !seen {
			first[f.Name] = value
		} else if value != earlier && !takesList(f) && !slices.Contains(names, f.Name) {
			names = append(names, f.Name)
		}
		return nil
	})
	return names
}

// takesList reports whether a flag collects its values.
func takesList(f *pflag.Flag) bool {
	_, isSlice := f.Value.(pflag.SliceValue)
	return isSlice || config.IsListFlag(f)
}

// NoteNoMatch explains an empty list on standard error. It quotes each named flag that is set.
// The things are plural, such as "boards". It prints nothing for -o json or a later page.
func NoteNoMatch(cmd *cobra.Command, things string, flags ...string) {
	f := cmd.Flags()
	if format, _ := f.GetString("output"); format == "json" || f.Changed("cursor") {
		return
	}
	var filters []string
	for _, name := range flags {
		if f.Changed(name) {
			filters = append(filters, fmt.Sprintf("--%s %q", name, f.Lookup(name).Value))
		}
	}
	for _, word := range f.Args() {
		filters = append(filters, fmt.Sprintf("%q", word))
	}
	if len(filters) > 0 {
		fmt.Fprintf(cmd.ErrOrStderr(), "no %s match %s\n", things, strings.Join(filters, " "))
	}
}
