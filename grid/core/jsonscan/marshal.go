package jsonscan

import "encoding/json"

// AppendMarshaled appends a string exactly as json.Marshal writes it, including its HTML escapes.
// It does not allocate for plain ASCII.
func AppendMarshaled(b []byte, s string) []byte {
	for i := range len(s) {
		if c := s[i]; c < ' ' || c > '~' || c == '"' || c == '\\' || c == '<' || c == '>' ||
			c == '&' {
			quoted, _ := json.Marshal(s) // never fails for a string
			return append(b, quoted...)
		}
	}
	return append(append(append(b, '"'), s...), '"')
}
