package deletions

import (
	"bytes"
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
)

func compare(a, b deletion) int {
	return cmp.Or(cmp.Compare(a.stamp, b.stamp), bytes.Compare(a.user[:], b.user[:]))
}

func TestModel(t *testing.T) {
	s, random := new(state), rand.New(rand.NewPCG(1, 2))
	model := map[event.Receivers][]deletion{} // sorted
	draw := func() deletion { return deletion{1 + random.Int64N(300), grid.ID{byte(1 + random.IntN(5))}} }
	for step := range 3000 {
		clone, before := s.Clone(), gridtest.Encode(s)
		d, one := draw(), event.Webhook<<random.IntN(2)
		if random.IntN(4) == 0 {
			_ = s.remove(nil, message{one, []deletion{d}})
			model[one] = slices.DeleteFunc(model[one], func(other deletion) bool { return other == d })
		} else {
			set := one | event.Receivers(random.IntN(4))
			_ = s.add(nil, message{set, []deletion{d}})
			for to := range set.All() {
				if at, found := slices.BinarySearchFunc(model[to], d, compare); !found {
					model[to] = slices.Insert(model[to], at, d)
				}
			}
		}
		if !bytes.Equal(gridtest.Encode(clone), before) {
			t.Fatalf("step %d has changed a clone", step)
		}
		if step%100 == 0 {
			s = gridtest.Recode(t, decode, s)
		}
		after := draw()
		want := slices.DeleteFunc(slices.Clone(model[one]), func(d deletion) bool { return compare(d, after) <= 0 })
		got, _ := s.list(message{one, []deletion{after}})
		if !slices.Equal(got.deletions, want[:min(len(want), relay.PageMax)]) {
			t.Fatalf("step %d: after %v, got %v, want %v", step, after, got.deletions, want)
		}
	}
}

func FuzzDecode(f *testing.F) {
	both := message{event.Webhook | event.File, []deletion{{1, grid.ID{2}}}}
	seed := new(state)
	_ = seed.add(nil, both)
	gridtest.FuzzDecode(f, decode, func(_ *testing.T, s *state) {
		_, _ = s.list(message{to: event.File})
		_ = s.add(nil, both)
	}, seed)
}
