package notification

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// GetRequest looks up stored notifications by id.
//
//codec:generate request read=readGet
type GetRequest struct {
	// User is the recipient. It is required only for a notification that was sent to several users,
	// because their copies share one id.
	User grid.ID   `codec:"user,nil"`
	IDs  []grid.ID `codec:"ids=PageMax"` // notification ids, at most PageMax
}

// Kept is a stored notification and its recipient.
type Kept struct {
	User grid.ID `codec:"user"`
	Notification
}

// GetReply holds the notifications that exist, in request order.
//
//codec:generate append=appendGetReply decode=decodeGetReply
type GetReply struct{ Notifications []Kept }

func (s reader) get(
	ctx context.Context, _ *grid.Caller, r *GetRequest,
) (reply GetReply, err error) {
	var found [][]Kept // the recipients of each id
	var broadcasts []*record.Row
	reads := []record.Read{{Table: broadcastsTable, Keys: tables.Keys(r.IDs)}}
	for _, id := range r.IDs {
		reads = append(reads, lookup(r.User, id))
	}
	err = s.records.View(ctx, func(v record.Reader) (err error) {
		record.Preload(v, reads...)
		found = make([][]Kept, len(r.IDs))
		for i, id := range r.IDs {
			row, n, err := find(v, r.User, id)
			if err != nil {
				return err
			}
			if row != nil {
				found[i] = []Kept{{personalOf(row).user, n}}
			}
		}
		broadcasts, err = v.GetMany(broadcastsTable, reads[0].Keys...)
		return err
	})
	if err != nil {
		return reply, err
	}
	for i, id := range r.IDs {
		if found[i] == nil && broadcasts[i] != nil {
			if found[i], err = s.findBroadcast(ctx, r.User, id); err != nil {
				return reply, err
			}
		}
		if len(found[i]) > 1 {
			return reply, errAmbiguous(id)
		}
		reply.Notifications = append(reply.Notifications, found[i]...)
	}
	return reply, nil
}

// ErrAmbiguous rejects a request that names a notification with several recipients, but no user. A
// change that is meant for one recipient must not affect another.
var ErrAmbiguous = errAmbiguous(grid.ID{})

func errAmbiguous(id grid.ID) error {
	return fault.Define(fault.InvalidArgument, "notification.ambiguous",
		"several users have the notification %v: name the user", id)
}

// lookup returns the read that find makes.
func lookup(user, id grid.ID) record.Read {
	if user != (grid.ID{}) {
		return record.Read{Table: Table, Keys: tables.Keys([]grid.ID{id}, record.UUID(user))}
	}
	return record.Read{Table: Table, Range: record.Range{Index: byID,
		Prefix: []record.Value{record.UUID(id)}, Limit: 2, Loose: true}}
}

// find returns a personal notification and its row, or a nil row if it does not exist. If user is
// zero, the notification must have only one recipient.
func find(r record.Reader, user, id grid.ID) (row *record.Row, n Notification, err error) {
	if read := lookup(user, id); read.Keys != nil {
		row, err = r.Get(Table, read.Keys[0]...)
	} else {
		var page record.Page
		page, err = r.Scan(Table, read.Range)
		if len(page.Rows) > 1 {
			return nil, n, errAmbiguous(id)
		}
		if len(page.Rows) == 1 {
			row = page.Rows[0]
		}
	}
	if row == nil || err != nil {
		return nil, n, err
	}
	if n, err = stored(id, row); err != nil {
		return nil, n, err
	}
	return row, n, nil
}
