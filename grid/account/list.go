package account

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// KindSome queries a page of a slot's account ids in ascending order. Its body is a
// call.PageQuery.
const KindSome grid.Kind = 0x0590

//codec:generate reply
type someReply struct {
	users []grid.ID `codec:"users=someMax"`
}

const (
	// someMax is the maximum number of account ids that a slot returns per query.
	someMax = 100
	// someSlots is the maximum number of slots that After queries concurrently.
	someSlots = 256
)

// After returns a page of account ids, ordered by slot and then by id. The page starts after the
// given user, who need not exist; pass the zero id for the first page. The most argument is the
// page size, and a shorter page is the last. If there are few accounts, After has to query every
// slot, which is slow.
func (c *Client) After(ctx context.Context, user grid.ID, most int) (all []grid.ID, err error) {
	slot := 0
	if user != nobody {
		slot = int(grid.SlotOf(user[:]))
	}
	for n := 1; slot < grid.Slots && len(all) < most; {
		pages, behind := make([][]grid.ID, min(n, grid.Slots-slot)), make([]grid.ID, n)
		behind[0] = user
		err := call.Each(len(pages), func(i int) error {
			body := call.AppendPageQuery(nil, call.PageQuery{After: behind[i]})
			r, err := call.Reply[someReply](c.Calls.Query(ctx, grid.Slot(slot+i), KindSome, body))
			pages[i] = r.users
			return err
		})
		if err != nil {
			return nil, err
		}
		user, n = nobody, min(2*n, someSlots)
		for _, page := range pages {
			// A full page means that this slot may have more accounts, so query it again.
			if all = append(all, page...); len(page) == someMax {
				user, n = page[someMax-1], 1
				break
			}
			slot++
		}
	}
	return all[:min(len(all), most)], nil
}

// Some returns up to the given number of distinct account ids, starting from a random position.
func (c *Client) Some(ctx context.Context, most int) ([]grid.ID, error) {
	var from grid.ID
	c.Calls.Random(from[:])
	all, err := c.After(ctx, from, most)
	if err != nil || len(all) == most {
		return all, err
	}
	first, err := c.After(ctx, nobody, most-len(all))
	if len(all) > 0 && slices.Contains(first, all[0]) {
		first = first[:slices.Index(first, all[0])]
	}
	return append(all, first...), err
}

// some answers a KindSome query with a page of this slot's account ids.
func (a *Accounts) some(q call.PageQuery) (r someReply, _ error) {
	a.users.from(string(q.After[:])+afterAll, func(row string) bool {
		r.users = append(r.users, grid.ID([]byte(row[:len(q.After)])))
		return len(r.users) < someMax
	})
	return r, nil
}
