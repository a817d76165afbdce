package nakama

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
)

// FuzzNormalize compares normalize with formatting the result of encoding/json.
func FuzzNormalize(f *testing.F) {
	for _, seed := range []string{``, `{`, ` 1e3 `, `{ }`, `[[],{},[1,[2]],"]"]`, "{\"\xff\":\"\u2028é\x7f\"}",
		`{"bb":{"z":1,"y":[true ,null]},"a":1,"\u0061":-2.50,"":"\\","c":"\/\"\ud800"}`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		want, in := text, json.NewDecoder(strings.NewReader(text))
		in.UseNumber()
		if v := any(nil); json.Valid([]byte(text)) && in.Decode(&v) == nil {
			want = string(appendNormalized(nil, v))
		}
		if got := normalize(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	})
}

// appendNormalized appends v as PostgreSQL formats jsonb: with a space after each comma and colon,
// and with keys sorted by length, then alphabetically.
func appendNormalized(b []byte, v any) []byte {
	switch v := v.(type) {
	case map[string]any:
		b = append(b, '{')
		for i, name := range slices.SortedFunc(maps.Keys(v), shorter) {
			b = appendComma(b, i)
			b = append(appendNormalized(b, name), ": "...)
			b = appendNormalized(b, v[name])
		}
		return append(b, '}')
	case []any:
		b = append(b, '[')
		for i := range v {
			b = appendNormalized(appendComma(b, i), v[i])
		}
		return append(b, ']')
	}
	var one bytes.Buffer
	out := json.NewEncoder(&one)
	out.SetEscapeHTML(false)
	_ = out.Encode(v) // cannot fail, because v was decoded from JSON
	return append(b, bytes.TrimSuffix(one.Bytes(), []byte("\n"))...)
}

func shorter(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b)) }
