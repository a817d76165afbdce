package presence

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The presence queries. Package session has the operations for joining and leaving.
var (
	List = grid.Operation[*ListRequest, ListReply]{
		Kind: KindList, Name: "presence.list", OfStream: true, Decode: DecodeListReply}
	Count = grid.Operation[*CountRequest, CountReply]{
		Kind: KindCount, Name: "presence.count", OfStream: true,
		// anyone may count a match's players; match listings show this too
		Open:   grid.StreamMatch,
		Decode: DecodeCountReply}
)

// Ops returns the operations that list and count presences.
func Ops() []grid.Op {
	return []grid.Op{List.PreparedBy(prepareList), Count.PreparedBy(prepareCount)}
}

// The requests are read by hand, because a generated decoder would allocate the stream key.

func prepareList(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	var q listQuery
	q.key, err = grid.ReadStream(in, make([]byte, 0, keyRoom))
	if err == nil && !in.Nil() {
		q.after, err = grid.ReadSession(in)
	}
	if err == nil {
		q.limit, err = readLimit(in)
	}
	if err = cmp.Or(grid.CheckFields(n, 3), err); err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendListQuery(out, q))
}

func prepareCount(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	stream, err := grid.ReadStream(in, make([]byte, 0, keyRoom))
	if err = cmp.Or(grid.CheckFields(n, 1), err); err != nil {
		return nil, out, err
	}
	return grid.Routed(out, appendCountQuery(out, countQuery{stream}))
}
