package nakama

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/storage"
)

func TestReadsOneObjectExcludesLargeValues(t *testing.T) {
	var q readObjectsRequest
	q.ObjectIDs = slices.Grow(q.ObjectIDs, 1)[:1]
	for limit, want := range map[int]bool{storage.ValueBytesDefault: true, storage.ValueBytesMax: false} {
		if got := ReadsOneObject(&q, &grid.Limits{grid.StorageValueBytesBound: limit}); got != want {
			t.Errorf("with values of up to %d bytes: got %t", limit, got)
		}
	}
}
