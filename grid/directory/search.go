package directory

import (
	"cmp"
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/pack"
)

// Search requests a page of matches or parties.
//
//codec:generate request read=ReadSearch required=6
type Search struct {
	Query  string  // optional label query; see package query
	Open   *bool   // if set, only open or only closed entries
	Min    int     `codec:"size" nakama:"min_size"` // minimum size
	Max    int     `codec:"size" nakama:"max_size"` // maximum size, or 0 for no upper bound
	Limit  int     `codec:"size"`                   // page size; the default and maximum is PageMax
	Cursor []byte  `codec:"cursor"`                 // Next from the previous page, or nil
	Label  *string // if set, the label must be exactly this
	// Authoritative selects only authoritative or only relayed matches. If nil, both are returned.
	Authoritative *bool
	Empty         bool // only matches without players
}

func readSize(in *pack.Cursor) int { return int(min(in.Uint(), math.MaxInt32)) }

func (s *Search) validate() error {
	switch {
	case s.Limit > PageMax:
		return fault.New(fault.InvalidArgument,
			"limit %d exceeds the maximum of %d", s.Limit, PageMax)
	case s.Cursor != nil && len(s.Cursor) != len(grid.ID{}):
		return grid.ErrCursor
	case s.Max > 0 && s.Max < s.Min:
		return fault.New(fault.InvalidArgument,
			"minimum size %d exceeds maximum size %d", s.Min, s.Max)
	}
	_, err := query.Parse(s.Query)
	return err
}

// searchQuery is the body of kindSearch.
//
//codec:generate command required=7
type searchQuery struct {
	sort   grid.StreamKind
	Search `codec:"inline"`
}

var queries = grid.Handlers[*Directory]{kindSearch: grid.Query((*Directory).search)}

// Query searches this slot. The reply is a Page whose Next is the last id examined. Query may run
// concurrently with other queries, but not with Apply.
func (d *Directory) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(d, "unknown directory query", nil, kind, body, out)
}

// search returns the first page of this slot's entries that match s. It collects one entry
// more than the page size, to detect whether there is another page.
func (d *Directory) search(s searchQuery) (p Page, _ error) {
	q, err := query.Parse(s.Query)
	if err != nil {
		return p, err
	}
	after := string(grid.AppendKey(nil, s.sort, s.Cursor))
	steps, bytes := 0, 0
	d.byKey.Ascend(after, func(key string, e *entry) bool {
		if grid.StreamKind(key[0]) != s.sort {
			return false
		}
		if key == after {
			return true
		}
		cost := q.Cost(e.document)
		// Skip this entry. Matching a long expression against a long label would stall the slot.
		if cost > StepsMax {
			steps++
			return true
		}
		steps += cost
		if s.matches(&e.Entry) {
			if _, is := q.Match(e.document); is {
				p.Entries = append(p.Entries, e.Entry)
				bytes += len(e.Label)
			}
		}
		if steps >= StepsMax || bytes >= PageBytesMax || len(p.Entries) > s.limit() {
			p.Next = []byte(key[1:])
		}
		return p.Next == nil
	})
	return p, nil
}

func (s *Search) limit() int { return cmp.Or(s.Limit, PageMax) }

// matches reports whether e passes the search's filters. It does not evaluate s.Query.
func (s *Search) matches(e *Entry) bool {
	return (s.Open == nil || *s.Open == e.Open) && (s.Label == nil || *s.Label == e.Label) &&
		(s.Authoritative == nil || *s.Authoritative == (e.Rate > 0)) &&
		e.Size >= s.Min && (s.Max == 0 && !s.Empty || e.Size <= s.Max)
}

// Find searches all directory slots and returns one page of matches (StreamMatch) or parties
// (StreamParty).
func Find(ctx context.Context, c grid.Calls, sort grid.StreamKind, s *Search) (Page, error) {
	body := appendSearchQuery(nil, searchQuery{sort, *s})
	var parts [Homes]Page
	err := call.Each(Homes, func(i int) (err error) {
		at := grid.Slot(i * grid.Slots / Homes)
		parts[i], err = call.Reply[Page](c.Query(ctx, at, kindSearch, body))
		return err
	})
	if err != nil {
		return Page{}, err
	}
	return mergePages(parts[:], s.limit()), nil
}
