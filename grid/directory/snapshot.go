package directory

import (
	"fmt"

	"github.com/thronggrid/throng/grid/pack"
)

// Encode writes a snapshot: [count], followed by each entry in key order, with the stream key in
// place of the id. The output is deterministic. Encoding a clone needs no lock; encoding the
// original needs the same lock as a query.
func (d *Directory) Encode(e *pack.Encoder) {
	e.End(pack.AppendUint(pack.AppendArray(e.Begin(), 1), uint64(d.byKey.Len())))
	d.byKey.Scan(func(key string, x *entry) bool {
		b := pack.AppendBytes(pack.AppendArray(e.Begin(), entryFields), []byte(key))
		e.End(x.appendRest(b))
		return e.Err() == nil
	})
}

// Decode reads and validates a snapshot written by Encode, and consumes nothing after it.
func Decode(in *pack.Decoder) (*Directory, error) {
	head := in.Next()
	more := head.Fields(1)
	count := head.Uint()
	if err := head.End(more); err != nil {
		return nil, fmt.Errorf("decode directory header: %w", err)
	}
	d, last := New(), ""
	for i := range count {
		next := in.Next()
		n := next.Array()
		key, e, err := readEntry(next, n)
		switch {
		case err == nil && n < entryFields:
			err = fmt.Errorf("%d fields: want %d", n, entryFields)
		case err == nil && key <= last:
			err = fmt.Errorf("key is out of order after %q", last)
		case err == nil:
			err = d.put(key, e, EntriesPerHomeMax)
		}
		if err != nil {
			return nil, fmt.Errorf("entry %d of %d: %w", i+1, count, err)
		}
		last = key
	}
	return d, nil
}
