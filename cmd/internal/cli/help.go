package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/thronggrid/throng/grid/manual"
)

// PrintHelp is the help function of all commands. It has Cobra's layout, but keeps the order of
// AddCommands, and wraps the descriptions of flags on a terminal.
func PrintHelp(cmd *cobra.Command, _ []string) {
	printHelp(cmd, []FlagGroup{{Heading: "Flags"}})
}

func printHelp(cmd *cobra.Command, groups []FlagGroup) {
	var b strings.Builder
	fmt.Fprintln(&b, strings.TrimSpace(cmp.Or(cmd.Long, cmd.Short)))
	writeUsage(&b, cmd)
	writeCommands(&b, cmd)
	writeFlags(&b, cmd, groups)
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(&b, "\nUse \"%s [command] --help\" for more information about a command.\n",
			cmd.CommandPath())
	}
	fmt.Fprint(cmd.OutOrStdout(), manual.Pin(b.String()))
}

func writeUsage(w io.Writer, cmd *cobra.Command) {
	fmt.Fprintln(w, "\nUsage:")
	if cmd.Runnable() {
		fmt.Fprintf(w, "  %s\n", cmd.UseLine())
	}
	if cmd.HasAvailableSubCommands() {
		fmt.Fprintf(w, "  %s [command]\n", cmd.CommandPath())
	}
	if len(cmd.Aliases) > 0 {
		fmt.Fprintf(w, "\nAliases:\n  %s\n", cmd.NameAndAliases())
	}
	if cmd.HasExample() {
		fmt.Fprintf(w, "\nExamples:\n%s\n", cmd.Example)
	}
}

func writeCommands(w io.Writer, parent *cobra.Command) {
	previous := ""
	for _, cmd := range Listed(parent) {
		heading := cmp.Or(cmd.GroupID, "Available Commands")
		if heading != previous {
			fmt.Fprintf(w, "\n%s:\n", heading)
			previous = heading
		}
		fmt.Fprintf(w, "  %-*s %s\n", cmd.NamePadding(), cmd.Name(), cmd.Short)
	}
}

func writeFlags(w io.Writer, cmd *cobra.Command, groups []FlagGroup) {
	columns := terminalColumns(cmd.OutOrStdout())
	for i, flags := range splitFlags(cmd.Flags(), groups) {
		if flags.HasAvailableFlags() {
			fmt.Fprintf(w, "\n%s:\n", groups[i].Heading)
		}
		for line := range strings.Lines(flags.FlagUsages()) {
			line = strings.Replace(line, switchValues, strings.Repeat(" ", len(switchValues)), 1)
			fmt.Fprint(w, wrapFlag(line, columns))
		}
		if groups[i].After != "" {
			fmt.Fprintf(w, "\n%s\n", groups[i].After)
		}
	}
}

// switchValues is what pflag prints after its own boolean flags, but not after the configuration's.
const switchValues = "[=true|false]"

// descriptionColumnsMin is the narrowest column into which a flag's description is wrapped.
const descriptionColumnsMin = 24

// flagColumn matches a flag's name and value, with the padding before its description.
var flagColumn = regexp.MustCompile(`^ *\S.*? {3,}`)

// wrapFlag wraps a flag's line of help, if there is room. It replaces pflag's wrapping, which stops
// at the first word that is wider than the column, such as a URL.
func wrapFlag(line string, columns int) string {
	name := flagColumn.FindString(line)
	room := columns - len(name)
	if room < descriptionColumnsMin {
		return line
	}
	var lines []string
	for word := range strings.FieldsSeq(line[len(name):]) {
		last := len(lines) - 1
		if last >= 0 && len(lines[last])+1+len(word) <= room {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return name + strings.Join(lines, "\n"+strings.Repeat(" ", len(name))) + "\n"
}

// terminalColumns returns the width of w, or 0 if it is not a terminal. A pipe thus gets each flag
// on one line, so that grep finds the whole description.
func terminalColumns(w io.Writer) int {
	file, isFile := w.(*os.File)
	if !isFile {
		return 0
	}
	columns, _, err := term.GetSize(int(file.Fd()))
	if err != nil {
		return 0
	}
	return columns
}
