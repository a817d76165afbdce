package notification

import (
	"context"
	"encoding/binary"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// ListRequest lists a user's stored notifications, oldest first.
//
//codec:generate request read=readList
type ListRequest struct {
	// defaults to the caller; only a backend may name another user
	User   grid.ID `codec:"user,nil"`
	Limit  int     `codec:"page=PageMax"`      // page size; the default and maximum is PageMax
	Cursor []byte  `nakama:"cacheable_cursor"` // Next from the previous page, or nil
}

// ListReply is a page of stored notifications.
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Notifications []Notification // a short page means that there are no more yet
	// Next is the cursor after this page. It is always set, so a client can use it later to fetch
	// newer notifications.
	Next []byte `codec:"cursor"`
}

// reader serves the requests that read stored notifications.
type reader struct {
	records record.Store
	calls   grid.Calls
}

// listCursor holds the sequence numbers of the last personal notification and the last broadcast on
// earlier pages. Each is encoded as 8 bytes. A zero broadcast number is omitted, which matches the
// cursor format of earlier releases.
type listCursor struct{ personal, broadcast uint64 }

func decodeListCursor(b []byte) (c listCursor, err error) {
	if b != nil && len(b) != 8 && len(b) != 16 {
		return c, grid.ErrCursor
	}
	var full [16]byte
	copy(full[:], b)
	return listCursor{min(binary.BigEndian.Uint64(full[:]), record.UintMax-1),
		min(binary.BigEndian.Uint64(full[8:]), record.UintMax-1)}, nil
}

func (c listCursor) encode() []byte {
	b := binary.BigEndian.AppendUint64(nil, c.personal)
	if c.broadcast == 0 {
		return b
	}
	return binary.BigEndian.AppendUint64(b, c.broadcast)
}

// list serves a ListRequest. It first assumes that there are no new broadcasts, which is the usual
// case. That saves reading the user's account and the list of broadcasts.
func (s reader) list(
	ctx context.Context, c *grid.Caller, r *ListRequest,
) (reply ListReply, err error) {
	l := listing{limit: r.Limit}
	if l.user, err = c.Whom(r.User); err != nil {
		return reply, err
	}
	if old, ok := oldcursor.Decode(r.Cursor, "notificationCacheableCursor"); ok {
		l.after.personal, err = s.lastSeen(ctx, l.user, old)
	} else {
		l.after, err = decodeListCursor(r.Cursor)
	}
	if err != nil {
		return reply, err
	}
	var newer record.Page
	since := record.Range{Index: byNumber, Limit: 1,
		From: []record.Value{record.Uint(l.after.broadcast + 1)}}
	err = s.records.View(ctx, func(v record.Reader) (err error) {
		record.Preload(v, record.Read{Table: Table, Range: l.rows()},
			record.Read{Table: broadcastsTable, Range: since})
		if newer, err = v.Scan(broadcastsTable, since); err == nil && len(newer.Rows) == 0 {
			reply, err = l.page(v, new(inbox))
		}
		return err
	})
	if err != nil || len(newer.Rows) == 0 {
		return reply, err
	}
	if l.created, err = accountCreated(ctx, s.calls, l.user); err != nil {
		return reply, err
	}
	err = s.records.View(ctx, func(v record.Reader) error {
		since.Limit = l.limit
		record.Preload(v, record.Read{Table: Table, Range: l.rows()},
			record.Read{Table: rosterTable, Keys: [][]record.Value{{record.Uint(0)}}},
			record.Read{Table: marksTable, Keys: tables.Keys([]grid.ID{l.user})},
			record.Read{Table: broadcastsTable, Range: since, // page looks these up by key
				Joins: []record.Join{{Table: broadcastsTable, Columns: []int{0}}}})
		x, err := loadInbox(v, l.user)
		if err == nil {
			reply, err = l.page(v, x)
		}
		return err
	})
	return reply, err
}

// listing describes one page of a user's notifications.
type listing struct {
	user    grid.ID
	created int64 // when the user's account was created
	after   listCursor
	limit   int
}

// numbered is a stored notification with its sequence number.
type numbered struct {
	Notification
	number uint64
}

// page merges the user's personal notifications and broadcasts by time. It never reorders either
// list, so the cursor skips nothing even if the nodes' clocks disagree.
func (l *listing) page(v record.Reader, x *inbox) (reply ListReply, err error) {
	personal, err := l.personal(v)
	if err != nil {
		return reply, err
	}
	shared, passed, err := l.broadcasts(v, x)
	if err != nil {
		return reply, err
	}
	next := l.after
	reply.Notifications = make([]Notification, min(l.limit, len(personal)+len(shared)))
	for i := range reply.Notifications {
		if len(shared) == 0 || len(personal) > 0 && personal[0].Created <= shared[0].Created {
			reply.Notifications[i], next.personal = personal[0].Notification, personal[0].number
			personal = personal[1:]
		} else {
			reply.Notifications[i], next.broadcast = shared[0].Notification, shared[0].number
			shared = shared[1:]
		}
	}
	if len(shared) == 0 {
		next.broadcast = passed
	}
	reply.Next = next.encode()
	return reply, nil
}

// rows returns the range of the user's own notifications after the cursor.
func (l *listing) rows() record.Range {
	return record.Range{Index: byNumber, Prefix: []record.Value{record.UUID(l.user)},
		From: []record.Value{record.Uint(l.after.personal + 1)}, Limit: l.limit}
}

// personal returns up to a page of the user's own notifications. Large ones take several scans.
func (l *listing) personal(v record.Reader) (all []numbered, _ error) {
	rows := l.rows()
	for more := true; more && len(all) < l.limit; more = rows.After != nil {
		rows.Limit = l.limit - len(all)
		page, err := v.Scan(Table, rows)
		if err != nil {
			return nil, err
		}
		for _, row := range page.Rows {
			p := personalOf(row)
			n, err := stored(p.id, row)
			if err != nil {
				return nil, err
			}
			all = append(all, numbered{n, p.number})
		}
		rows.After = page.Next
	}
	return all, nil
}

// broadcasts returns up to a page of the user's broadcasts. It also returns the sequence number of
// the last broadcast examined, for the cursor.
func (l *listing) broadcasts(v record.Reader, x *inbox) (all []numbered, passed uint64, _ error) {
	var positions []int
	passed = l.after.broadcast
	for i := 0; i < len(x.entries) && len(positions) < l.limit; i++ {
		if x.number(i) > passed && x.has(i, l.created) {
			positions = append(positions, i)
		}
		passed = max(passed, x.number(i))
	}
	found, err := x.read(v, positions...)
	for _, i := range positions {
		all = append(all, numbered{found[i], x.number(i)})
	}
	return all, passed, err
}
