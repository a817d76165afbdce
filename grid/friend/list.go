package friend

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// ListRequest lists a user's relationships, ordered by State and then by age. Encoding: [user or
// nil, state or nil, limit, cursor], optionally followed by Among.
//
//codec:generate request read=readList
type ListRequest struct {
	// defaults to the caller; only a backend may name another user
	User   grid.ID `codec:"user,nil"`
	State  *State  `codec:"state"`        // optional filter by relationship state
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor []byte  // Next from the previous page, or nil
	// Among optionally restricts the list to the given users, at most AmongMax. They are returned
	// on one page, in the order given.
	Among []grid.ID `name:"users" codec:"users=AmongMax,omitempty" input:"nonempty"`
}

var errState = fault.New(fault.InvalidArgument,
	"Invalid state - state must be between 0 and %d.", Blocked) // the text matches Nakama's

func readState(in *pack.Cursor) (State, error) {
	state := in.Int()
	if state < 0 || state > int64(Blocked) {
		return 0, errState
	}
	return State(state), nil
}

// Entry is one player in a user's friend list.
type Entry struct {
	User     grid.ID `codec:"user"`
	State    State   `codec:"uint=unrelated"`
	Updated  int64   // time of the last state change, in µs since 1970
	Metadata string  // the metadata passed to Add, if any
}

// ListReply is a page of a friend list. A short page is not necessarily the last.
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Entries []Entry
	Next    []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}

// reader serves the read-only operations.
type reader struct{ records record.Store }

func (s reader) list(
	ctx context.Context, c *grid.Caller, r *ListRequest,
) (reply ListReply, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return reply, err
	}
	if len(r.Among) > 0 {
		keys := tables.Keys(r.Among, record.UUID(user))
		page, err := tables.ReadUsers(ctx, s.records, record.Read{Table: Table, Keys: keys})
		if err == nil {
			reply.Entries, err = r.entries(page.Rows)
		}
		return reply, err
	}
	rows := record.Range{Index: byState, Limit: r.Limit, Prefix: []record.Value{record.UUID(user)}}
	if r.State != nil {
		rows.Prefix = append(rows.Prefix, record.Uint(uint64(*r.State)))
	} else {
		rows.To = []record.Value{record.Uint(uint64(Blocked))}
	}
	list := (&ListRequest{User: user, State: r.State}).Append(nil)
	if err := tables.ResumeEdges(&rows, list, r.Cursor); err != nil {
		return reply, err
	}
	page, err := tables.ReadUsers(ctx, s.records, record.Read{Table: Table, Range: rows})
	if err != nil {
		return reply, err
	}
	reply.Next = grid.CursorOf(list, page.Next)
	reply.Entries, err = r.entries(page.Rows)
	return reply, err
}

// entries converts rows of Table to friend list entries. It skips nil rows, rows that are hidden
// from the user, and rows that do not match r.State.
func (r *ListRequest) entries(rows []*record.Row) (all []Entry, _ error) {
	for _, row := range rows {
		if row == nil {
			continue
		}
		x, err := parseSide(row)
		if err != nil {
			return nil, err
		}
		if x.state <= Blocked && (r.State == nil || *r.State == x.state) {
			if all == nil {
				all = make([]Entry, 0, len(rows))
			}
			all = append(all, Entry{x.other, x.state, cmp.Or(x.changed, x.updated), x.metadata})
		}
	}
	return all, nil
}
