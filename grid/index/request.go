package index

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/storage"
)

// KindFind is the message kind of an index.find request.
const KindFind grid.Kind = 0x1601

// Find searches a storage index.
var Find = grid.Operation[*FindRequest, storage.ListReply]{
	Kind: KindFind, Name: "index.find", ServerOnly: true,
	Decode: storage.List.Decode,
}

// Feature declares the storage index feature.
var Feature = grid.Feature{
	Kinds:  0x1600,
	Scopes: "storage",
	Since:  2,
	Ops: func(s grid.Services) []grid.Op {
		op := Find.Typed()
		if op.Serve = s.Indexes; op.Serve == nil {
			op.Serve = new(Indexes).Serve
		}
		return []grid.Op{op}
	},
}

// Serve answers an index.find request. Assign this method to grid.Services.Indexes.
func (x *Indexes) Serve(
	ctx context.Context, c *grid.Caller, in *pack.Cursor, n int, out []byte,
) ([]byte, error) {
	r, err := readFind(in, n)
	if err != nil {
		return out, err
	}
	if err := query.CheckOperators(c, r.Query); err != nil {
		return out, err
	}
	reply, err := x.find(ctx, r)
	if err != nil {
		return out, err
	}
	return storage.AppendListReply(out, reply), nil
}

// FindRequest searches an index.
//
//codec:generate request read=readFind
type FindRequest struct {
	Index string `audit:"target"`
	// Query is a query string over the fields value.FIELD, collection, key, user_id, version, read,
	// write, create_time and update_time.
	Query string
	// Order lists the fields, or _score, to sort by; a leading - sorts descending. By default the
	// best match comes first. Ties go to the most recently written object.
	Order  []string `codec:"order"`
	Limit  int      // page size, up to PageObjectsMax; 0 means storage.PageObjectsMax
	Reader grid.ID  `codec:"user,nil"` // if set, returns only objects that this player may read
	// the Next value of the previous reply; nil for the first page
	Cursor []byte `codec:"cursor"`
}

func readOrder(in *pack.Cursor) (order []string, err error) {
	fields := in.Array()
	if fields > OrderFieldsMax {
		return nil, fault.OverLimit("an order by %d fields: use up to %d", fields, OrderFieldsMax)
	}
	for range fields {
		order = append(order, string(in.String()))
	}
	return order, nil
}

func (r *FindRequest) validate() error {
	switch {
	case len(r.Index) > NameBytesMax:
		return fault.OverLimit("the name of an index may have up to %d bytes", NameBytesMax)
	case r.Limit < 0 || r.Limit > PageObjectsMax:
		return fault.New(fault.InvalidArgument,
			"a limit of %d: use 1 to %d", r.Limit, PageObjectsMax)
	case r.Limit == 0:
		r.Limit = storage.PageObjectsMax
	}
	return nil
}
