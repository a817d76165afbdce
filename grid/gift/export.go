package gift

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// ActiveNames returns the names of the gifts that players can still receive.
func ActiveNames(ctx context.Context, s *grid.Services) (names []string, err error) {
	var all []Record
	err = s.Records.View(ctx, func(r record.Reader) (err error) {
		all, err = active(r, s.Clock.Micros())
		return err
	})
	for _, g := range all {
		names = append(names, g.Name)
	}
	return names, err
}
