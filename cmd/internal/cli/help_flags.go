package cli

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/config"
)

// A FlagGroup is a part of a command's help that lists the flags of one subject.
type FlagGroup struct {
	Heading string
	Flags   []string // names without dashes, in the order of the list
	After   string   // optional paragraphs that follow the list
}

// GroupFlags makes cmd's help list its flags by subject. Each flag appears once, in the first group
// that names it. A flag that no group names, such as --help, appears in the first group.
//
// Call it after defining the flags. It panics if a group names a flag that cmd does not have.
func GroupFlags(cmd *cobra.Command, groups ...FlagGroup) {
	for _, group := range groups {
		for _, name := range group.Flags {
			if cmd.Flags().Lookup(name) == nil {
				panic(fmt.Sprintf("the help of %s names the unknown flag --%s", cmd.Name(), name))
			}
		}
	}
	cmd.SetHelpFunc(func(cmd *cobra.Command, _ []string) { printHelp(cmd, groups) })
}

// ConfigFlagGroups returns a group for each section of the configuration, with the flags that
// config.AddFlags defines for its keys.
func ConfigFlagGroups() []FlagGroup {
	var groups []FlagGroup
	for _, section := range config.Default().Sections() {
		group := FlagGroup{Heading: section.Title}
		for _, key := range section.Keys {
			group.Flags = append(group.Flags, key.Flag())
		}
		groups = append(groups, group)
	}
	return groups
}

// splitFlags returns the flags of each group, by the rules of GroupFlags.
func splitFlags(all *pflag.FlagSet, groups []FlagGroup) []*pflag.FlagSet {
	var sets []*pflag.FlagSet
	placed := map[string]bool{}
	place := func(set *pflag.FlagSet, f *pflag.Flag) {
		if !placed[f.Name] {
			placed[f.Name] = true
			set.AddFlag(f)
		}
	}
	for _, group := range groups {
		set := pflag.NewFlagSet(group.Heading, pflag.ContinueOnError)
		set.SortFlags = false
		for _, name := range group.Flags {
			place(set, all.Lookup(name))
		}
		sets = append(sets, set)
	}
	all.VisitAll(func(f *pflag.Flag) { place(sets[0], f) })
	return sets
}
