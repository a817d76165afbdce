package hook

import (
	"reflect"
	"strconv"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// If an operation has no Nakama equivalent, hooks receive its msgpack structure, with these
// conversions:
//
//   - Arrays become lists.
//   - Byte fields of length 16 become UUID strings, and other byte fields become plain strings.
//   - Integers too large for a float64 become strings.

var errPlain = fault.New(fault.InvalidArgument,
	"the request has an unsupported value, has too many values, or is nested too deeply")

// readPlain decodes any msgpack value. *left is the number of values, including nested ones, that
// may still be decoded; readPlain fails when it runs out.
func readPlain(in *pack.Cursor, depth int, left *int) (_ any, err error) {
	if *left--; *left < 0 || depth > DepthMax {
		return nil, errPlain
	}
	switch in.Kind() {
	case pack.KindNil:
		in.Skip()
		return nil, nil
	case pack.KindBool:
		return in.Bool(), nil
	case pack.KindNumber:
		return readNumber(in), in.Err()
	case pack.KindString:
		return string(in.String()), in.Err()
	case pack.KindBytes:
		b := in.Bytes()
		if len(b) == len(grid.ID{}) {
			return grid.ID(b).String(), nil
		}
		return string(b), in.Err()
	case pack.KindArray:
		var all []any
		for n := in.Array(); n > 0 && err == nil; n-- {
			var v any
			v, err = readPlain(in, depth+1, left)
			all = append(all, v)
		}
		return all, err
	case pack.KindMap:
		t := tree{}
		for n := in.Map(); n > 0 && err == nil; n-- {
			name := string(in.String())
			t[name], err = readPlain(in, depth+1, left)
		}
		return t, err
	}
	return nil, errPlain
}

func readNumber(in *pack.Cursor) any {
	signed := *in
	n := signed.Int()
	if signed.Err() != nil {
		return strconv.FormatUint(in.Uint(), 10)
	}
	if *in = signed; n <= -exactMax || n >= exactMax {
		return strconv.FormatInt(n, 10)
	}
	return float64(n)
}

func plain(b []byte) (any, error) {
	in, left := pack.NewCursor(b), ValuesMax
	return readPlain(&in, 0, &left)
}

// appendPlain encodes a value that a hook returned. The old argument is the encoding of the
// original value. Hooks see text, bytes and large integers all as strings, so a string is written
// with the original value's type. A UUID string is written as 16 bytes unless the original value
// was text.
func appendPlain(b []byte, v any, old []byte) (_ []byte, err error) {
	if was, err := plain(old); err == nil && unchanged(was, v) {
		return append(b, old...), nil
	}
	in := pack.NewCursor(old)
	switch x := v.(type) {
	case nil:
		return pack.AppendNil(b), nil
	case bool:
		return pack.AppendBool(b, x), nil
	case string:
		switch id, err := grid.ParseID(x); {
		case err == nil && in.Kind() != pack.KindString:
			return pack.AppendBytes(b, id[:]), nil
		case in.Kind() == pack.KindBytes:
			return pack.AppendBytes(b, []byte(x)), nil
		case in.Kind() != pack.KindNumber:
			return pack.AppendString(b, x), nil
		}
	case []any:
		return appendList(b, x, &in)
	case tree:
		if len(x) == 0 && in.Kind() != pack.KindMap {
			return appendList(b, nil, &in)
		}
		b = pack.AppendMap(b, len(x))
		for name, value := range x {
			if b, err = appendPlain(pack.AppendString(b, name), value, nil); err != nil {
				break
			}
		}
		return b, err
	}
	n, err := integer(v)
	return pack.AppendInt(b, n), err
}

// unchanged reports whether a hook has returned the value that it received. JavaScript strings
// cannot hold invalid UTF-8, so such bytes come back as replacement characters.
func unchanged(was, now any) bool {
	if s, is := was.(string); is {
		return now == was || now == string([]rune(s))
	}
	return reflect.DeepEqual(was, now)
}

// appendList encodes a list that a hook returned. The cursor is at the original list. Lua lists
// cannot end in nil, so any trailing nils of the original list are added back.
func appendList(b []byte, all []any, in *pack.Cursor) (_ []byte, err error) {
	var old [][]byte
	if in.IsArray() {
		for range in.Array() {
			old = append(old, in.Raw())
		}
	}
	for len(all) < len(old) {
		if next := pack.NewCursor(old[len(all)]); !next.Nil() {
			break
		}
		all = append(all, nil)
	}
	b = pack.AppendArray(b, len(all))
	for i := 0; i < len(all) && err == nil; i++ {
		var was []byte
		if i < len(old) {
			was = old[i]
		}
		b, err = appendPlain(b, all[i], was)
	}
	return b, err
}
