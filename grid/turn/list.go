package turn

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// ListRequest asks for the matches of a player, the newest first.
//
//codec:generate request read=readList
type ListRequest struct {
	// defaults to the caller; only a backend may name another user
	User   grid.ID `codec:"user,nil"`
	Limit  int     `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor []byte  // Next from the previous page, or nil
}

func (r *ListRequest) validate() error {
	if r.Cursor != nil && len(r.Cursor) != seatBytes-idBytes {
		return grid.ErrCursor
	}
	return nil
}

// ListReply is a page of matches.
//
//codec:generate append=appendListReply decode=decodeListReply
type ListReply struct {
	Matches []View
	Next    []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}

func (r referee) list(ctx context.Context, c *grid.Caller, q *ListRequest) (p ListReply, _ error) {
	user, err := c.Whom(q.User)
	if err != nil {
		return p, err
	}
	keys, err := r.seats(ctx, user, q.Cursor, q.Limit+1)
	if err != nil {
		return p, err
	}
	if len(keys) > q.Limit {
		keys, p.Next = keys[:q.Limit], []byte(keys[q.Limit-1][idBytes:])
	}
	p.Matches = make([]View, len(keys))
	err = call.Each(len(keys), func(i int) (err error) {
		id := matchOfSeat(keys[i])
		p.Matches[i], err = call.Query[View](ctx, r.Calls, slotOf(id), KindGet, Request{id, user})
		if fault.CodeOf(err) == fault.NotFound {
			// The player is no longer in the match, but the player's list has not been updated yet.
			err = nil
		}
		return err
	})
	p.Matches = slices.DeleteFunc(p.Matches, func(v View) bool { return v.Turn == 0 })
	return p, err
}

// seats queries the user's slot for a page of the user's match list; see seatKey.
func (r referee) seats(
	ctx context.Context, user grid.ID, after []byte, limit int,
) (keys []string, _ error) {
	reply, err := call.Query[seatsReply](ctx, r.Calls, grid.SlotOf(user[:]), kindSeats,
		seatsQuery{user, after, limit})
	return reply.keys, err
}
