package root

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/config"
)

// commandJSON is a command in the output of throng describe.
type commandJSON struct {
	Path    string     `json:"path"`    // such as "throng bench peer"
	Heading string     `json:"heading"` // in the parent's help; empty in a short list
	Short   string     `json:"short"`
	Long    string     `json:"long"`
	Usage   string     `json:"usage"`
	Example string     `json:"example"`
	Flags   []flagJSON `json:"flags"`
}

// flagJSON is a flag of a command.
type flagJSON struct {
	Name      string `json:"name"`
	Shorthand string `json:"shorthand"`
	Value     string `json:"value"` // placeholder for the argument; empty if there is none
	Default   string `json:"default"`
	Help      string `json:"help"`
	Section   string `json:"section"` // set only if the flag sets a configuration key
}

// newDescribe returns the hidden command that docs/reference/commands.md is generated from.
func newDescribe() *cobra.Command {
	return &cobra.Command{
		Use: "describe", Hidden: true, Args: cli.NoArgs,
		Short:   "Describe all commands and their flags",
		Long:    "Describe all commands and their flags as JSON, for generating the reference.",
		Example: "  throng describe",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return cli.PrintIndentedJSON(cmd.OutOrStdout(), described(cmd.Root()))
		},
	}
}

// described returns descriptions of cmd and all its visible subcommands, in the help's order.
func described(cmd *cobra.Command) []commandJSON {
	out := []commandJSON{{
		Path: cmd.CommandPath(), Short: cmd.Short, Long: cmd.Long, Usage: cmd.UseLine(),
		Heading: cmd.GroupID, Example: cmd.Example, Flags: describedFlags(cmd.Flags()),
	}}
	for _, c := range cli.Listed(cmd) {
		if c.IsAvailableCommand() {
			out = append(out, described(c)...)
		}
	}
	return out
}

// describedFlags describes a command's flags, with the configuration keys last, in section order.
func describedFlags(flags *pflag.FlagSet) []flagJSON {
	keys := keyFlags(flags)
	out := []flagJSON{}
	flags.VisitAll(func(f *pflag.Flag) {
		isKey := slices.ContainsFunc(keys, func(k flagJSON) bool { return k.Name == f.Name })
		if !isKey && f.Name != "help" && !f.Hidden {
			out = append(out, describedFlag(f, ""))
		}
	})
	return append(out, keys...)
}

// keyFlags describes the flags that set configuration keys. It returns nil unless the command has a
// flag for every key, because other commands have unrelated flags that merely share a key's name.
func keyFlags(flags *pflag.FlagSet) (out []flagJSON) {
	for _, s := range config.Default().Sections() {
		for _, k := range s.Keys {
			f := flags.Lookup(k.Flag())
			if f == nil {
				return nil
			}
			out = append(out, describedFlag(f, s.Title))
		}
	}
	return out
}

func describedFlag(f *pflag.Flag, section string) flagJSON {
	value, help := pflag.UnquoteUsage(f)
	out := flagJSON{
		Name: f.Name, Shorthand: f.Shorthand, Value: value, Help: help, Section: section,
	}
	if f.DefValue != "[]" && f.DefValue != "false" {
		out.Default = f.DefValue
	}
	return out
}
