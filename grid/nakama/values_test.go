package nakama

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestNormalize(t *testing.T) {
	// Normalizing this JSON adds a space after each comma, which would exceed the metadata size limit.
	long := `{"a":[` + strings.Repeat("1,", 2040) + `1]}`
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

func TestAcksEncodeLikeEncodingJSON(t *testing.T) {
	var list ackList
	for i := range int64(3) {
		want, err := json.Marshal(list)
		if got := list.AppendJSON(nil); err != nil || string(got) != string(want) {
			t.Errorf("got %s, want %s, %v", got, want, err)
		}
		list.Acks = append(list.Acks, StorageObjectAck{"a", `"<`, "v", "u", exactTime(i), exactTime(1e15)})
	}
}
