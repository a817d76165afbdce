package operations

import (
	"reflect"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
)

// streamKinds are what the kinds of streams are called.
var streamKinds = map[grid.StreamKind]string{
	grid.StreamStatus: "status", grid.StreamRoom: "room", grid.StreamDirect: "direct",
	grid.StreamGroup: "group", grid.StreamMatch: "match", grid.StreamParty: "party",
	grid.StreamCustom: "custom",
}

const streamsWanted = "a stream: room:NAME, custom:NAME, status:USER, direct:USER:USER, " +
	"group:ID, match:ID or party:ID"

// streamForm is for keys of streams, which are strings or bytes.
func streamForm() *form {
	schema := object{"description": "It is " + streamsWanted + ".", "example": "room:lobby"}
	return spelled(schema, streamsWanted,
		func(to reflect.Value, text string) bool {
			key, is := parseStream(text)
			to.Set(reflect.ValueOf(key).Convert(to.Type()))
			return is
		}, func(v reflect.Value) string {
			return streamText(v.Convert(reflect.TypeFor[string]()).String())
		})
}

// parseStream returns the key of a stream. Whether a name is good the operation says.
func parseStream(text string) (key string, is bool) {
	word, name, _ := strings.Cut(text, ":")
	for kind, called := range streamKinds {
		if called != word {
			continue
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
	return "", false
}

func streamText(key string) string {
	if key == "" {
		return ""
	}
	kind, name := grid.StreamKind(key[0]), key[1:]
	text, known := streamKinds[kind]
	if !known { // of a node of a later release
		text = strconv.Itoa(int(kind))
	}
	if kind == grid.StreamRoom || kind == grid.StreamCustom {
		return text + ":" + name
	}
	for size := len(grid.ID{}); len(name) >= size; name = name[size:] {
		text += ":" + grid.ID([]byte(name)).String()
	}
	return text
}
