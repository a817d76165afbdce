package storage

import (
	"bytes"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// positionColumns describes an object's position in Nakama's list order.
var positionColumns = []record.Column{{Name: "read", Type: record.TypeInt}, keyColumn, ownerColumn}

func appendPosition(b []byte, o *Object) []byte {
	return record.AppendTuple(b,
		record.Int(int64(o.Read.Number())), record.String(o.Key), record.UUID(o.Owner))
}

// CursorAfter returns a cursor for the objects that follow the given one in Nakama's list order: by
// read permission, key and owner. The request must set ByPermission.
func (r *ListRequest) CursorAfter(last *Object) []byte {
	switch {
	case r.Hidden:
		return appendPosition([]byte{amongLater}, last)
	case r.Public:
		return record.AppendTuple(nil, publicKey(keyOf(last.Owner, r.Collection, last.Key))...)
	}
	return record.AppendTuple(append([]byte(permissionCursor), byte(last.Read.Number())),
		keyOf(r.Owner, r.Collection, last.Key)...)
}

// listLater continues a listing of a whole collection that began in Nakama's order. It lists the
// collection in listAll's order, and omits the objects that were already returned. The cursor holds
// the last such object's position, followed by a cursor of listAll.
func listLater(r record.Reader, c *grid.Caller, q ListRequest) (ListReply, error) {
	_, rest, err := record.DecodeTuple(q.Cursor, positionColumns, nil)
	if err != nil || len(rest) > 0 && rest[0] == amongLater {
		return ListReply{}, errCursor
	}
	position := q.Cursor[:len(q.Cursor)-len(rest)]
	q.Cursor = rest
	reply, err := listAll(r, c, q)
	reply.Objects = slices.DeleteFunc(reply.Objects,
		func(o Object) bool { return bytes.Compare(appendPosition(nil, &o), position) <= 0 })
	if reply.Next != nil {
		reply.Next = slices.Concat([]byte{amongLater}, position, reply.Next)
	}
	return reply, err
}
