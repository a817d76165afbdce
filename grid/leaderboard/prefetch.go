package leaderboard

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard/ranking"
	"github.com/thronggrid/throng/grid/pack"
)

var _ grid.PrefetchedState = (*Boards)(nil)

// Prefetch warms the CPU cache for upcoming score writes. It splits the writes into batches. Within
// a batch, it handles only the writes that target the same board as the first write. It implements
// grid.PrefetchedState.
func (b *Boards) Prefetch(kind grid.Kind, bodies [][]byte) {
	writesScores := kind == KindSubmit || kind == KindWrite || kind == KindSubmitRecord
	if b.records < ranking.PrefetchFrom || !writesScores {
		return
	}
	for some := range slices.Chunk(bodies, ranking.PrefetchBatch) {
		b.prefetch(some)
	}
}

func (b *Boards) prefetch(bodies [][]byte) {
	var owners [ranking.PrefetchBatch]grid.ID
	var scores [ranking.PrefetchBatch][2]int64
	var x *board
	n := 0
	for _, body := range bodies {
		in := pack.NewCursor(body)
		var r SubmitRequest // also works for a WriteRequest, which begins with the same fields
		if _, err := r.decode(&in, min(in.Array(), 4)); err != nil {
			continue
		}
		if x == nil {
			if x, _ = b.get(r.Board); x == nil || x.now.set.Len() < ranking.PrefetchFrom {
				return
			}
		}
		if r.Board == x.name {
			owners[n], scores[n] = r.Owner, [2]int64{x.sort.key(r.Score), x.sort.key(r.Subscore)}
			n++
		}
	}
	if n == 0 {
		return
	}
	to := func(i int, from ranking.Record, found bool) (ranking.Record, bool) {
		at := location{found: found, was: from}
		score, sub, err := x.operator.result(at.old(), scores[i][0], scores[i][1])
		return ranking.Record{Owner: owners[i], Score: score, Sub: sub, Stamp: byOwner},
			err == nil && (!found || score != from.Score || sub != from.Sub)
	}
	x.now.set.Prefetch(owners[:n], to)
}
