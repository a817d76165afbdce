package storage

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// reader implements the operations that read and list storage objects.
type reader struct{ store record.Store }

// mayRead reports whether a caller may read an object.
func mayRead(c *grid.Caller, owner grid.ID, a Access) bool {
	return c.Server || a == ByAll || a == ByOwner && owner == c.User
}

func readNames(in *pack.Cursor, n int) (*ReadRequest, error) {
	count, err := beginBatch(in, n, BatchObjectsMax)
	if err != nil {
		return nil, err
	}
	r := &ReadRequest{Objects: make([]ObjectID, count)}
	for i := range r.Objects {
		o, err := decodeSentID(in)
		if err != nil {
			return nil, err
		}
		r.Objects[i] = ObjectID{string(o.collection), string(o.key), o.owner, ""}
	}
	return r, nil
}

// read returns the requested objects that exist and that the caller may read.
func (s reader) read(
	ctx context.Context, c *grid.Caller, q *ReadRequest,
) (reply ReadReply, err error) {
	keys := make([][]record.Value, len(q.Objects))
	for i, o := range q.Objects {
		keys[i] = keyOf(o.Owner, o.Collection, o.Key)
	}
	err = s.store.View(ctx, func(r record.Reader) error {
		record.Preload(r, record.Read{Table: Objects, Keys: keys})
		var done int
		reply.Objects, done, err = find(r, c, keys)
		if err == nil && done < len(keys) {
			return errReplySize
		}
		return err
	})
	return reply, err
}

// find loads the objects with the given keys, up to ReplyBytesMax in total. It skips objects that
// are missing or that the caller may not read. It also returns how many keys it processed.
func find(
	r record.Reader, c *grid.Caller, keys [][]record.Value,
) (objects []Object, done int, err error) {
	size := 0
	for done < len(keys) {
		rows, err := r.GetMany(Objects, keys[done:min(done+loadObjects, len(keys))]...)
		if err != nil {
			return nil, done, err
		}
		for _, row := range rows {
			s, err := parseStored(row)
			if err != nil {
				return nil, done, err
			}
			if row != nil && mayRead(c, row.Key[0].UUID(), s.read) {
				if size += len(s.value); size > ReplyBytesMax && len(objects) > 0 {
					return objects, done, nil
				}
				objects = append(objects, s.object(row.Key))
			}
			done++
		}
	}
	return objects, done, nil
}

func readList(in *pack.Cursor, n int) (*ListRequest, error) {
	if err := grid.CheckFields(n, 4); err != nil {
		return nil, err
	}
	collection := in.String()
	r := &ListRequest{Public: in.Nil()}
	if !r.Public {
		owner, err := readOwner(in)
		if err != nil {
			return nil, err
		}
		r.Owner = owner
	}
	limit := in.Int()
	if !in.Nil() {
		r.Cursor = append(r.Cursor, in.Bytes()...)
	}
	r.Hidden = n > 4 && in.Bool()
	r.ByPermission = n > 5 && in.Bool()
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case limit < 0 || limit > PageObjectsMax:
		return nil, errLimit
	case limit == 0:
		limit = PageObjectsMax
	}
	r.Collection, r.Limit = string(collection), int(limit)
	return r, checkName("collection", collection)
}

// list returns a page of the objects that the caller may read.
func (s reader) list(
	ctx context.Context, c *grid.Caller, q *ListRequest,
) (reply ListReply, err error) {
	err = s.store.View(ctx, func(r record.Reader) error {
		switch {
		case q.Public && q.Hidden && c.Server:
			reply, err = listAll(r, c, *q)
		case q.Public:
			reply, err = listPublic(r, c, q)
		case q.ByPermission:
			reply, err = listByPermission(r, c, q)
		default:
			reply, err = listOwn(r, c, q)
		}
		if len(q.Cursor) > 0 && fault.CodeOf(err) == fault.InvalidArgument {
			err = errCursor // all other arguments were validated, so the cursor must be at fault
		}
		return err
	})
	return reply, err
}

// listPublic lists the publicly readable objects of all owners.
func listPublic(r record.Reader, c *grid.Caller, q *ListRequest) (reply ListReply, err error) {
	in := record.Range{Limit: q.Limit, After: q.Cursor,
		Prefix: []record.Value{record.String(q.Collection)}}
	record.Preload(r, record.Read{Table: Public, Range: in,
		Joins: []record.Join{{Table: Objects, Columns: []int{2, 0, 1}}}}) // see objectKey
	page, err := r.Scan(Public, in)
	if err != nil {
		return reply, err
	}
	keys := make([][]record.Value, len(page.Rows))
	for i, row := range page.Rows {
		keys[i] = objectKey(row.Key)
	}
	done := 0
	reply.Objects, done, err = find(r, c, keys)
	if reply.Next = page.Next; err == nil && done < len(keys) {
		reply.Next = record.AppendTuple(nil, page.Rows[done-1].Key...)
	}
	return reply, err
}

// listedRows is the maximum number of stored objects that one storage.list request scans.
const listedRows = 10 * record.RowsMax

// listOwn lists one owner's objects that the caller may read. If it has to skip many unreadable
// objects, it may return a short or empty page even though more pages follow.
func listOwn(r record.Reader, c *grid.Caller, q *ListRequest) (reply ListReply, err error) {
	in := record.Range{Limit: q.Limit, After: q.Cursor, Prefix: q.ownerPrefix()}
	record.Preload(r, record.Read{Table: Objects, Range: in})
	size := 0
	for looked := 0; ; {
		page, err := r.Scan(Objects, in)
		if err != nil {
			return reply, err
		}
		for _, row := range page.Rows {
			s, err := parseStored(row)
			if err != nil {
				return reply, err
			}
			if !mayRead(c, q.Owner, s.read) {
				continue
			}
			size += len(s.value)
			if len(reply.Objects) == q.Limit || size > PageBytesMax && len(reply.Objects) > 0 {
				reply.Next = after(reply.Objects)
				return reply, nil
			}
			reply.Objects = append(reply.Objects, s.object(row.Key))
		}
		looked += len(page.Rows)
		if page.Next == nil || len(reply.Objects) == q.Limit || looked >= listedRows {
			reply.Next = page.Next
			return reply, nil
		}
		in.After, in.Limit = page.Next, record.RowsMax
	}
}

// ownerPrefix returns the table key prefix for the request's owner and, if set, its collection.
func (r *ListRequest) ownerPrefix() []record.Value {
	if r.Collection == "" {
		return []record.Value{record.UUID(r.Owner)}
	}
	return []record.Value{record.UUID(r.Owner), record.String(r.Collection)}
}

// after returns the cursor that continues a list after the last of the given objects.
func after(objects []Object) []byte {
	o := &objects[len(objects)-1]
	return record.AppendTuple(nil, keyOf(o.Owner, o.Collection, o.Key)...)
}
