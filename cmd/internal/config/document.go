package config

import (
	"fmt"
	"strconv"
	"strings"
)

// YAML renders c as a configuration file, with a comment describing each key.
func (c *Config) YAML() string {
	var b strings.Builder
	b.WriteString("# Throng node configuration.\n#\n# Each key is also an environment variable " +
		"and a flag of throng serve:\n# client_addr is THRONG_CLIENT_ADDR and --client-addr. " +
		"Flags override the\n# environment, which overrides this file. Omitted keys use their " +
		"defaults.\n# Keys marked (reload) take effect on SIGHUP, without a restart.\n")
	for _, s := range c.Sections() {
		fmt.Fprintf(&b, "\n# ---- %s ----\n", s.Title)
		for _, k := range s.Keys {
			b.WriteByte('\n')
			for _, line := range wrapped(k.comment(), 78) {
				b.WriteString("# " + line + "\n")
			}
			fmt.Fprintf(&b, "%s: %s\n", k.Name, k.yaml())
		}
	}
	return b.String()
}

// ChangedYAML renders the keys that differ from their defaults as a configuration file.
func (c *Config) ChangedYAML() string {
	var b strings.Builder
	for _, k := range c.Keys() {
		if k.Text() != k.Default() {
			fmt.Fprintf(&b, "%s: %s\n", k.Name, k.yaml())
		}
	}
	return b.String()
}

// comment returns the key's description for the generated YAML file.
func (k *Key) comment() string {
	s := strings.ReplaceAll(k.Doc, "`", "")
	if within := k.Range(); within != "" {
		s += ": " + within
	}
	if k.Reloadable {
		s += " (reload)"
	}
	return s
}

// yaml formats the value for a YAML file. YAML accepts the escapes of strconv.QuoteToASCII.
func (k *Key) yaml() string {
	switch v := k.value.(type) {
	case *text, *path:
		return strconv.QuoteToASCII(k.Text())
	case *list:
		quoted := make([]string, len(*v.at))
		for i, t := range *v.at {
			quoted[i] = strconv.QuoteToASCII(t)
		}
		return "[" + strings.Join(quoted, ", ") + "]"
	}
	return k.Text()
}

// wrapped splits text at spaces into lines of at most the given length in bytes. Long words are not
// split.
func wrapped(text string, most int) (lines []string) {
	line := ""
	for word := range strings.FieldsSeq(text) {
		if line != "" && len(line)+1+len(word) > most {
			lines, line = append(lines, line), ""
		}
		if line != "" {
			line += " "
		}
		line += word
	}
	return append(lines, line)
}

// markdownHead is the introduction of the reference page. Each ' becomes a backquote.
const markdownHead = `# Configuration

This page lists every configuration key with its default. See also
[How to configure a node](../operate/configure.md).
'throng config doc' prints a starter file, and 'throng config show --origin'
prints the effective configuration. 'make generate' generates this page.

Each key can be set in the YAML file ('client_addr'), in the environment
('THRONG_CLIENT_ADDR') or with a flag ('--client-addr'). Write sizes as '65536',
'64KiB' or '1GiB', and durations as '90s' or '1h30m'. Lists are YAML sequences
in the file and comma-separated elsewhere. Keys marked *reload* take effect on
SIGHUP, without a restart. Keys that end in '_file' take a file name, never the
secret itself.
`

// Markdown returns the configuration reference page.
func Markdown() string {
	var b strings.Builder
	b.WriteString(strings.ReplaceAll(markdownHead, "'", "`"))
	for _, s := range Default().Sections() {
		fmt.Fprintf(&b, "\n## %s\n\n", s.Title)
		b.WriteString("| key | default | values | meaning |\n| --- | --- | --- | --- |\n")
		for _, k := range s.Keys {
			fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n",
				k.Name, k.defaultCell(), cell(k.accepted()), cell(k.meaning()))
		}
	}
	return b.String()
}

func (k *Key) defaultCell() string {
	if d := k.Default(); d != "" {
		return "`" + d + "`"
	}
	return ""
}

// accepted describes the values that the key accepts.
func (k *Key) accepted() string {
	within := k.Range()
	if within == "" {
		return k.Type()
	}
	if _, isText := k.value.(*text); isText {
		return within
	}
	return k.Type() + ", " + within
}

func (k *Key) meaning() string {
	s := strings.ReplaceAll(k.Doc, "`", "")
	if k.Reloadable {
		s += "; *reload*"
	}
	return s
}

// cell escapes text for a Markdown table.
func cell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;").Replace(text)
}
