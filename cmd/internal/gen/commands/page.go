package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/gen/generated"
)

// head is the page's introduction, with ' in place of each backquote.
const head = `# Commands

'throng' is a single binary that contains the server and its tools. 'make generate' builds this
page from the '--help' output of each command.

Every command writes its result to stdout, and logs and progress to stderr. '-o json'
prints the result as JSON with stable field names. 'throng completion bash' (or zsh, fish,
powershell) prints a shell completion script.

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
so [use an init process](../operate/service.md#exit-codes).

Flags that several commands have are described once, under [Shared flags](#shared-flags).

## All commands

`

// page renders the command reference. The first command is throng itself, which has no section.
func page(commands []command, sets []set) (string, error) {
	var b strings.Builder
	b.WriteString(strings.ReplaceAll(head, "'", "`"))
	paths := []string{commands[0].Path}
	commands = commands[1:]
	for _, c := range commands {
		paths = append(paths, c.Path)
		name := c.Path[strings.LastIndex(c.Path, " ")+1:]
		fmt.Fprintf(&b, "%s- [`%s`](#%s): %s\n",
			strings.Repeat("  ", c.depth()-1), name, anchor(c.Path), c.Short)
	}
	p := newProse(paths)
	b.WriteString("\n## Shared flags\n")
	parts := make([]help, len(sets))
	for i, s := range sets {
		var err error
		if parts[i], err = s.find(commands); err != nil {
			return "", err
		}
		fmt.Fprintf(&b, "\n### %s\n%s", s.name, parts[i].render(p))
	}
	for i := range commands {
		c := &commands[i]
		fmt.Fprintf(&b, "\n%s %s\n", strings.Repeat("#", min(1+c.depth(), 3)), c.Path)
		if o := c.original(commands); o != c {
			fmt.Fprintf(&b, "\nThe same as [`%s`](#%s).\n", o.Path, anchor(o.Path))
		} else {
			b.WriteString(c.section(p, sets, parts))
		}
	}
	return b.String(), nil
}

// anchor returns the link fragment of a heading.
func anchor(heading string) string { return strings.ToLower(strings.ReplaceAll(heading, " ", "-")) }

// section renders the documentation of one command. parts holds the help of each set.
func (c *command) section(p *prose, sets []set, parts []help) string {
	var b strings.Builder
	if c.arguments() != "" {
		fmt.Fprintf(&b, "\n```text\n%s\n```\n", c.Usage)
	}
	own := c.help()
	var links []string
	for i, s := range sets {
		if own.cut(parts[i]) {
			links = append(links, fmt.Sprintf("[%s](#%s)", s.name, anchor(s.name)))
		}
	}
	isKey := func(f flag) bool { return f.Section != "" }
	if slices.ContainsFunc(own.flags, isKey) {
		own.flags = slices.DeleteFunc(own.flags, isKey)
		links = append(links, "every [configuration key](configuration.md), "+
			"such as `--client-addr` for `client_addr`")
	}
	b.WriteString(own.render(p))
	if len(links) > 0 {
		b.WriteString("\nShared flags: " + strings.Join(links, ", ") + ".\n")
	}
	if example := dedent(c.Example); example != "" && example != c.Path {
		b.WriteString("\n```sh parsed\n" + example + "\n```\n")
	}
	return b.String()
}

// render returns the paragraphs and a list of the flags, each after an empty line.
func (h *help) render(p *prose) string {
	var b strings.Builder
	for _, text := range h.paragraphs {
		b.WriteString("\n" + p.paragraphs(text))
	}
	if len(h.flags) > 0 {
		b.WriteString("\n")
	}
	for _, f := range h.flags {
		name, value := "--"+f.Name, ""
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		if f.Value != "" {
			name += " " + f.Value
		}
		if f.Default != "" && !strings.Contains(f.Help, "(default") {
			value = " (default `" + f.Default + "`)"
		}
		fmt.Fprintf(&b, "- `%s`: %s%s\n", name, p.marked(f.Help), value)
	}
	return b.String()
}

// dedent removes the two-space indent from each line of an example.
func dedent(text string) string {
	return strings.TrimPrefix(strings.ReplaceAll(text, "\n  ", "\n"), "  ")
}

// prose converts terminal help text to Markdown.
type prose struct{ code *regexp.Regexp }

// newProse returns a converter that formats the given commands as code. It matches subcommands
// first, so that "throng admin status" is not cut short at "throng admin".
func newProse(paths []string) *prose {
	var commands []string
	for _, path := range paths[1:] {
		commands = append([]string{regexp.QuoteMeta(path) + `\b`}, commands...)
	}
	return &prose{regexp.MustCompile(strings.Join(append([]string{
		`'throng[^']*'`,
	}, append(commands,
		`--[a-z][a-z0-9-]*(?:=[a-z]+| 0)?`,
		`-o json`, `ulimit -n`,
		`<[a-z_-]+>(?:/[a-z]+(?:\.[a-z]+)*)?`, // a path such as <data-dir>/admin.token
		`\b[a-z]+(?:_[a-z]+)+\b`,
		`\$?\b[A-Z]+(?:_[A-Z]+)+\b`,
		`\b[a-z/-]+\.(?:keys?|token|unfinished|md)\b`,
		`/(?:livez|readyz|metrics)\b`,
	)...), "|"))}
}

// marked puts backquotes around commands, flags, keys and file names.
func (p *prose) marked(text string) string {
	return p.code.ReplaceAllStringFunc(text, func(code string) string {
		return "`" + strings.Trim(code, "'") + "`"
	})
}

// paragraphs rewraps help text and turns indented paragraphs into code blocks.
func (p *prose) paragraphs(text string) string {
	var out []string
	// make a list after a colon its own paragraph
	text = strings.ReplaceAll(text, ":\n  ", ":\n\n  ")
	for _, one := range strings.Split(text, "\n\n") {
		if strings.HasPrefix(one, "  ") {
			out = append(out, "```text\n"+dedent(one)+"\n```\n")
		} else {
			out = append(out, generated.Wrap(p.marked(one), "")+"\n")
		}
	}
	return strings.Join(out, "\n")
}
