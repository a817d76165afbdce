package sql

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid/pack"
)

// FuzzDocument checks that a document round-trips, except for key order.
func FuzzDocument(f *testing.F) {
	said := func(s string) []byte {
		return pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "text"), s)
	}
	f.Add(said("ü \" \\ <b> \u2028"))
	f.Add(said("\x00"))
	f.Add(said("\xff"))
	f.Add(pack.AppendBytes(pack.AppendString(pack.AppendMap(nil, 1), "raw"), []byte{1}))
	numbers := pack.AppendArray(pack.AppendString(pack.AppendMap(nil, 1), "all"), 4)
	numbers = pack.AppendUint(pack.AppendInt(numbers, -1<<63), 1<<64-1)
	f.Add(pack.AppendNil(pack.AppendBool(numbers, true)))
	f.Fuzz(func(t *testing.T, doc []byte) {
		in := pack.NewCursor(doc)
		if in.Kind() != pack.KindMap {
			return
		}
		if in.Skip(); in.Done() != nil {
			return
		}
		text, raw := document(doc)
		if text == nil {
			if !bytes.Equal(raw, doc) {
				t.Errorf("%x comes back as %x", doc, raw)
			}
			return
		}
		if !json.Valid(text) {
			t.Fatalf("%x is stored as %s", doc, text)
		}
		first, err := fromJSON(text)
		if err != nil {
			t.Fatalf("%x is stored as %s: %v", doc, text, err)
		}
		text, _ = document(first)
		second, err := fromJSON(text)
		if err != nil || !bytes.Equal(first, second) {
			t.Errorf("%x comes back as %x, and that as %x, %v", doc, first, second, err)
		}
	})
}

// FuzzJSON compares fromJSON with encoding/json.
func FuzzJSON(f *testing.F) {
	for _, text := range []string{
		`{"b": [1, -2, {"": null}], "a": "x\n\"\\\/\u00fc\ud83d\ude00", "aa": true}`,
		`{"a": 18446744073709551615, "a": false}`, `{"a": 1.5}`, `{"a": "\ud800"}`, `[]`, `{"a`, `{"a":"\`,
	} {
		f.Add([]byte(text))
	}
	parsed := func(text []byte) (v any, err error) {
		in := json.NewDecoder(bytes.NewReader(text))
		in.UseNumber()
		err = in.Decode(&v)
		return v, err
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		doc, err := fromJSON(text)
		// Skip input that the database never returns.
		if err != nil || !json.Valid(text) || !utf8.Valid(text) || strings.Contains(string(text), "-0") {
			return
		}
		back, raw := document(doc)
		if raw != nil {
			return // the document contains U+0000, which JSONB cannot store
		}
		want, err := parsed(text)
		got, err2 := parsed(back)
		if err != nil || err2 != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s comes back as %s, %v, %v", text, back, err, err2)
		}
	})
}

func TestUnsupportedJSON(t *testing.T) {
	nested := func(depth int) string { return `{"a":` + strings.Repeat("[", depth) + strings.Repeat("]", depth) + "}" }
	if _, err := fromJSON([]byte(nested(depthMax))); err != nil {
		t.Error(err)
	}
	for _, text := range []string{``, `[]`, `"a"`, `{`, `{"a":}`, `{"a":[1`, `{"a":"b`, `{1:2}`, `{} 1`, `{"a":1.5}`,
		`{"a":18446744073709551616}`, `{"a":"\u12"}`, nested(depthMax + 1)} {
		if doc, err := fromJSON([]byte(text)); err != errJSON {
			t.Errorf("%.30s gives %x, %v", text, doc, err)
		}
	}
}

func BenchmarkFromJSON(b *testing.B) {
	text := []byte(`{"read": 1, "value": "{\"level\":12,\"items\":[` + strings.Repeat(`\"sword\",`, 20) + `1]}", ` +
		`"write": 1, "created": 1800000000123456, "version": "0123456789abcdef0123456789abcdef", "tags": [1, true]}`)
	b.ReportAllocs()
	for b.Loop() {
		if _, err := fromJSON(text); err != nil {
			b.Fatal(err)
		}
	}
}
