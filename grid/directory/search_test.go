package directory

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

func TestQueryWithoutOptionalFieldsIsValidated(t *testing.T) {
	const required = 7
	full := appendSearchQuery(nil, searchQuery{grid.StreamMatch, Search{Limit: PageMax + 1}})
	in, short := pack.NewCursor(full), pack.AppendArray(nil, required)
	in.Array()
	for range required {
		short = append(short, in.Raw()...)
	}
	if _, err := decodeSearchQuery(new(pack.NewCursor(short))); err == nil || !strings.Contains(err.Error(), "limit") {
		t.Errorf("got %v, want an error about the limit", err)
	}
}
