package hosted

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/lobby"
	"github.com/thronggrid/throng/grid/match"
)

// Listing describes a hosted match.
//
//codec:generate reply
type Listing struct {
	ID      grid.ID
	Code    string // in upper case and without spaces
	Label   string
	Players int  `codec:"size"` // the seats that are taken, also by absent players
	Limit   int  `codec:"size"`
	Closed  bool `codec:"omitempty"` // the host lets no new players in
}

// isOpen reports whether a new player can join.
func (l Listing) isOpen() bool { return !l.Closed && l.Players < l.Limit }

// FindRequest looks up a hosted match by its code. Join the match by its id next.
//
//codec:generate request read=readFind
type FindRequest struct {
	Code string `sdk:"required"` // case, spaces and hyphens do not count
}

// ListRequest asks for a page of the public hosted matches.
//
//codec:generate request read=readList required=0
type ListRequest struct {
	Query  string // a filter on the labels, such as +label.map:cave
	Open   bool   // only matches that have a free seat and are not closed
	Limit  int    `codec:"size"`   // the page size; the default and maximum is 100
	Cursor []byte `codec:"cursor"` // Next from the previous page, or nil
}

// Page is a page of hosted matches, ordered by id.
//
//codec:generate reply
type Page struct {
	Matches []Listing
	Next    []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}

// inspectQuery names a match by its stream key, or else by its code.
//
//codec:generate command
type inspectQuery struct {
	key  []byte
	code string
}

// view is what gateways learn about a match.
//
//codec:generate reply
type view struct {
	listing Listing
	host    grid.SessionID `codec:"nil"`
	seats   []seat
	// isUnlisted is set if the host may have withdrawn the match from the directory.
	isUnlisted bool `codec:"omitempty"`
}

func (s *Matches) inspect(q inspectQuery) (view, error) {
	m := s.get(q.key)
	if len(q.key) == 0 {
		m, _ = s.byCode.Get(q.code)
	}
	if m == nil {
		return view{}, lobby.ErrUnknownCode
	}
	isUnlisted := m.revision > 0 && !m.settings.public
	return view{m.listing(), m.host, m.seats, isUnlisted}, nil
}

func inspectCode(ctx context.Context, calls grid.Calls, code string) (view, error) {
	return call.Query[view](ctx, calls, slotOf(code), kindInspect, inspectQuery{code: code})
}

func inspectKey(ctx context.Context, calls grid.Calls, key []byte) (view, error) {
	return call.Query[view](ctx, calls, grid.SlotOf(key), kindInspect, inspectQuery{key: key})
}

func (g *gateway) find(ctx context.Context, c *grid.Caller, r *FindRequest) (Listing, error) {
	var v view
	err := lobby.Guess(&g.Services, c, func() error {
		code, err := g.storedCode(ctx, r.Code)
		if err == nil {
			v, err = inspectCode(ctx, g.Calls, code)
		}
		return err
	})
	return v.listing, err
}

// storedCode returns the form of a code under which its match is stored, or will be.
func (g *gateway) storedCode(ctx context.Context, code string) (string, error) {
	return lobby.StoredCode(&g.Services, code, func(form string) error {
		_, err := inspectCode(ctx, g.Calls, form)
		return err
	})
}

// list searches the directory, which has only the labels, and reads the rest from the matches.
func (g *gateway) list(ctx context.Context, c *grid.Caller, r *ListRequest) (Page, error) {
	search := directory.Search{Query: r.Query, Limit: r.Limit, Cursor: r.Cursor}
	if r.Open {
		search.Open = new(true)
	}
	err := cmp.Or(query.CheckOperators(c, r.Query), search.Check())
	if err != nil {
		return Page{}, err
	}
	found, err := directory.Find(ctx, g.Calls, directory.Hosted, &search)
	if err != nil {
		return Page{}, err
	}
	all := make([]Listing, len(found.Entries))
	err = call.Each(len(all), func(i int) error {
		entry := &found.Entries[i]
		v, err := inspectKey(ctx, g.Calls, match.Key(entry.ID))
		if errors.Is(err, lobby.ErrUnknownCode) {
			return nil
		}
		if r.stillSelects(entry, &v) {
			all[i] = v.listing
		}
		return err
	})
	isOutdated := func(l Listing) bool { return l == Listing{} }
	return Page{slices.DeleteFunc(all, isOutdated), found.Next}, err
}

// stillSelects reports whether a match belongs on the page for which its entry was found. The
// directory learns of each change a moment after the match.
func (r *ListRequest) stillSelects(entry *directory.Entry, v *view) bool {
	hasClosed := r.Open && !v.listing.isOpen()
	hasOtherLabel := r.Query != "" && entry.Label != v.listing.Label
	return !v.isUnlisted && !hasClosed && !hasOtherLabel
}
