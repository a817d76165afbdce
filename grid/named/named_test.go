package named_test

import (
	"bytes"
	"encoding/json"
	"math"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/named"
)

type move struct {
	X     float64        `json:"x"`
	Steps int            `msgpack:"n" json:"ignored"`
	Tags  []string       `json:"tags,omitempty"`
	By    map[string]int `json:"by"`
}

func TestBothFormatsGiveTheSameValue(t *testing.T) {
	want := move{X: 2, Steps: -300, By: map[string]int{"constructor": 1}}
	packed, err := named.Encode("move", want)
	if err != nil {
		t.Fatal(err)
	}
	for _, data := range [][]byte{packed, []byte(` ["move", {"x": 2, "n": -3e2, "by": {"constructor": 1}}]`)} {
		var got move
		m, err := named.Parse(data)
		if err == nil {
			err = m.Decode(&got)
		}
		const text = `["move",{"x":2,"n":-300,"by":{"constructor":1}}]`
		if err != nil || !reflect.DeepEqual(got, want) || string(m.AppendJSON(nil)) != text {
			t.Errorf("%q: %+v, %s, %v", data, got, m.AppendJSON(nil), err)
		}
		if m.Decode(new([]int)) == nil {
			t.Error("an object was decoded as a list")
		}
	}
}

var malformed = []string{"", "step", `{"a":1}`, `[]`, `[1]`, `[""]`, `["a",1,2]`, `["a",1,"e",4]`,
	`["a"`, `["a",1e999]`,
	`["` + strings.Repeat("n", named.NameBytesMax+1) + `"]`,
	`["a",` + strings.Repeat("[", named.DepthMax+1) + strings.Repeat("]", named.DepthMax+1) + `]`,
	"\x92\xa1a\xdd\xff\xff\xff\xff", "\x92\xa1a\xdf\xff\xff\xff\xff", "\x92\xa1a\xdb\xff\xff\xff\xffx",
	"\x92\xa1a" + strings.Repeat("\x91", 5000) + "\x00", "\x92\xa1a\xa1\xff", "\x92\xa1\xff\x00",
	"\x92\xa1a\x81\x90\x00",
	"\x92\xa1a\xca\x7f\xc0\x00\x00", "\x92\xa1a\xd4\x01\x00", "\x92\xa1a\x00\x00", "\x92\xa1a\xcb\x00"}

func TestMalformedMessages(t *testing.T) {
	for _, data := range malformed {
		if m, err := named.Parse([]byte(data)); err == nil {
			t.Errorf("%.40q is %s", data, m.AppendJSON(nil))
		}
	}
	for _, v := range []any{math.NaN(), time.Now(), func() {}} {
		if _, err := named.Encode("a", v); err == nil {
			t.Errorf("a %T was encoded", v)
		}
	}
	deepest := `["a",` + strings.Repeat("[", named.DepthMax) + strings.Repeat("]", named.DepthMax) + `]`
	if _, err := named.Parse([]byte(deepest)); err != nil {
		t.Error(err)
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(`["a",{"b":[1,0.5,null,"é"]},"no"]`))
	f.Add([]byte("\x92\xa1a\x82\x01\xc4\x01x\xa1b\xca\x3f\x00\x00\x00"))
	for _, data := range malformed {
		f.Add([]byte(data))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := named.Parse(data)
		if err != nil {
			if _, err := named.Parse(named.Rejection(m.Name, err.Error())); err != nil {
				t.Fatalf("the rejection is malformed: %v", err)
			}
			return
		}
		_ = m.Decode(new(move))
		_ = m.Decode(new(any))
		text := m.AppendJSON(nil)
		again, err := named.Parse(text)
		var a, b any
		if err != nil || json.Unmarshal(m.JSON(), &a) != nil || json.Unmarshal(again.JSON(), &b) != nil ||
			!reflect.DeepEqual(a, b) || !bytes.HasPrefix(text, []byte(`["`)) {
			t.Fatalf("%s became %s: %v", text, again.JSON(), err)
		}
	})
}
