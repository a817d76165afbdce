package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The presence queries. Package session has the operations for joining and leaving.
var (
	List = grid.Operation[*ListRequest, ListReply]{
		Op: grid.Op{Kind: KindList, Name: "presence.list", OfStream: true}, Decode: DecodeListReply}
	Count = grid.Operation[*CountRequest, CountReply]{
		Op: grid.Op{Kind: KindCount, Name: "presence.count", OfStream: true,
			// anyone may count a match's players; match listings show this too
			Open: grid.StreamMatch},
		Decode: DecodeCountReply}
)

// Ops returns the operations that list and count presences.
func Ops() []grid.Op {
	return []grid.Op{List.PreparedBy(prepareList), Count.PreparedBy(prepareCount)}
}

func prepareList(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	key, body, err = prepareKey(in, n, 3, out)
	if err != nil {
		return nil, out, err
	}
	var r ListRequest
	if err := r.decode(in); err != nil {
		return nil, out, err
	}
	return key, pack.AppendInt(appendNext(body, r.After), int64(r.Limit)), nil
}

func prepareCount(
	_ *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	return prepareKey(in, n, 1, out)
}

// prepareKey reads the stream from a request's first field, and starts a query body with the
// stream's key. The n argument is the request's field count, and want is the body's field count.
func prepareKey(in *pack.Cursor, n, want int, out []byte) (key, body []byte, err error) {
	if err := grid.CheckFields(n, want); err != nil {
		return nil, out, err
	}
	var buf [1 + grid.StreamNameBytesMax]byte
	stream, err := grid.ReadStream(in, buf[:0])
	if err != nil {
		return nil, out, err
	}
	body = pack.AppendBytes(pack.AppendArray(out, want), stream)
	return body[len(body)-len(stream):], body, nil
}
