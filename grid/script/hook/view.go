package hook

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// view maps a binary protocol operation to the equivalent Nakama request.
type view struct {
	kind  grid.Kind
	name  string
	reply replier // if nil, the after hook receives an empty reply
	// irregular holds the request's fields whose conversion cannot be derived; see fieldsOf.
	irregular byName
	// when is an optional predicate that limits this mapping to certain requests. Its cursor is at
	// the request's first field.
	when func(c *grid.Caller, in pack.Cursor) bool
}

// field converts one field of a binary request to and from the map that hooks see. If read is nil,
// the field is hidden from hooks.
type field struct {
	read   func(c *grid.Caller, in *pack.Cursor, t tree) error
	append func(b []byte, c *grid.Caller, t tree) ([]byte, error)
}

// at exposes a binary request's field to hooks under the given name. A name such as "record.score"
// selects a nested key.
func at(name string, c codec) field {
	outer, inner, nested := strings.Cut(name, ".")
	return field{func(_ *grid.Caller, in *pack.Cursor, t tree) (err error) {
		if !nested {
			t[name], err = c.read(in)
			return err
		}
		if t[outer] == nil {
			t[outer] = tree{}
		}
		as[tree](t[outer])[inner], err = c.read(in)
		return err
	}, func(b []byte, _ *grid.Caller, t tree) (_ []byte, err error) {
		v := t[outer]
		if nested {
			v = as[tree](v)[inner]
		}
		if b, err = c.append(b, v); err != nil {
			return b, fmt.Errorf("%s: %w", name, err)
		}
		return b, nil
	}}
}

// readFields decodes an array of fields into the map that hooks see.
func readFields(all []field, c *grid.Caller, in *pack.Cursor) (tree, error) {
	t := make(tree, len(all))
	for i := range in.Array() {
		switch {
		case i >= len(all) || all[i].read == nil:
			in.Skip()
		case in.Nil():
		default:
			if err := all[i].read(c, in, t); err != nil {
				return nil, err
			}
		}
	}
	return t, in.Err()
}

// changeFields returns a copy of an encoded request with a hook's changes applied. The was argument
// is the map that the hook received, and now is the map that it returned. Only the fields that
// differ are re-encoded.
func changeFields(all []field, c *grid.Caller, array []byte, was, now tree) ([]byte, error) {
	in := pack.NewCursor(array)
	n := in.Array()
	values := make([][]byte, max(n, len(all)))
	for i := range n {
		values[i] = in.Raw()
	}
	for i, f := range all {
		old, oldErr := f.append(nil, c, was)
		b, err := f.append(nil, c, now)
		switch {
		case err != nil && (oldErr == nil || oldErr.Error() != err.Error()):
			return nil, err
		case err == nil && (oldErr != nil || !bytes.Equal(old, b)):
			values[i], n = b, max(n, i+1)
		// The request omitted this field. Fields are positional, so fill it in, in case the hook
		// has set a later field.
		case values[i] == nil:
			values[i] = b
		}
	}
	return append(pack.AppendArray(nil, n), bytes.Join(values[:n], nil)...), in.Err()
}

// on returns a predicate that reports whether a request's first field is a stream of one of the
// given kinds.
func on(kinds ...grid.StreamKind) func(*grid.Caller, pack.Cursor) bool {
	return func(_ *grid.Caller, in pack.Cursor) bool {
		in.Array()
		kind := in.Uint()
		return slices.ContainsFunc(kinds, func(k grid.StreamKind) bool { return uint64(k) == kind })
	}
}
