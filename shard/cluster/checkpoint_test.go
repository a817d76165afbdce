package cluster

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/grid"
)

func FuzzJob(f *testing.F) {
	f.Add((&slotsJob{checkpoint.Job{Run: grid.ID{1}, Rate: 5}, []grid.Slot{0, grid.Slots - 1}}).append(nil))
	f.Add((&slotsJob{slots: []grid.Slot{grid.Slots, 0}}).append(nil))
	f.Add((&slotsJob{}).append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		var j, again slotsJob
		if parse("", b, j.decode) != nil {
			return
		}
		if j.Rate < 1 || slices.ContainsFunc(j.slots, func(s grid.Slot) bool { return s >= grid.Slots }) {
			t.Errorf("%+v was accepted", j)
		}
		err := parse("", j.append(nil), again.decode)
		if err != nil || again.Job != j.Job || !slices.Equal(again.slots, j.slots) {
			t.Errorf("%+v became %+v, %v", j, again, err)
		}
	})
}
