package importer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
)

func TestParseAddress(t *testing.T) {
	t.Setenv("PGUSER", "")
	for address, want := range map[string]string{
		"db:26257":                    "root@db:26257/nakama",
		"ann:secret@db:5432/game":     "ann@db:5432/game",
		"postgresql://ann:a@b@db:1/g": "ann@db:1/g",
		"ann:12/secret@db:5432/game":  "",
		"ann:a@b?secret@db:5432/game": "",
		"ann:secret@db:port/game":     "",
		"mysql://ann:secret@db/game":  "",
		"ann:secret@db?sslmode=maybe": "",
		"host=db password=secret":     "",
	} {
		got := ""
		c, err := parseAddress(address)
		if err != ErrAddress {
			got = fmt.Sprintf("%s@%s:%d/%s", c.User, c.Host, c.Port, c.Database)
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", address, got, want)
		}
	}
}

func FuzzJSON(f *testing.F) {
	f.Add([]byte(`{"a \" b": [1.10, "\\", " x"], "n": 123456789012345678901234567890}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		var got JSON
		var want bytes.Buffer
		_ = got.ScanBytes(text)
		if json.Compact(&want, text) == nil && !bytes.ContainsAny(text, "\t\r\n") && string(got) != want.String() {
			t.Errorf("got %s, want %s", got, &want)
		}
	})
}
