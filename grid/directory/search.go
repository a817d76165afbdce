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

// Search requests a page of matches or parties. Encoding: [query, open or nil, min, max, limit,
// cursor or nil, label or nil, authoritative or nil, empty].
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

// Query searches this slot. The body holds the stream kind followed by the fields of a Search. The
// reply is a Page whose Next is the last id examined. Query may run concurrently with other
// queries, but not with Apply.
func (d *Directory) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	if kind != kindSearch {
		return out, fault.New(fault.Unimplemented, "unknown directory query %#04x", uint16(kind))
	}
	in := pack.NewCursor(body)
	n := in.Array()
	sort := grid.StreamKind(min(in.Uint(), math.MaxUint8))
	s, err := ReadSearch(&in, n-1)
	if err != nil {
		return out, fault.Of(err)
	}
	q, err := query.Parse(s.Query)
	if err != nil {
		return out, err
	}
	return AppendPage(out, d.search(sort, s, q)), nil
}

// search returns the first page of this slot's entries that match s and q. It collects one entry
// more than the page size, to detect whether there is another page.
func (d *Directory) search(sort grid.StreamKind, s *Search, q *query.Query) (p Page) {
	after := string(grid.AppendKey(nil, sort, s.Cursor))
	steps, bytes := 0, 0
	d.byKey.Ascend(after, func(key string, e *entry) bool {
		if grid.StreamKind(key[0]) != sort {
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
	return p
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
	body := s.Append(pack.AppendUint(pack.AppendArray(nil, 1+s.Fields()), uint64(sort)))
	var parts [Homes]Page
	err := call.Each(Homes, func(i int) error {
		at := grid.Slot(i * grid.Slots / Homes)
		reply, err := c.Query(ctx, at, kindSearch, body)
		if err != nil {
			return err
		}
		in := pack.NewCursor(reply)
		parts[i], err = DecodePage(&in)
		return err
	})
	if err != nil {
		return Page{}, err
	}
	return mergePages(parts[:], s.limit()), nil
}
