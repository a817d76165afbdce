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

// readLimit reads and validates a page size.
func readLimit(in *pack.Cursor) (int, error) {
	limit := in.Int()
	if in.Err() == nil && (limit < 1 || limit > PageMembersMax) {
		return 0, fault.New(fault.InvalidArgument,
			"a limit of %d presences: ask for 1 to %d", limit, PageMembersMax)
	}
	return int(limit), in.Err()
}

// CountRequest asks how many presences are on a stream.
//
//codec:generate request
type CountRequest struct {
	Key []byte `is:"stream"` // the stream key
}
