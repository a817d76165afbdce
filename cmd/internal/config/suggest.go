package config

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/thronggrid/throng/cmd/internal/config/nakama"
	"github.com/thronggrid/throng/cmd/internal/spelling"
)

// NameBytesMax is the maximum length of a name for which Nearest makes a suggestion.
const NameBytesMax = 64

// unknownKey returns the Mistake for an unknown key in the file.
func unknownKey(e entry, names []Known) Mistake {
	name := shortened(e.key)
	if hint := nakama.Hint(e.key, e.origin.spell); hint != "" {
		return e.origin.lineMistake("unknown key %q: %s", name, hint)
	}
	if near := Suggest(e.key, names); near != "" {
		return e.origin.lineMistake("unknown key %q: did you mean %s?", name, near)
	}
	return e.origin.lineMistake("unknown key %q: 'throng config doc' lists all keys", name)
}

// unknownVariable returns the Mistake for an unknown THRONG_ variable.
func unknownVariable(variable, key string, names []Known) Mistake {
	o := Origin{Source: FromEnvironment}
	m := Mistake{Origin: o, At: shortened(variable)}
	m.Text = " is not a known variable: unset it, or see 'throng config doc' for all keys"
	if hint := nakama.Hint(key, o.spell); hint != "" {
		m.Text = " is not a known variable: " + hint
	} else if near := Suggest(key, append(slices.Clone(names), Known{Name: "config"})); near != "" {
		m.Text = fmt.Sprintf(" is not a known variable: did you mean %s?", o.spell(near))
	}
	return m
}

// NakamaFlagHint explains what replaces one of Nakama's flags. It returns "" for other names.
func NakamaFlagHint(name string) string { return nakama.Hint(name, Origin{}.spell) }

// nestedKeys returns the error text for a key whose value is a mapping. If that is a section of
// Nakama's configuration, the text has a line of advice for each key.
func nestedKeys(section string, mapping *yaml.Node) string {
	var hints strings.Builder
	for i := 0; i < min(len(mapping.Content), 2*listedMax); i += 2 {
		name := section + "." + mapping.Content[i].Value
		if hint := nakama.Hint(name, Origin{Source: FromFile}.spell); hint != "" {
			hints.WriteString("\n    " + hint)
		}
	}
	if nakama.IsSection(section) {
		return ": " + nakama.Hint(section, nil) + hints.String()
	}
	return " has nested keys, but all keys are flat: remove the indentation"
}

// typoEditsMax is the number of letters by which an obvious typing error differs from a name.
const typoEditsMax = 2

// Known is a valid key or flag.
type Known struct {
	Name string
	Doc  string
}

// plainName makes the spellings of keys and flags comparable.
func plainName(name string) string {
	return strings.NewReplacer("-", "_", ".", "_").Replace(strings.ToLower(name))
}

// Suggest returns the known name that a user may have meant by an unknown one, or "".
//
// A user who guesses a name often gets its end right, and calls the subject by another word, as in
// postgresql_url for database_url. So unless the name looks like a typing error, Suggest prefers
// the shortest name that has the same end, and whose description mentions the first word.
func Suggest(name string, known []Known) string {
	subject, end, _ := strings.Cut(plainName(name), "_")
	var names, sameEnd []string
	for _, k := range known {
		names = append(names, k.Name)
		if strings.HasSuffix(plainName(k.Name), "_"+end) && spelling.Mentions(k.Doc, subject) {
			sameEnd = append(sameEnd, k.Name)
		}
	}
	nearest := Nearest(name, names)
	isTypo := nearest != "" && distance(plainName(name), plainName(nearest)) <= typoEditsMax
	if isTypo || len(sameEnd) == 0 {
		return nearest
	}
	return slices.MinFunc(sameEnd, func(a, b string) int { return len(a) - len(b) })
}

// Nearest suggests a correction for a misspelled name. It prefers a candidate that differs by one
// letter, then the first that starts with the name, then the closest by edit distance. It returns
// "" if none is close. It ignores case and treats "-", "." and "_" as equal.
func Nearest(name string, names []string) string {
	if name == "" || len(name) > NameBytesMax {
		return ""
	}
	name = strings.TrimPrefix(plainName(name), strings.ToLower(variablePrefix))
	best, least := "", max(2, len(name)/3)+1
	for _, candidate := range names {
		if d := distance(name, plainName(candidate)); d < least {
			best, least = candidate, d
		}
	}
	completed := slices.IndexFunc(names, func(candidate string) bool {
		return strings.HasPrefix(plainName(candidate), name+"_")
	})
	if completed >= 0 && least > 1 {
		return names[completed]
	}
	return best
}

// distance returns the Levenshtein distance between a and b, in bytes.
func distance(a, b string) int {
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			cost := 1
			if a[i] == b[j] {
				cost = 0
			}
			diagonal, row[j+1] = row[j+1], min(diagonal+cost, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
