package index

import (
	"bytes"
	"encoding/binary"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
)

// longCursorBytes limits the size of a cursor. If the last result's sort keys do not fit, because
// one is a long string, the cursor uses an offset instead.
const longCursorBytes = 2 << 10

var errCursor = fault.New(fault.InvalidArgument,
	"invalid cursor: it must come from the same index, query and order")

// cursor marks where a page of results starts. Its encoding is the request's hash, then skip in
// four bytes, then the sort position in msgpack. The position consists of the object's update time,
// owner and key, followed by the kind, number and text of each sort key.
type cursor struct {
	after *hit // resume after this result; nil means from the beginning
	skip  int  // how many more results to skip from there
}

// hash returns a hash of the request's index name, query and sort order.
func (r *FindRequest) hash() []byte {
	asked := FindRequest{Index: r.Index, Query: r.Query, Order: r.Order}
	return binary.BigEndian.AppendUint64(nil, xxhash.Sum64(asked.Append(nil)))
}

func (c cursor) encode(r *FindRequest) []byte {
	b := binary.BigEndian.AppendUint32(r.hash(), uint32(c.skip))
	if c.after == nil {
		return b
	}
	b = pack.AppendBytes(pack.AppendInt(b, c.after.Updated), c.after.Owner[:])
	b = pack.AppendBytes(b, []byte(c.after.Key))
	for _, v := range c.after.keys {
		b = pack.AppendUint(pack.AppendUint(b, uint64(v.Kind)), math.Float64bits(v.Number))
		b = pack.AppendBytes(b, []byte(v.Text))
	}
	return b
}

// parseCursor decodes the request's cursor, for a search with the given number of sort keys.
func parseCursor(r *FindRequest, keys int) (c cursor, err error) {
	if len(r.Cursor) == 0 {
		return c, nil
	}
	rest, is := bytes.CutPrefix(r.Cursor, r.hash())
	if !is || len(rest) < 4 {
		return c, errCursor
	}
	if c.skip = int(binary.BigEndian.Uint32(rest)); len(rest) == 4 {
		return c, nil
	}
	in := pack.NewCursor(rest[4:])
	c.after = &hit{entry: new(entry)}
	c.after.Updated = in.Int()
	copy(c.after.Owner[:], in.Bytes())
	c.after.Key = string(in.Bytes())
	for range keys {
		kind := query.Kind(min(in.Uint(), uint64(query.Missing)))
		c.after.keys = append(c.after.keys, query.Value{
			Kind: kind, Number: math.Float64frombits(in.Uint()), Text: string(in.Bytes())})
	}
	if in.Done() != nil {
		return c, errCursor
	}
	return c, nil
}

// nextCursor returns the cursor for the next page, given the current page and its cursor. The
// current page must not be empty.
func nextCursor(r *FindRequest, from cursor, page []hit) []byte {
	if b := (cursor{after: &page[len(page)-1]}).encode(r); len(b) <= longCursorBytes {
		return b
	}
	return cursor{from.after, from.skip + len(page)}.encode(r)
}
