package renames

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

// TestModel compares the queue with a plain list, and checks that clones and snapshots agree.
func TestModel(t *testing.T) {
	q, random, turn := new(queue), rand.New(rand.NewPCG(1, 2)), new(grid.Turn)
	var model []Rename
	for i := range 3000 {
		clone, before := q.Clone(), gridtest.Encode(q)
		turn.Stamp++
		r := Rename{grid.ID{byte(1 + random.IntN(50))}, fmt.Sprint("name", i), turn.Stamp}
		switch random.IntN(100) {
		case 0:
			r.Stamp -= random.Int64N(500)
			_ = q.remove(turn, r)
			model = slices.DeleteFunc(model, func(x Rename) bool { return x.Stamp <= r.Stamp })
		case 1:
			if q.DeleteUser(turn, r.User); q.HasUser(r.User) {
				t.Fatal("the deleted user's name is left")
			}
			model = slices.DeleteFunc(model, func(x Rename) bool { return x.User == r.User })
		default:
			_ = q.add(turn, Rename{User: r.User, Was: r.Was})
			model = append(model, r)
		}
		if !bytes.Equal(gridtest.Encode(clone), before) {
			t.Fatal("the clone has changed")
		}
		_ = clone.add(turn, Rename{User: r.User, Was: "in the clone"})
		if restored := gridtest.Recode(t, decode, q); restored.bytes != q.bytes {
			t.Fatalf("step %d: %d bytes, but %d after a restore", i, q.bytes, restored.bytes)
		}
		if page, _ := q.next(nextQuery{}); !slices.Equal(q.all, model) ||
			!slices.Equal(page.Renames, model[:min(len(model), PageMax)]) {
			t.Fatalf("step %d: got %v, want %v", i, q.all, model)
		}
	}
}

func TestLongQueueDropsNothing(t *testing.T) {
	const added = longQueue + 1
	for level, want := range map[uint64]int{losslessLevel - 1: longQueue, losslessLevel: added} {
		q, turn := new(queue), &grid.Turn{FeatureLevel: level}
		for range added {
			_ = q.add(turn, Rename{})
		}
		if page, _ := q.next(nextQuery{}); !page.Long || len(q.all) != want {
			t.Errorf("level %d: %d renames wait, and Long is %v", level, len(q.all), page.Long)
		}
	}
}

func FuzzDecode(f *testing.F) {
	seed := new(queue)
	seed.push(Rename{grid.ID{1}, "ann", 2})
	gridtest.FuzzDecode(f, decode,
		func(_ *testing.T, q *queue) { _ = q.remove(&grid.Turn{Stamp: 5}, Rename{Stamp: 5}) }, seed)
}
