package nakama

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestNormalize(t *testing.T) {
	// Normalizing this JSON adds a space after each comma, which would exceed the metadata size limit.
	long := `{"a":[` + strings.Repeat("1,", 7000) + `1]}`
	for given, want := range map[string]string{
		`{}`:               `{}`,
		`{"map":"forest"}`: `{"map": "forest"}`,
		` {"bb":1, "a":[1,2.50,null],"b":{"<":true}}`: `{"a": [1, 2.50, null], "b": {"<": true}, "bb": 1}`,
		`{"n":12345678901234567890}`:                  `{"n": 12345678901234567890}`,
		`{"a":"\u00f8\n\""}`:                          `{"a": "ø\n\""}`,
		long:                                          long,
	} {
		if got := normalizeWithinLimit(given); got != want {
			t.Errorf("%s was written as %s, want %s", given, got, want)
		}
	}
}

func TestFormattingKeepsMetadataWithinTheSetting(t *testing.T) {
	const sent = `{"a":1,"b":2}`
	for limit, want := range map[int]string{len(sent): sent, 100: `{"a": 1, "b": 2}`} {
		r, err := (&score{Metadata: sent}).request("top", &grid.Limits{grid.RecordMetadataBytesBound: limit})
		if err != nil || r.Metadata != want {
			t.Errorf("with a limit of %d: got %+v, %v, want %s", limit, r, err, want)
		}
	}
}
