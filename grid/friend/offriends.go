package friend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// OfFriendsRequest asks for the friends of a user's friends.
//
//codec:generate request read=readOfFriends
type OfFriendsRequest struct {
	// defaults to the caller; only a backend may name another user
	User   grid.ID `codec:"user,nil"`
	Limit  int     `codec:"page=OfFriendsMax"` // page size; default and maximum OfFriendsMax
	Cursor []byte  // Next from the previous page, or nil
}

// Acquaintance is a friend of a friend.
type Acquaintance struct {
	Referrer grid.ID `codec:"user"` // the mutual friend
	User     grid.ID `codec:"user"`
}

// OfFriendsReply is a page of friends of friends. It excludes the user's own friends, and players
// who block or are blocked by the user. A player appears once per mutual friend. A short page is
// not necessarily the last.
//
//codec:generate append=appendOfFriendsReply decode=decodeOfFriendsReply
type OfFriendsReply struct {
	All  []Acquaintance `name:"entries"`
	Next []byte         `codec:"cursor"` // cursor of the next page, or nil on the last page
}

func (s reader) ofFriends(
	ctx context.Context, c *grid.Caller, r *OfFriendsRequest,
) (reply OfFriendsReply, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return reply, err
	}
	list := (&OfFriendsRequest{User: user}).Append(nil)
	from, err := grid.PositionOf(list, r.Cursor)
	// Nakama lists in another order. Its cursor restarts the list, so that no player is missed.
	if _, old := oldcursor.Decode(r.Cursor, "friendsOfFriendsListCursor"); err != nil && !old {
		return reply, err
	}
	err = s.records.View(ctx, func(v record.Reader) error {
		w := walk{Reader: v, user: user, limit: r.Limit}
		if from != nil {
			if err := w.place.decode(new(pack.NewCursor(from))); err != nil {
				return err
			}
		}
		err := w.run()
		reply = OfFriendsReply{w.found, grid.CursorOf(list, w.next)}
		return err
	})
	return reply, err
}

// walk is an iterator over friends of friends. It visits the user's friends, oldest first, and
// reads each friend's own friend list.
type walk struct {
	record.Reader
	user  grid.ID
	limit int
	place

	looked int
	found  []Acquaintance
	next   []byte
}

// place is the position of a walk, as a cursor holds it.
//
//codec:generate append=.append decode=.decode
type place struct {
	before []byte  // position in the user's list just before the current friend, or nil
	friend grid.ID // the current friend, or zero if not known yet
	after  []byte  // position in the current friend's own list; nil at the start
}

// friendsOf returns the index range to scan for a user's friends, starting after a cursor position.
func friendsOf(user grid.ID, after []byte, limit int) record.Range {
	return record.Range{Index: byState, After: after, Limit: limit,
		Prefix: []record.Value{record.UUID(user), record.Uint(uint64(Friend))}}
}

func (w *walk) run() error {
	for {
		friends, err := w.Scan(Table, friendsOf(w.user, w.before, OfFriendsMax))
		if err != nil {
			return err
		}
		for i, row := range friends.Rows {
			friend := sideOf(row).other
			if friend != w.friend {
				w.friend, w.after = friend, nil
			}
			if i%listsAtOnce == 0 {
				w.preload(friends.Rows[i:min(i+listsAtOnce, len(friends.Rows))])
			}
			if full, err := w.friends(); full || err != nil {
				return err
			}
			w.before = positionOf(row)
		}
		if friends.Next == nil {
			return nil
		}
	}
}

// preload announces the reads for the next page of each friend's list. The first friend is the
// current one.
func (w *walk) preload(friends []*record.Row) {
	reads := make([]record.Read, len(friends))
	between := []record.Join{
		{Table: Table, Prefix: []record.Value{record.UUID(w.user)}, Columns: []int{1}}}
	for i, row := range friends {
		reads[i] = record.Read{Table: Table, Joins: between,
			Range: friendsOf(sideOf(row).other, nil, OfFriendsMax)}
	}
	reads[0].Range.After = w.after
	record.Preload(w.Reader, reads...)
}

// positionOf returns the cursor position from which a scan continues after the given row.
func positionOf(row *record.Row) []byte { return Table.AppendPosition(nil, 0, row) }

// friends adds the current friend's own friends to w.found, and reports whether the page must end.
func (w *walk) friends() (full bool, err error) {
	for w.looked++; ; {
		page, err := w.Scan(Table, friendsOf(w.friend, w.after, OfFriendsMax))
		if err != nil {
			return false, err
		}
		known, err := w.excluded(page.Rows)
		if err != nil {
			return false, err
		}
		for i, row := range page.Rows {
			if w.looked++; !known[i] {
				if len(w.found) == w.limit {
					w.next = w.place.append(nil)
					return true, nil
				}
				w.found = append(w.found, Acquaintance{w.friend, sideOf(row).other})
			}
			w.after = positionOf(row)
		}
		if w.looked >= examinedMax {
			w.next = w.place.append(nil)
			return true, nil
		}
		if page.Next == nil {
			return false, nil
		}
	}
}

// excluded reports, for each row, whether to leave its player out of the results. It excludes the
// user, the user's friends, and players who block or are blocked by the user.
func (w *walk) excluded(rows []*record.Row) ([]bool, error) {
	known, keys := make([]bool, len(rows)), make([][]record.Value, len(rows))
	for i, row := range rows {
		keys[i] = []record.Value{record.UUID(w.user), row.Key[1]}
		known[i] = sideOf(row).other == w.user
	}
	between, err := w.GetMany(Table, keys...)
	for i, row := range between {
		if row != nil {
			state := sideOf(row).state
			known[i] = state == Friend || state >= Blocked
		}
	}
	return known, err
}
