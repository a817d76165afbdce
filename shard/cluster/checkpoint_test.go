package cluster

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
)

func FuzzJob(f *testing.F) {
	f.Add(appendJob(nil, checkpoint.Job{Run: grid.ID{1}, Rate: 5}, []grid.Slot{0, grid.Slots - 1}))
	f.Fuzz(func(t *testing.T, b []byte) {
		j, slots, err := decodeJob(b)
		if err != nil {
			return
		}
		again, same, err := decodeJob(appendJob(nil, j, slots))
		if err != nil || again != j || !slices.Equal(same, slots) {
			t.Errorf("%+v became %+v, %v", j, again, err)
		}
	})
}
