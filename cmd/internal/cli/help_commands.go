package cli

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/spf13/cobra"
)

// positionKey is the annotation that records the order in which commands were added. Cobra itself
// keeps them in alphabetical order, unless a global variable is changed.
const positionKey = "position"

// AddCommands adds commands to parent, whose help lists them under a heading that names a task.
// Headings, and the commands under each, appear in the order in which they are added.
func AddCommands(parent *cobra.Command, heading string, commands ...*cobra.Command) {
	if !parent.ContainsGroup(heading) {
		parent.AddGroup(&cobra.Group{ID: heading, Title: heading + ":"})
	}
	for _, cmd := range commands {
		cmd.GroupID = heading
		Annotate(cmd, positionKey, strconv.Itoa(len(parent.Commands())))
		parent.AddCommand(cmd)
	}
}

// Annotate sets one of a command's annotations, and keeps the others.
func Annotate(cmd *cobra.Command, key, value string) {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[key] = value
}

// Listed returns the subcommands that parent's help lists, in the order of that list.
func Listed(parent *cobra.Command) []*cobra.Command {
	var listed []*cobra.Command
	for _, cmd := range parent.Commands() {
		if cmd.IsAvailableCommand() || cmd.Name() == "help" {
			listed = append(listed, cmd)
		}
	}
	slices.SortStableFunc(listed, func(a, b *cobra.Command) int {
		return cmp.Or(
			cmp.Compare(headingPosition(a), headingPosition(b)),
			cmp.Compare(position(a), position(b)))
	})
	return listed
}

// headingPosition is the sort key of a command's heading. Commands without one come last.
func headingPosition(cmd *cobra.Command) int {
	for i, group := range cmd.Parent().Groups() {
		if group.ID == cmd.GroupID {
			return i
		}
	}
	return math.MaxInt
}

// position is the sort key of a command under its heading. Cobra's own commands come last.
func position(cmd *cobra.Command) int {
	n, err := strconv.Atoi(cmd.Annotations[positionKey])
	if err != nil {
		return math.MaxInt
	}
	return n
}
