package spelling

import (
	"slices"
	"strings"
	"unicode"
)

// Mentions reports whether a help text contains a whole word, in upper or lower case.
func Mentions(text, word string) bool {
	words := strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
	return slices.ContainsFunc(words, func(w string) bool { return strings.EqualFold(w, word) })
}
