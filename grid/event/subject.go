package event

import (
	"bytes"
	"encoding/json"
	"strings"
	"unicode"
)

const subjectKey, dataKey = `,"subject":`, `,"data":{`

// appendSubject appends the subject attribute, the only one that can hold a player's text.
// CloudEvents forbids control characters and noncharacters there, so they become U+FFFD. It also
// forbids an empty subject, and some receivers trim spaces first, so a blank one is left out.
func appendSubject(b []byte, subject string) []byte {
	subject = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) || r >= 0xfdd0 && unicode.Is(unicode.Noncharacter_Code_Point, r) {
			return unicode.ReplacementChar
		}
		return r
	}, subject)
	if strings.TrimSpace(subject) == "" {
		return b
	}
	return appendText(append(b, subjectKey...), subject)
}

// RepairSubjects appends lines of events to out, with valid subjects. An event buffer may hold
// events from an earlier release, which copied the subject from the data unchanged.
func RepairSubjects(out, lines []byte) []byte {
	for line := range bytes.Lines(lines) {
		// A key cannot match inside a string, where quotes are escaped.
		attributes, _, _ := bytes.Cut(line, []byte(dataKey))
		before, quoted, _ := bytes.Cut(attributes, []byte(subjectKey))
		var subject string
		if len(quoted) > 0 && json.Unmarshal(quoted, &subject) == nil {
			out, line = appendSubject(append(out, before...), subject), line[len(attributes):]
		}
		out = append(out, line...)
	}
	return out
}
