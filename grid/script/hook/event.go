package hook

import (
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/event/custom"
	"github.com/thronggrid/throng/grid/pack"
)

func eventViews() []view {
	return []view{{kind: custom.KindPublish, name: "Event", fields: fields(at("name", asText),
		at("properties", codec{readPairs, appendPairs}),
		at("timestamp", codec{readTime, appendTime}))}}
}

// readPairs decodes a flat array [name, value, …] into a map of strings.
func readPairs(in *pack.Cursor) (any, error) {
	t := tree{}
	for n := in.Array(); n > 0; n -= 2 {
		name := string(in.String())
		t[name] = string(in.String())
	}
	return t, nil
}

func appendPairs(b []byte, v any) ([]byte, error) {
	t := as[tree](v)
	b = pack.AppendArray(b, 2*len(t))
	for _, name := range slices.Sorted(maps.Keys(t)) {
		b = pack.AppendString(pack.AppendString(b, name), as[string](t[name]))
	}
	return b, nil
}

// readTime formats a time given in Unix microseconds. Zero becomes the empty string.
func readTime(in *pack.Cursor) (any, error) { return timeOf(in.Int()), nil }

func appendTime(b []byte, v any) ([]byte, error) {
	if v == nil {
		return pack.AppendInt(b, 0), nil
	}
	at, err := time.Parse(time.RFC3339, as[string](v))
	return pack.AppendInt(b, at.UnixMicro()), err
}
