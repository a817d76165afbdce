package directory

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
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

// Check validates a search that was not decoded from a request.
func (s *Search) Check() error { return s.validate() }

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

// search returns the first page of this slot's entries that match s.
func (d *Directory) search(s searchQuery) (Page, error) {
	w, err := d.walk(&s)
	return w.page, err
}

func (s *Search) limit() int { return cmp.Or(s.Limit, PageMax) }

// sizeMax returns the largest size that the search accepts.
func (s *Search) sizeMax() int {
	if s.Max == 0 && !s.Empty {
		return math.MaxInt32
	}
	return s.Max
}

// matches reports whether e passes the search's filters. It does not evaluate s.Query.
func (s *Search) matches(e *Entry) bool {
	return (s.Open == nil || *s.Open == e.Open) && (s.Label == nil || *s.Label == e.Label) &&
		(s.Authoritative == nil || *s.Authoritative == (e.Rate > 0)) &&
		e.Size >= s.Min && e.Size <= s.sizeMax()
}
