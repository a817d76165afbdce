package main

import "strings"

// head is the page's introduction, with ' in place of each backquote.
const head = `# Commands

'throng' is a single binary that contains the server and its tools. This page lists its commands.
Add '--help' to any of them for its description, flags and examples. 'throng serve' has a flag for
every [configuration key](configuration.md), such as '--client-addr' for 'client_addr'.

Every command writes its result to stdout, and logs and progress to stderr. '-o json'
prints the result as JSON with stable field names. 'throng completion bash' (or zsh, fish,
powershell) prints a shell completion script.

- **Times** are written as '2027-03-01T04:00:00Z', as a date (midnight in UTC), or as a duration
  such as '30m' or '2d'. A time without a zone, such as the console's '2027-03-01 04:00:00', is in
  the zone of the machine that runs the command. The command prints how it read such a time.
- **Two different values** for a flag that takes one are an error. The last value wins, with a
  warning, for '--http-addr', '--admin-token-file' and '-o', and in 'serve', 'config', 'cluster',
  'demo' and 'bench'.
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

## All commands

| Command | Purpose and subcommands |
| --- | ---`

// page renders a row for each command directly below throng or throng admin, with its subcommands.
// It omits throng itself, which is the first.
func page(commands []command) string {
	text, parent, separator := strings.ReplaceAll(head, "'", "`"), "", ""
	for _, c := range commands[1:] {
		usage := strings.NewReplacer(" [flags]", "", "|", `\|`).Replace(c.Usage)
		if rest, below := strings.CutPrefix(usage, parent+" "); below && parent != "throng admin" {
			text, separator = text+separator+"`"+rest+"`", ", "
		} else {
			text, parent, separator = text+" |\n| `"+usage+"` | "+c.Short, c.Path, ": "
		}
	}
	return text + " |\n"
}
