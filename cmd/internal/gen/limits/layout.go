package main

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/cmd/internal/config"
)

// layout is the parsed form of groups.yaml.
type layout struct {
	Groups []struct {
		Title  string `yaml:"title"`
		Limits []line `yaml:"limits"`
	} `yaml:"groups"`
	None     []string `yaml:"none"`
	Internal []string `yaml:"internal"`

	Sections map[string]string `yaml:"sections"`
	Keys     map[string]string `yaml:"keys"`
}

// line is the groups.yaml entry for one limit, which becomes a table row.
type line struct {
	Limit  string `yaml:"limit"`
	Bounds string `yaml:"bounds"`
	Unit   string `yaml:"unit"`
	Hit    string `yaml:"hit"`
}

func readLayout(source []byte) (*layout, error) {
	l := &layout{}
	d := yaml.NewDecoder(bytes.NewReader(source))
	d.KnownFields(true)
	return l, d.Decode(l)
}

// missing returns the limit constants that groups.yaml does not list.
func (l *layout) missing(found map[string]limit) []string {
	rest := maps.Clone(found)
	for _, name := range l.None {
		delete(rest, name)
	}
	for _, g := range l.Groups {
		for _, line := range g.Limits {
			delete(rest, line.Limit)
		}
	}
	return slices.Sorted(maps.Keys(rest))
}

// tables renders a Markdown table for each group of limits in groups.yaml.
func (l *layout) tables(found map[string]limit) (string, error) {
	var b strings.Builder
	for _, g := range l.Groups {
		head := "\n### " + g.Title + "\n\n| applies to | limit | if exceeded |\n" +
			"| --- | --- | --- |\n"
		for _, line := range g.Limits {
			row, err := line.row(found)
			if err != nil {
				return "", err
			}
			covers := func(prefix string) bool { return strings.HasPrefix(line.Limit, prefix) }
			if !slices.ContainsFunc(l.Internal, covers) {
				b.WriteString(head + row)
				head = ""
			}
		}
	}
	for _, name := range l.None {
		if _, ok := found[name]; !ok {
			return "", fmt.Errorf("there is no constant %s: remove the entry", name)
		}
	}
	return strings.TrimPrefix(b.String(), "\n"), nil
}

func (n *line) row(found map[string]limit) (string, error) {
	f, ok := found[n.Limit]
	if !ok {
		return "", fmt.Errorf("there is no constant %s: remove or correct the entry", n.Limit)
	}
	if f.unknown {
		return "", fmt.Errorf("the value of %s cannot be evaluated: write it as a number", n.Limit)
	}
	bounds := cmp.Or(n.Bounds, f.comment)
	bounds = strings.NewReplacer("the maximum number of ", "", "the maximum size of ", "").
		Replace(bounds)
	if bounds == "" {
		return "", fmt.Errorf("%s has no comment: add one that describes the limit", n.Limit)
	}
	name := n.Limit[strings.LastIndexByte(n.Limit, '.')+1:]
	value := f.human(name)
	if n.Unit == "µs" {
		value = span(time.Duration(f.value) * time.Microsecond)
	}
	if strings.HasSuffix(name, "Min") {
		value = "at least " + value
	}
	return fmt.Sprintf("| %s | %s | %s |\n", bounds, value, linked(n.Hit)), nil
}

// codeName matches error code names such as NOT_FOUND.
var codeName = regexp.MustCompile(`\b([A-Z]+(_[A-Z]+)+|[A-Z]{4,})\b`)

// linked turns the error codes in text into links.
func linked(text string) string {
	return codeName.ReplaceAllStringFunc(text, func(name string) string {
		if name == "HTTP" {
			return name
		}
		return fmt.Sprintf("[%s](errors.md#%s)", name, strings.ToLower(name))
	})
}

// human formats the limit's value with a unit, such as KiB or minutes.
func (f *limit) human(name string) string {
	switch {
	case f.timed:
		return span(time.Duration(f.value))
	case !strings.Contains(name, "Bytes"):
		return grouped(f.value)
	}
	for _, u := range []struct {
		name string
		size int64
	}{{"MiB", 1 << 20}, {"KiB", 1 << 10}} {
		if f.value >= 4*u.size && f.value%u.size == 0 || f.value == u.size {
			return fmt.Sprintf("%d %s", f.value/u.size, u.name)
		}
	}
	return grouped(f.value) + " bytes"
}

// grouped formats n with thousands separators.
func grouped(n int64) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// span formats d in the largest unit that divides it evenly.
func span(d time.Duration) string {
	for _, u := range []struct {
		name string
		size time.Duration
	}{{"day", 24 * time.Hour}, {"hour", time.Hour}, {"minute", time.Minute}} {
		if n := d / u.size; n > 0 && d%u.size == 0 {
			if n == 1 {
				return "1 " + u.name
			}
			return fmt.Sprintf("%s %ss", grouped(int64(n)), u.name)
		}
	}
	return d.String()
}

// keyTables renders one table for each configuration section that contains limits.
func (l *layout) keyTables() (string, error) {
	var b strings.Builder
	named := 0
	for _, s := range config.Default().Sections() {
		title, limits := l.Sections[s.Title]
		if !limits {
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "### %s\n\n| key | if exceeded |\n| --- | --- |\n", title)
		for _, k := range s.Keys {
			hit, ok := l.Keys[k.Name]
			if !ok {
				return "", fmt.Errorf("add %s to keys, with the effect of exceeding it", k.Name)
			}
			named++
			fmt.Fprintf(&b, "| `%s` | %s |\n", k.Name, linked(hit))
		}
	}
	if named != len(l.Keys) {
		return "", fmt.Errorf("keys has %d entries but only %d are known limits: remove the rest",
			len(l.Keys), named)
	}
	return b.String(), nil
}
