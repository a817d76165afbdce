package index

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/storage"
)

// KindFind is the kind of Find.
const KindFind grid.Kind = 0x1601

// Find returns objects of an index.
var Find = grid.Operation[*FindRequest, storage.ListReply]{
	Op:     grid.Op{Kind: KindFind, Name: "index.find", ServerOnly: true},
	Decode: storage.List.Decode,
}

// Feature is indexes as a node knows them.
var Feature = grid.Feature{
	Kinds: 0x1600,
	Since: 2,
	Ops: func(s grid.Services) []grid.Op {
		op := Find.Typed()
		if op.Serve = s.Indexes; op.Serve == nil {
			op.Serve = new(Indexes).Serve
		}
		return []grid.Op{op}
	},
}

// Serve answers Find: it is for grid.Services.
func (x *Indexes) Serve(
	ctx context.Context, _ *grid.Caller, in *pack.Cursor, n int, out []byte,
) ([]byte, error) {
	r, err := readFind(in, n)
	if err != nil {
		return out, err
	}
	reply, err := x.find(ctx, r)
	if err != nil {
		return out, err
	}
	return storage.AppendListReply(out, reply), nil
}

// FindRequest asks an index: [index, query, order, limit, reader or nil, cursor or nil].
type FindRequest struct {
	Index string
	// Query is as package query has it, about value.FIELD, collection, key, user_id, version, read,
	// write, create_time and update_time.
	Query string
	// Order has such names, or _score; a - before one turns it round. Without any the best match
	// comes first. Of those that are alike, the one that was written last.
	Order  []string
	Limit  int     // up to PageObjectsMax; 0: storage.PageObjectsMax
	Reader grid.ID // only what this player may read; zero: all
	Cursor []byte  // Next of the page before; nil: from the first
}

// Fields is the number of fields that Append appends.
func (r *FindRequest) Fields() int { return 6 }

// Append appends the fields of the request.
func (r *FindRequest) Append(b []byte) []byte {
	b = pack.AppendArray(pack.AppendString(pack.AppendString(b, r.Index), r.Query), len(r.Order))
	for _, name := range r.Order {
		b = pack.AppendString(b, name)
	}
	if b = pack.AppendInt(b, int64(r.Limit)); r.Reader == (grid.ID{}) {
		b = pack.AppendNil(b)
	} else {
		b = pack.AppendBytes(b, r.Reader[:])
	}
	return grid.AppendCursor(b, r.Cursor)
}

func readFind(in *pack.Cursor, n int) (r *FindRequest, err error) {
	if err := grid.CheckFields(n, 6); err != nil {
		return nil, err
	}
	r = &FindRequest{Index: string(in.String()), Query: string(in.String())}
	fields := in.Array()
	if fields > OrderFieldsMax {
		return nil, fault.New(fault.InvalidArgument,
			"an order by %d fields: use up to %d", fields, OrderFieldsMax)
	}
	for range fields {
		r.Order = append(r.Order, string(in.String()))
	}
	limit := in.Int()
	if !in.Nil() {
		if r.Reader, err = grid.ReadUser(in); err != nil {
			return nil, err
		}
	}
	r.Cursor = grid.ReadCursor(in)
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case len(r.Index) > NameBytesMax:
		return nil, fault.New(fault.InvalidArgument,
			"the name of an index has up to %d bytes", NameBytesMax)
	case limit < 0 || limit > PageObjectsMax:
		return nil, fault.New(fault.InvalidArgument,
			"a limit of %d: use 1 to %d", limit, PageObjectsMax)
	case limit == 0:
		limit = storage.PageObjectsMax
	}
	r.Limit = int(limit)
	return r, nil
}
