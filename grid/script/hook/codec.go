package hook

import (
	"cmp"
	"encoding/base64"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/tournament"
)

// codec converts one value between its binary encoding and the form that hooks see. The read
// function is never called for an encoded nil. The append function receives a validated and
// normalized value, and writes the operation's default if the value is nil.
type codec struct {
	read   func(in *pack.Cursor) (any, error)
	append func(b []byte, v any) ([]byte, error)
}

// as returns v as a T, or the zero T if v has another type.
func as[T any](v any) T {
	x, _ := v.(T)
	return x
}

// simple builds a codec from functions that report errors only through the cursor.
func simple[T any](read func(*pack.Cursor) T, add func([]byte, T) []byte) codec {
	return codec{
		func(in *pack.Cursor) (any, error) { return read(in), nil },
		func(b []byte, v any) ([]byte, error) { return add(b, as[T](v)), nil },
	}
}

var asText = simple(func(in *pack.Cursor) string { return string(in.String()) },
	pack.AppendString[string])

var asBool = simple((*pack.Cursor).Bool, pack.AppendBool)

// asNumber returns a codec for an integer field with the given default, which is written if a hook
// removes the field. If the default is 0, hooks see a value of 0 as a missing field.
func asNumber(none int64) codec {
	return codec{func(in *pack.Cursor) (any, error) {
		if n := in.Int(); n != 0 || none != 0 {
			return n, nil
		}
		return nil, nil
	}, func(b []byte, v any) ([]byte, error) {
		if v == nil {
			v = none
		}
		n, err := integer(v)
		return pack.AppendInt(b, n), err
	}}
}

// maybe wraps a codec so that an absent value is encoded as nil.
func maybe(c codec) codec {
	return codec{c.read, func(b []byte, v any) ([]byte, error) {
		if v == nil {
			return pack.AppendNil(b), nil
		}
		return c.append(b, v)
	}}
}

var errFieldRemoved = &fault.Error{Code: fault.PermissionDenied, Thrown: true,
	Message: "a server hook removed a required field from the request"}

// required wraps the codec of a required field. If a hook removes the field, the request is
// rejected.
func required(c codec) codec {
	return codec{c.read, func(b []byte, v any) ([]byte, error) {
		if v == nil {
			return b, errFieldRemoved
		}
		return c.append(b, v)
	}}
}

var asID = maybe(codec{func(in *pack.Cursor) (any, error) {
	id, err := grid.ReadID(in)
	return id.String(), err
}, func(b []byte, v any) ([]byte, error) {
	id, err := grid.ParseID(as[string](v))
	if err != nil {
		return b, wrong(v, "a UUID")
	}
	return pack.AppendBytes(b, id[:]), nil
}})

// asBytes returns a codec for bytes that hooks see as text.
func asBytes(encode func([]byte) string, decode func(string) ([]byte, bool)) codec {
	return codec{
		func(in *pack.Cursor) (any, error) { return encode(in.Bytes()), nil },
		func(b []byte, v any) ([]byte, error) {
			bytes, is := decode(as[string](v))
			if !is {
				return b, wrong(v, "text in the format that the hook received")
			}
			return pack.AppendBytes(b, bytes), nil
		}}
}

var asCursor = asBytes(alias.OfCursor, alias.Cursor)

var asData = asBytes(base64.StdEncoding.EncodeToString, func(s string) ([]byte, bool) {
	b, err := base64.StdEncoding.DecodeString(s)
	return b, err == nil
})

// asPresence is the codec for a session ID. Hooks see the ID as a presence object with a
// session_id field.
var asPresence = codec{func(in *pack.Cursor) (any, error) {
	s, err := grid.ReadSession(in)
	return tree{"session_id": alias.OfSession(s).String()}, err
}, func(b []byte, v any) ([]byte, error) {
	id, _ := grid.ParseID(alias.SessionText(as[string](as[tree](v)["session_id"])))
	if alias.Session(id) == 0 {
		return b, wrong(v, "a presence with a session_id")
	}
	return grid.AppendSession(b, alias.Session(id)), nil
}}

// asStream returns a codec for a stream key that hooks see as text.
func asStream(show func(key []byte) string, keyOf func(string) (string, bool)) codec {
	return codec{func(in *pack.Cursor) (any, error) {
		key, err := grid.ReadStream(in, nil)
		if err != nil {
			return nil, err
		}
		return show(key), nil
	}, func(b []byte, v any) ([]byte, error) {
		key, is := keyOf(as[string](v))
		if !is {
			return b, wrong(v, "an ID in the format that the hook received")
		}
		return grid.AppendStream(b, key), nil
	}}
}

var asChannel = asStream(alias.OfChannel[[]byte], alias.Channel)

// asNamed returns a codec for a stream key that hooks see as a UUID followed by the given suffix.
func asNamed(kind grid.StreamKind, ending string) codec {
	return asStream(func(key []byte) string {
		var id grid.ID
		copy(id[:], key[1:]) // the operation checks the stream kind later
		return id.String() + ending
	}, func(s string) (string, bool) {
		name, _, _ := strings.Cut(s, ".")
		id, err := grid.ParseID(name)
		return string(grid.AppendKey(nil, kind, id[:])), err == nil
	})
}

// asEnd is the codec for the end_time filter of a tournament list. Nakama uses 0 to select
// tournaments that never end, whereas the binary protocol uses 0 for no filter.
var asEnd = codec{func(in *pack.Cursor) (any, error) {
	if n := in.Int(); n != 0 {
		return max(n, 0), nil
	}
	return nil, nil
}, func(b []byte, v any) ([]byte, error) {
	if v == nil {
		return pack.AppendInt(b, 0), nil
	}
	n, err := integer(v)
	return pack.AppendInt(b, cmp.Or(n, tournament.NoEnd)), err
}}

// asTime is the codec for Unix microseconds. Hooks see zero as the empty string.
var asTime = codec{func(in *pack.Cursor) (any, error) { return timeOf(in.Int()), nil },
	func(b []byte, v any) ([]byte, error) {
		if v == nil {
			return pack.AppendInt(b, 0), nil
		}
		at, err := time.Parse(time.RFC3339, as[string](v))
		return pack.AppendInt(b, at.UnixMicro()), err
	}}

// The codecs for a map of strings. asPairs encodes it as a flat array: [name, value, …].
var (
	asTexts = asStrings(func(in *pack.Cursor) int { return min(in.Map(), listMax) }, pack.AppendMap)
	asPairs = asStrings(func(in *pack.Cursor) int { return (in.Array() + 1) / 2 },
		func(b []byte, n int) []byte { return pack.AppendArray(b, 2*n) })
)

func asStrings(readCount func(*pack.Cursor) int, appendCount func([]byte, int) []byte) codec {
	return simple(func(in *pack.Cursor) tree {
		t := tree{}
		for n := readCount(in); n > 0 && in.Err() == nil; n-- {
			name := string(in.String())
			t[name] = string(in.String())
		}
		return t
	}, func(b []byte, t tree) []byte {
		b = appendCount(b, len(t))
		for _, name := range slices.Sorted(maps.Keys(t)) {
			b = pack.AppendString(pack.AppendString(b, name), as[string](t[name]))
		}
		return b
	})
}

// listMax is the maximum length of a list passed to a hook. No operation accepts longer lists.
const listMax = 10_000

func asList(of codec) codec {
	return codec{func(in *pack.Cursor) (_ any, err error) {
		n := in.Array()
		if n > listMax {
			return nil, fault.New(fault.InvalidArgument, "a list of %d elements is too long", n)
		}
		all := make([]any, n)
		for i := 0; i < n && err == nil; i++ {
			all[i], err = of.read(in)
		}
		return all, err
	}, func(b []byte, v any) (_ []byte, err error) {
		all := as[[]any](v)
		b = pack.AppendArray(b, len(all))
		for i := 0; i < len(all) && err == nil; i++ {
			b, err = of.append(b, all[i])
		}
		return b, err
	}}
}

// asArray returns a codec for an array of fields, which hooks see as an object.
func asArray(all ...field) codec {
	return codec{func(in *pack.Cursor) (any, error) {
		return readFields(all, nil, in)
	}, func(b []byte, v any) (_ []byte, err error) {
		b = pack.AppendArray(b, len(all))
		for i := 0; i < len(all) && err == nil; i++ {
			b, err = all[i].append(b, nil, as[tree](v))
		}
		return b, err
	}}
}
