package account

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// SearchPageMax is the maximum number of users on a page of search results.
	SearchPageMax = 100
	// positionBytes is an upper bound on the length of a search result's sort key. It allows for
	// folding, which turns one character into up to 33 bytes.
	positionBytes = 9 << 10
)

// The values of SearchRequest.Field.
const (
	ByName        = "name" // the username or the display name
	ByUsername    = "username"
	ByDisplayName = "display_name"
	ByEmail       = "email"
)

// SearchRequest finds users by a part of a name, ignoring case and accents, or by a whole e-mail
// address.
//
//codec:generate request read=readSearch
type SearchRequest struct {
	Text   string // an empty text matches every name
	Field  string // "username", "display_name", "name" for both (the default), or "email"
	Limit  int    `codec:"page=SearchPageMax"` // page size; the default and maximum is 100
	Cursor []byte // Next from the previous page, or nil
	// also list the names that contain the text, after those that begin with it
	Inside bool `codec:"omitempty"`
}

func (r *SearchRequest) validate() error {
	if !slices.Contains([]string{"", ByName, ByUsername, ByDisplayName, ByEmail}, r.Field) {
		return fault.New(fault.InvalidArgument, "cannot search by %.50q: use %s, %s, %s or %s",
			r.Field, ByName, ByUsername, ByDisplayName, ByEmail)
	}
	return grid.CheckText("search text", r.Text)
}

// SearchReply is a page of users, ordered by the name that matched and then by user id.
//
//codec:generate append=appendSearchReply decode=decodeSearchReply
type SearchReply struct {
	Users []SearchResult
	Next  []byte `codec:"cursor"` // the cursor of the next page, or nil on the last page
}

// SearchResult is a user that a search has found.
type SearchResult struct {
	User       grid.ID `codec:"user"`
	grid.Names `codec:"inline"`
}

func (k handlers) search(
	ctx context.Context, _ *grid.Caller, r *SearchRequest,
) (reply SearchReply, err error) {
	// Ask for one extra result, to learn whether there is another page.
	// The slots remove the accents.
	q := slotSearch{prefix: foldCase(r.Text), field: cmp.Or(r.Field, ByName), limit: r.Limit + 1,
		inside: r.Inside}
	list := []byte(q.field + " " + q.prefix)
	after, err := grid.PositionOf(list, r.Cursor)
	if err != nil || len(after) > positionBytes {
		return reply, grid.ErrCursor
	}
	if q.field == ByEmail {
		return k.searchEmail(ctx, r.Text)
	}
	q.after = string(after)
	hits, err := k.searchSlots(ctx, q)
	if err != nil {
		return reply, err
	}
	if len(hits) > r.Limit {
		hits = hits[:r.Limit]
		reply.Next = grid.CursorOf(list, []byte(hits[r.Limit-1].position))
	}
	for _, h := range hits {
		reply.Users = append(reply.Users, h.result)
	}
	return reply, nil
}

func (c *Client) searchEmail(ctx context.Context, address string) (reply SearchReply, _ error) {
	x, err := c.WithEmail(ctx, address)
	if err == nil {
		reply.Users = []SearchResult{{x.User, x.Names}}
	} else if fault.CodeOf(err) != fault.NotFound {
		return reply, err
	}
	return reply, nil
}

// searchSlots returns the first q.limit hits of all slots. Once it has that many, it asks the
// remaining slots only for hits that sort before the last one.
func (c *Client) searchSlots(ctx context.Context, q slotSearch) (hits []searchHit, err error) {
	if node, ok := c.Calls.(*call.Client); ok {
		place, err := node.Budgets().Get(budget.Options{Name: "player search", Running: 2,
			Wait: 2 * time.Second, Stall: 3 * time.Second}).Enter(ctx)
		if err != nil {
			return nil, err
		}
		defer func() { place.Leave(ctx.Err() != nil) }()
	}
	err = call.Survey{
		Kind: kindSearch,
		Body: func() []byte { return appendSlotSearch(nil, q) },
		Result: func(_ grid.Slot, reply []byte) error {
			found, err := call.Reply[slotHits](reply, nil)
			for _, h := range found.hits {
				hits = q.insert(hits, h)
			}
			return err
		},
	}.Run(ctx, c.Calls)
	return hits, err
}
