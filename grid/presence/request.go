package presence

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The kinds of presence queries.
const (
	KindList  grid.Kind = 0x0301
	KindCount grid.Kind = 0x0302
)

// The query sent to a slot has the same fields as the client's request, except that the stream is
// encoded as a raw key.

// ListRequest asks for the presences on a stream, in order of sessions:
// [stream, after or nil, limit].
//
//codec:generate request
type ListRequest struct {
	Key []byte `is:"stream"` // the stream key
	// the Next value of the previous reply; zero for the first page
	After grid.SessionID `codec:"nil"`
	// page size, up to PageMembersMax; 0 means the maximum
	Limit int `codec:"default=PageMembersMax"`
}

// decode reads the pagination fields.
func (r *ListRequest) decode(in *pack.Cursor) (err error) {
	if !in.Nil() {
		if r.After, err = grid.ReadSession(in); err != nil {
			return err
		}
	}
	limit := in.Int()
	if in.Err() == nil && (limit < 1 || limit > PageMembersMax) {
		return fault.New(fault.InvalidArgument,
			"a limit of %d presences: ask for 1 to %d", limit, PageMembersMax)
	}
	r.Limit = int(limit)
	return in.Err()
}

// CountRequest asks how many presences are on a stream. Encoding: [stream].
//
//codec:generate request
type CountRequest struct {
	Key []byte `is:"stream"` // the stream key
}

// appendNext appends the session id after which the next page starts, or msgpack nil if it is 0.
func appendNext(b []byte, next grid.SessionID) []byte {
	if next == 0 {
		return pack.AppendNil(b)
	}
	return grid.AppendSession(b, next)
}
