package cli

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// suggestCommands returns the paths of the commands that a user may have meant, best first. The
// first argument is not a subcommand of cmd.
func suggestCommands(cmd *cobra.Command, args []string) (paths []string) {
	// A user may call a group by its subject, as in "throng typescript check".
	groups := groupsAbout(cmd.Root(), args[0])
	if len(args) > 1 {
		for _, group := range groups {
			paths = append(paths, findByName(group, args[1])...)
		}
		if len(paths) > 0 {
			return paths
		}
	}

	paths = findByName(cmd, args[0])
	slices.SortStableFunc(paths, func(a, b string) int { // suggest the least nested command first
		return strings.Count(a, " ") - strings.Count(b, " ")
	})
	if len(paths) == 0 {
		for _, name := range cmd.SuggestionsFor(args[0]) {
			paths = append(paths, cmd.CommandPath()+" "+name)
		}
	}
	for _, group := range groups {
		isInGroup := func(path string) bool { return strings.HasPrefix(path, group.CommandPath()) }
		if group != cmd && !slices.ContainsFunc(paths, isInGroup) {
			paths = append(paths, group.CommandPath())
		}
	}
	return paths
}

// properNoun matches a capitalised word inside a sentence, with the character before its space.
var properNoun = regexp.MustCompile(`[^.]\s[A-Z]\w*`)

// groupsAbout returns the top-level groups whose help has a word as a proper noun in its first
// paragraph. Ordinary words, such as "show", occur in the help of unrelated groups.
func groupsAbout(root *cobra.Command, word string) (groups []*cobra.Command) {
	for _, c := range root.Commands() {
		summary, _, _ := strings.Cut(c.Long, "\n\n")
		isWord := func(match string) bool { return strings.EqualFold(match[2:], word) }
		nouns := properNoun.FindAllString(summary, -1)
		if c.HasAvailableSubCommands() && slices.ContainsFunc(nouns, isWord) {
			groups = append(groups, c)
		}
	}
	return groups
}

// findByName returns the paths of all visible descendants of cmd with the given name.
func findByName(cmd *cobra.Command, name string) (paths []string) {
	for _, c := range cmd.Commands() {
		if c.Hidden {
			continue
		}
		if c.Name() == name {
			paths = append(paths, c.CommandPath())
		}
		paths = append(paths, findByName(c, name)...)
	}
	return paths
}
