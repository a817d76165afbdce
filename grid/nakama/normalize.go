package nakama

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"unicode/utf8"
)

// normalize formats a JSON object as Nakama's database returns it, because some games compare the
// text: with a space after each comma and colon, and with keys sorted by length, then
// alphabetically. Invalid JSON is returned unchanged.
func normalize[T ~string](object T) T {
	if object == "{}" || !json.Valid([]byte(object)) {
		return object
	}
	all := tokenize(make(jsonTokens, 0, 64), string(object))
	return T(all.append(make([]byte, 0, len(object)+len(all)), 0))
}

// jsonToken is a key, a scalar value, or the bracket that opens an object or array.
type jsonToken struct {
	text string
	next int // index of the first token after this value and its contents
}

type jsonTokens []jsonToken

// tokenize appends the tokens of valid JSON.
func tokenize(all jsonTokens, text string) jsonTokens {
	open := make([]int, 0, 16)
	for i := 0; i < len(text); {
		from := i
		switch i++; text[from] {
		case ' ', '\t', '\r', '\n', ',', ':':
			continue
		case '}', ']':
			all[open[len(open)-1]].next, open = len(all), open[:len(open)-1]
			continue
		case '{', '[':
			open = append(open, len(all))
		case '"':
			for ; text[i] != '"'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			i++
		default:
			for i < len(text) && text[i] > ' ' && strings.IndexByte(",]}", text[i]) < 0 {
				i++
			}
		}
		all = append(all, jsonToken{text[from:i], len(all) + 1})
	}
	return all
}

// append appends the normalized value that starts at the given token.
func (all jsonTokens) append(b []byte, at int) []byte {
	switch text := all[at].text; {
	case text == "{":
		return all.appendObject(b, at)
	case text == "[":
		b = append(b, '[')
		for i := at + 1; i < all[at].next; i = all[i].next {
			b = all.append(appendComma(b, i-at-1), i)
		}
		return append(b, ']')
	case text[0] == '"' && !isVerbatim(text):
		return append(b, quoteJSON(unquoteJSON(text))...)
	default:
		return append(b, text...)
	}
}

func (all jsonTokens) appendObject(b []byte, at int) []byte {
	type key struct {
		name string
		at   int
	}
	keys := make([]key, 0, 8)
	for i := at + 1; i < all[at].next; i = all[i+1].next {
		keys = append(keys, key{unquoteJSON(all[i].text), i})
	}
	slices.SortFunc(keys, func(a, b key) int { // the last of duplicate keys wins
		return cmp.Or(len(a.name)-len(b.name), strings.Compare(a.name, b.name), b.at-a.at)
	})
	b = append(b, '{')
	for i, k := range keys {
		if i == 0 || k.name != keys[i-1].name {
			b = append(all.append(appendComma(b, i), k.at), ": "...)
			b = all.append(b, k.at+1)
		}
	}
	return append(b, '}')
}

// isVerbatim reports whether a JSON string has no escapes and needs none.
func isVerbatim(quoted string) bool {
	for _, r := range quoted {
		if r == '\\' || r == utf8.RuneError || r == '\u2028' || r == '\u2029' {
			return false
		}
	}
	return true
}

func unquoteJSON(quoted string) string {
	if isVerbatim(quoted) {
		return quoted[1 : len(quoted)-1]
	}
	var text string
	_ = json.Unmarshal([]byte(quoted), &text) // the JSON was validated
	return text
}

func quoteJSON(text string) []byte {
	var b bytes.Buffer
	out := json.NewEncoder(&b)
	out.SetEscapeHTML(false)
	_ = out.Encode(text) // a string always encodes
	return bytes.TrimSuffix(b.Bytes(), []byte("\n"))
}
