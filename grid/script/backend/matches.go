package backend

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/presence"
)

// Match looks up a match. It returns nil if the match has ended, or if it is a relayed match
// without players.
func (a *API) Match(ctx context.Context, id grid.ID) (_ *directory.Entry, err error) {
	e := directory.Entry{ID: id}
	if match.SortOf(id).IsRelayed() {
		var r presence.CountReply
		r, err = Do(ctx, a.Client, presence.Count, &presence.CountRequest{Key: match.Key(id)})
		e.Size = r.Count
	} else {
		e, err = Do(ctx, a.Client, authoritative.Get, &authoritative.GetRequest{ID: id})
		err = IgnoreMissing(err)
	}
	if err != nil || e.Size == 0 && e.Rate == 0 {
		return nil, err
	}
	return &e, nil
}

// Matches returns up to s.Limit matches that fit a search. An empty label and a negative maximum
// size are no filters.
func (a *API) Matches(
	ctx context.Context, s directory.Search, label string, maxSize int,
) (all []directory.Entry, err error) {
	if match.Narrow(&s, label, max(maxSize, 0), maxSize >= 0); s.Limit > 0 &&
		(maxSize < 0 || maxSize >= s.Min) {
		all, _, err = a.Search(ctx, match.List, s)
	}
	return all, err
}

// Search returns up to s.Limit matches or parties, fetching as many pages as needed.
func (a *API) Search(
	ctx context.Context, op grid.Operation[*directory.Search, directory.Page], s directory.Search,
) (all []directory.Entry, next []byte, _ error) {
	return collect(s.Limit, directory.PageMax, s.Cursor,
		func(limit int, cursor []byte) ([]directory.Entry, []byte, error) {
			s.Limit, s.Cursor = limit, cursor
			page, err := Do(ctx, a.Client, op, &s)
			a.vm.Spend(len(page.Entries))
			return page.Entries, page.Next, err
		})
}
