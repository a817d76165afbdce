package jsonform

import (
	"reflect"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

const streamsWanted = "a stream: room:NAME, custom:NAME, status:USER, direct:USER:USER, " +
	"group:ID, match:ID or party:ID"

// streamForm returns the JSON codec for stream keys, which are strings or byte slices.
func streamForm() *Form {
	schema := object{"description": "It is " + streamsWanted + ".", "example": "room:lobby"}
	return stringForm(schema, streamsWanted,
		func(to reflect.Value, text string) bool {
			key, is := ParseStream(text)
			to.Set(reflect.ValueOf(key).Convert(to.Type()))
			return is
		}, func(v reflect.Value) string {
			return grid.StreamText(v.Convert(reflect.TypeFor[[]byte]()).Bytes())
		})
}

// ParseStream converts text such as "room:lobby" to a stream key. The operation validates the name.
func ParseStream(text string) (key string, is bool) {
	word, name, _ := strings.Cut(text, ":")
	kind, known := grid.StreamKindOf(word)
	if !known {
		return alias.Channel(text) // as scripts name a chat
	}
	switch kind {
	case grid.StreamRoom, grid.StreamCustom:
		return string(grid.AppendKey(nil, kind, name)), true
	case grid.StreamDirect:
		first, second, _ := strings.Cut(name, ":")
		a, isA := parseID(first)
		b, isB := parseID(second)
		return grid.DirectKey(a, b), isA && isB
	}
	id, is := parseID(name)
	return string(grid.AppendKey(nil, kind, id[:])), is
}
