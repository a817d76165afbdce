package tournament

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/tournament/catalog"
)

// The limits of one page of a tournament listing.
const (
	PageMax      = 100       // tournaments per page
	PageBytesMax = 256 << 10 // size at which a page ends early
)

// NoEnd is the value of ListRequest.EndsBy that selects tournaments without an end.
const NoEnd = -1

// List lists tournaments by start time. Ties are ordered by descending end time (endless
// tournaments last), then by category and name.
var List = grid.Operation[*ListRequest, Page]{
	Kind: KindList, Name: "tournament.list", Decode: decodePage}

// ListRequest asks for tournaments. Times are seconds since 1970.
//
//codec:generate request read=readList
type ListRequest struct {
	FirstCategory int   `nakama:"category_start"`
	LastCategory  *int  `nakama:"category_end"` // nil means no upper bound
	StartsFrom    int64 `nakama:"start_time"`   // earliest start time
	// EndsBy selects tournaments that end by this time, including ones that have already ended.
	// Zero selects all tournaments that have not ended yet. NoEnd selects the tournaments without
	// an end time.
	EndsBy int64
	Limit  int    // page size; the default and maximum is PageMax
	Cursor []byte `codec:"nil"` // Next from the previous page, or nil
}

// ErrCursor is returned for an invalid ListRequest.Cursor.
var ErrCursor = fault.Define(fault.InvalidArgument, "tournament.cursor",
	"invalid cursor; pass the cursor from the previous page unchanged, or omit it")

// search validates the request and converts it to a catalog search.
func (r *ListRequest) search(now int64) (s catalog.Search, err error) {
	s = catalog.Search{CategoryMin: r.FirstCategory, CategoryMax: leaderboard.CategoryMax,
		StartMin: r.StartsFrom, EndMax: catalog.Never, Limit: cmp.Or(r.Limit, PageMax)}
	if r.LastCategory != nil {
		s.CategoryMax = *r.LastCategory
	}
	switch {
	case s.Limit < 1 || s.Limit > PageMax:
		return s, fault.New(fault.InvalidArgument,
			"invalid limit %d; use 1 to %d", r.Limit, PageMax)
	case r.EndsBy == 0:
		s.EndMin = now + 1
	case r.EndsBy == NoEnd:
		s.EndMin = catalog.Never
	default:
		s.EndMax = min(r.EndsBy, catalog.Never-1)
	}
	if len(r.Cursor) > 0 {
		in := pack.NewCursor(r.Cursor)
		if s.After, err = catalog.ReadEntry(&in); err != nil || in.Done() != nil {
			return s, ErrCursor
		}
	}
	return s, nil
}

// Page is one page of a tournament listing.
//
//codec:generate append=appendPage decode=decodePage
type Page struct {
	Tournaments []Tournament
	Next        []byte `codec:"nil"` // cursor of the next page, or nil on the last page
}

func (s server) list(ctx context.Context, c *grid.Caller, r *ListRequest) (p Page, err error) {
	search, err := r.search(s.now())
	if err != nil {
		return p, err
	}
	if at := &search.After; at.Name != "" && at.Start == 0 { // Nakama's cursors have only a name
		t, err := s.get(ctx, c, &GetRequest{at.Name})
		if fault.CodeOf(err) == fault.NotFound {
			return p, nil // as on Nakama, the list ends if that tournament was deleted
		} else if err != nil {
			return p, err
		}
		rules := t.Info.Tournament
		at.Start, at.End, at.Category = rules.Start, rules.End, rules.Category
	}
	limit := search.Limit
	search.Limit++ // fetch one extra entry, to detect whether there is another page
	found, err := catalog.Find(ctx, s.Calls, search)
	if err != nil {
		return p, err
	}
	all := make([]Tournament, min(limit, len(found)))
	err = call.Each(len(all), func(i int) (err error) {
		all[i], err = s.get(ctx, c, &GetRequest{found[i].Name})
		if fault.CodeOf(err) == fault.NotFound { // skip a deleted tournament that is still listed
			return nil
		}
		return err
	})
	if err != nil {
		return p, err
	}
	seen := 0
	for size := 0; seen < len(all) && size < PageBytesMax; seen++ {
		if t := all[seen]; t.Info.Tournament != nil {
			p.Tournaments = append(p.Tournaments, t)
			size += len(appendTournament(nil, t))
		}
	}
	if seen < len(found) {
		p.Next = found[seen-1].Append(nil)
	}
	return p, nil
}
