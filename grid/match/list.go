package match

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/internal/query"
	"github.com/thronggrid/throng/grid/presence"
)

// List lists matches. Each entry's Size is its current number of players.
var List = grid.Operation[*directory.Search, directory.Page]{
	Kind: KindList, Name: "match.list", Priority: grid.NewMatch,
	Decode: directory.DecodePage}

// Narrow adds Nakama's label and maximum size filters to a search. An empty label means no label
// filter. Set bounded if the client gave a maximum size. Only authoritative matches have labels, so
// a search by label or query is limited to them by default.
func Narrow(s *directory.Search, label string, most int, bounded bool) {
	if s.Max, s.Empty = most, bounded && most == 0; label != "" && s.Query == "" {
		s.Label = &label
	}
	if s.Authoritative == nil && (label != "" || s.Query != "") {
		s.Authoritative = new(true)
	}
}

type lists struct{ calls grid.Calls }

// list serves List. The directory stores rounded sizes for large matches, so list searches with a
// rounded minimum, reads the exact sizes from the matches' slots, and filters again.
func (l lists) list(
	ctx context.Context, c *grid.Caller, s *directory.Search,
) (directory.Page, error) {
	if err := query.CheckOperators(c, s.Query); err != nil {
		return directory.Page{}, err
	}
	rounded := *s
	rounded.Min = directory.Round(s.Min)
	wrongSize := func(e directory.Entry) bool {
		ended := e.Size == 0 && SortOf(e.ID) == Relayed
		return ended || e.Size < s.Min || s.Max > 0 && e.Size > s.Max
	}
	return directory.FindFiltered(ctx, l.calls, grid.StreamMatch, &rounded,
		func(all []directory.Entry) ([]directory.Entry, error) {
			err := l.readExactSizes(ctx, all)
			return slices.DeleteFunc(all, wrongSize), err
		})
}

// readExactSizes replaces the rounded sizes of large relayed matches.
func (l lists) readExactSizes(ctx context.Context, all []directory.Entry) error {
	var large []*directory.Entry
	for i, e := range all {
		if e.Size > directory.SizesExact && SortOf(e.ID) == Relayed {
			large = append(large, &all[i])
		}
	}
	return call.Each(len(large), func(i int) error {
		now, err := call.Do(ctx, l.calls, grid.Caller{Server: true}, presence.Count,
			&presence.CountRequest{Key: Key(large[i].ID)})
		large[i].Size = now.Count
		return err
	})
}
