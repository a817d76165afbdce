package nakama

import (
	"encoding/json"
	"net/http/httptest"
	"strings"
	"testing"

	api "github.com/thronggrid/throng/grid/nakama"
)

// FuzzPayload compares string decoding and encoding with encoding/json.
func FuzzPayload(f *testing.F) {
	for _, seed := range []string{`"a"`, ` "{\"a\":\"\\\"}" `, `"\u00e5\n<"`, "\"\xff\xfe\"",
		`null`, `"a" "b"`, " ", `"`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		quoted, _ := json.Marshal(text)
		if got := api.AppendString([]byte("x"), text); string(got) != "x"+string(quoted) {
			t.Errorf("%s, want %s", got[1:], quoted)
		}
		if text == "" || len(text) > BodyBytesMax {
			return
		}
		var want string
		good := json.Unmarshal([]byte(text), &want) == nil
		q := &request{bodyBytesMax: BodyBytesMax,
			Request: httptest.NewRequest("POST", "/", strings.NewReader(text))}
		if got, err := q.payload(false); (err == nil) != good || good && got != want {
			t.Errorf("%q, %v", got, err)
		}
	})
}

// TestQuickAnswer checks that AppendString produces the same output as encoding/json.
func TestQuickAnswer(t *testing.T) {
	for _, text := range []string{"", "saves", `a"b\c`, "<&>", "Jürgen\u2028", "a\tb\x7f", "\x00"} {
		want, err := json.Marshal(text)
		if got := api.AppendString(nil, text); err != nil || string(got) != string(want) {
			t.Errorf("%q is %s, want %s, %v", text, got, want, err)
		}
	}
}
