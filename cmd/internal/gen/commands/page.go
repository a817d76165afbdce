package main

import (
	"fmt"
	"strings"
)

// head is the page's introduction, with ' in place of each backquote.
const head = `# Commands

'throng' is a single binary that contains the server and its tools. This page lists its commands
by task. Add '--help' to any of them for its description, flags and examples. 'throng serve' has a
flag for every [configuration key](configuration.md), such as '--client-addr' for 'client_addr'.

Every command writes its result to stdout, and logs and progress to stderr. '-o json'
prints the result as JSON with stable field names. 'throng completion bash' (or zsh, fish,
powershell) prints a shell completion script.

- **Times** are written as '2027-03-01T04:00:00Z', as a date (midnight in UTC), or as a duration
  such as '30m' or '2d'. A time without a zone, such as the console's '2027-03-01 04:00:00', is in
  the zone of the machine that runs the command. The command prints how it read such a time.
- **A repeated flag** uses its last value, with a warning on stderr if the values differ. A flag
  that takes a list collects all its values. Two values are an error only if they choose whose data
  the command changes, such as '--user' of 'admin storage delete' or '--list' of 'admin gift send'.
- **Commands that change many players** ask for confirmation on a terminal. '--yes' skips that.

| exit code | description |
| --- | --- |
| 0 | success |
| 1 | the operation or a check failed |
| 2 | the command line or the configuration is invalid |
| 3 | 'throng admin status' or 'check': the cluster is available, but with reduced redundancy |
| 4 | 'throng admin status', 'check' or 'verify': some data is unavailable, or replicas differ |
| 74 | the disk failed or its data is corrupt; check the disk before restarting |
| 130 | interrupted by Ctrl-C; other signals give 128 plus the signal number |

A crash terminates the process with a signal. As PID 1 in a container it exits with code 2 instead,
so [use an init process](../operate/configure.md#exit-codes).
`

// page renders a section for each command whose subcommands are grouped by task.
func page(commands []command) string {
	var b strings.Builder
	b.WriteString(strings.ReplaceAll(head, "'", "`"))
	for _, parent := range commands {
		if isGrouped(commands, parent) {
			writeSection(&b, commands, parent)
		}
	}
	return b.String()
}

// writeSection writes a table for each heading in parent's help.
func writeSection(b *strings.Builder, commands []command, parent command) {
	fmt.Fprintf(b, "\n## %s\n", parent.Path)
	heading := ""
	for _, c := range children(commands, parent) {
		if c.Heading != heading {
			heading = c.Heading
			fmt.Fprintf(b, "\n### %s\n\n", heading)
			b.WriteString("| Command | Purpose and subcommands |\n| --- | --- |\n")
		}
		fmt.Fprintf(b, "| `%s` | %s%s |\n", usage(c), c.Short, subcommands(commands, c))
	}
}

// subcommands returns the end of parent's row: its subcommands, or a link to its section.
func subcommands(commands []command, parent command) string {
	if isGrouped(commands, parent) {
		return fmt.Sprintf(": [see below](#%s)", strings.ReplaceAll(parent.Path, " ", "-"))
	}
	var names []string
	for _, c := range commands {
		if strings.HasPrefix(c.Path, parent.Path+" ") {
			names = append(names, "`"+strings.TrimPrefix(usage(c), parent.Path+" ")+"`")
		}
	}
	if len(names) == 0 {
		return ""
	}
	return ": " + strings.Join(names, ", ")
}

// children returns the commands directly below parent.
func children(commands []command, parent command) []command {
	var found []command
	for _, c := range commands {
		name, below := strings.CutPrefix(c.Path, parent.Path+" ")
		if below && !strings.Contains(name, " ") {
			found = append(found, c)
		}
	}
	return found
}

func isGrouped(commands []command, parent command) bool {
	below := children(commands, parent)
	return len(below) > 0 && below[0].Heading != ""
}

// usage returns a command's name and arguments, escaped for a table.
func usage(c command) string {
	return strings.NewReplacer(" [flags]", "", "|", `\|`).Replace(c.Usage)
}
