package turn

import (
	"context"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/swap/paged"
	"github.com/thronggrid/throng/grid/core/walk"
)

// Keys returns a page of the ids of all matches, each as a string of 16 bytes.
func Keys(ctx context.Context, calls grid.Calls, r walk.KeyRange) ([]string, error) {
	return walk.Keys(ctx, calls, kindKeys, r)
}

func (s *Matches) keys(_ *grid.Turn, body, out []byte) ([]byte, error) {
	return walk.AppendKeysOf(out, body, func(from string, yield func(string) bool) {
		s.rows.Ascend(matchRow+from, paged.Any, func(r row) bool {
			id, isMatch := strings.CutPrefix(r.Key, matchRow)
			return isMatch && yield(strings.Clone(id))
		})
	})
}
