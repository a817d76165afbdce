package jsonscan

import (
	"encoding/json"
	"testing"
	"unicode/utf8"
)

// FuzzTokens checks that no input causes a panic, and that the strings of valid JSON are unquoted correctly.
func FuzzTokens(f *testing.F) {
	const sample = ` {"a\"\\\n": [1.5, {"\u00fc": "]"}, null], "b": ""} `
	for i := range len(sample) + 1 {
		f.Add([]byte(sample[:i]))
		f.Add([]byte(sample[i:]))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		for value, rest := Next(b); value != nil; value, rest = Next(rest) {
			_, _ = Text(value)
		}
		tokens := Tokens(b)
		for token := tokens.Next(); len(token) > 0; token = tokens.Next() {
			var want string
			got, err := Text(token)
			if json.Unmarshal(token, &want) == nil && utf8.Valid(token) && (got != want || err != nil) {
				t.Errorf("%s is unquoted as %q, %v", token, got, err)
			}
		}
	})
}
