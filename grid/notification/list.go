package notification

import (
	"context"
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// ListRequest lists a user's stored notifications, oldest first. Encoding: [user or nil, limit,
// cursor].
//
//codec:generate request read=readList
type ListRequest struct {
	// defaults to the caller; only a backend may name another user
	User   grid.ID `codec:"user,nil"`
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor []byte  // Next from the previous page, or nil
}

// ListReply is a page of stored notifications. Encoding: [[notification, …], next].
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Notifications []Notification // a short page means that there are no more yet
	// Next is the cursor after this page. It is always set, so a client can use it later to fetch
	// newer notifications.
	Next []byte `codec:"cursor"`
}

// reader serves the requests that read stored notifications.
type reader struct{ records record.Store }

// list serves a ListRequest. Only the last page can be short, because PageMax rows always fit in
// record.PageBytesMax. The cursor is the sequence number of the last notification returned.
func (s reader) list(
	ctx context.Context, c *grid.Caller, r *ListRequest,
) (reply ListReply, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return reply, err
	}
	last := uint64(0)
	if r.Cursor != nil {
		if len(r.Cursor) != 8 {
			return reply, grid.ErrCursor
		}
		last = min(binary.BigEndian.Uint64(r.Cursor), record.UintMax-1)
	}
	page, err := tables.Scan(ctx, s.records, Table, record.Range{Index: byNumber, Limit: r.Limit,
		Prefix: []record.Value{record.UUID(user)}, From: []record.Value{record.Uint(last + 1)}})
	if err != nil {
		return reply, err
	}
	reply.Notifications = make([]Notification, len(page.Rows))
	for i, row := range page.Rows {
		n := &reply.Notifications[i]
		n.ID, n.Persistent = row.Key[1].UUID(), true
		if err := n.read(row.Doc); err != nil {
			return reply, fault.New(fault.Internal, "decode notification %v: %v", n.ID, err)
		}
		last = row.Columns[0].Uint()
	}
	reply.Next = binary.BigEndian.AppendUint64(nil, last)
	return reply, nil
}
