package jsonform

import (
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
)

func TestTypesWithoutForm(t *testing.T) {
	type colour uint8
	for why, of := range map[string]any{
		"no JSON encoding for float64":   struct{ A []float64 }{},
		"no JSON encoding for map[int]":  struct{ A map[int]int }{},
		"no JSON encoding for interface": struct{ A any }{},
		"make it a uint8 with":           struct{ A *colour }{},
		"a is not exported":              struct{ a int }{},
		"second field called id":         struct{ ID, Id int }{},
		"second field called a": struct {
			A int
			B int `name:"a"`
		}{},
	} {
		if _, err := Of(reflect.TypeOf(of)); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%T: %v, want %s", of, err, why)
		}
	}
}

func TestName(t *testing.T) {
	for field, want := range map[string]string{
		"ID": "id", "IDs": "ids", "AvatarURL": "avatar_url", "OpCode": "op_code", "HTTPKey": "http_key",
	} {
		if got := Name(field); got != want {
			t.Errorf("%s is %s, want %s", field, got, want)
		}
	}
}

type sample struct {
	User   grid.ID
	Count  int64
	Limit  *int
	ByName map[string][]uint64
}

func TestQuoted(t *testing.T) {
	f, err := Quoted(reflect.TypeFor[sample]())
	if err != nil {
		t.Fatal(err)
	}
	want := sample{grid.ID{1}, -1<<53 - 1, new(7), map[string][]uint64{"a": {1<<64 - 1}}}
	text := string(f.Append(nil, reflect.ValueOf(want)))
	if !strings.HasSuffix(text, `"count":"-9007199254740993","limit":7,"by_name":{"a":["18446744073709551615"]}}`) {
		t.Errorf("encoded as %s", text)
	}
	var got sample
	tree, _ := Parse([]byte(text))
	if wrong := f.Set(reflect.ValueOf(&got).Elem(), tree); wrong != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("decoded as %+v, %v", got, wrong)
	}
	const declared = "{ USER?: string; COUNT?: string; LIMIT?: number | null; BY_NAME?: Record<string, Array<string>> }"
	if got := f.TypeScript(strings.ToUpper, true); got != declared {
		t.Errorf("the TypeScript type is %s", got)
	}
}
