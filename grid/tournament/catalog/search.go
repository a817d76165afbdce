package catalog

import (
	"cmp"
	"context"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// Never is the end time that a Search uses for endless tournaments.
const Never = math.MaxInt64

// foundMax is the maximum number of results of one search.
const foundMax = 1000

// Search filters tournaments. All ranges are inclusive.
//
//codec:generate command order=CategoryMin,CategoryMax,StartMin,EndMin,EndMax,Limit,After
type Search struct {
	CategoryMin, CategoryMax int
	StartMin                 int64
	EndMin, EndMax           int64
	After                    Entry // last entry of the previous page, or zero for the first page
	Limit                    int   `codec:"uint=foundMax"`
}

//codec:generate reply bare
type searchReply struct{ found []Entry }

func (s *Search) wants(e *Entry) bool {
	end := cmp.Or(e.End, Never)
	return s.CategoryMin <= e.Category && e.Category <= s.CategoryMax &&
		s.StartMin <= e.Start && s.EndMin <= end && end <= s.EndMax && *e != s.After
}

// Find returns the catalog entries that match a search.
func Find(ctx context.Context, calls grid.Calls, s Search) ([]Entry, error) {
	r, err := call.Query[searchReply](ctx, calls, home(), kindSearch, s)
	return r.found, err
}

// Query appends the catalog entries that match an encoded Search to out.
func (c *Catalog) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(c, "unknown catalog query", nil, kind, body, out)
}

func (c *Catalog) search(s Search) (searchReply, error) {
	var found []Entry
	each := func(e Entry) bool {
		if len(found) < s.Limit && s.wants(&e) {
			found = append(found, e)
		}
		return len(found) < s.Limit
	}
	if s.After == (Entry{}) {
		c.entries.Scan(each)
	} else {
		c.entries.Ascend(s.After, each)
	}
	return searchReply{found}, nil
}
