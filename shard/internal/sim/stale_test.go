package sim

import (
	"github.com/thronggrid/throng/grid/leaderboard"
)

// written holds every score ever submitted, by board and owner. A stale read may return any of these scores.
type written map[[2]int]map[int64]bool

// willWrite records a score before it is submitted, so that a stale read may return it.
func (w *world) willWrite(in input) {
	w.mu.Lock()
	defer w.mu.Unlock()
	key := [2]int{in.board, in.owner}
	if w.written[key] == nil {
		w.written[key] = make(map[int64]bool)
	}
	w.written[key][in.score] = true
}

// plausible fails if a stale read has records out of order or a score that was never sent. On boards that accumulate
// scores, it checks only the score's sign.
func (w *world) plausible(in input, records []seen) {
	w.count("stale reads", 1)
	b := &boards[in.board]
	for i, r := range records {
		w.mu.Lock()
		sent := w.written[[2]int{in.board, r.owner}]
		ok := sent[r.score]
		w.mu.Unlock()
		switch b.Operator {
		case leaderboard.Incr:
			ok = len(sent) > 0 && r.score > 0
		case leaderboard.Decr:
			ok = len(sent) > 0 && r.score < 0
		}
		w.failIf(!ok, "a stale read shows the score %d, which nobody sent: %+v", r.score, records)
		w.failIf(in.kind == opOwners && r.owner != in.owner,
			"a stale read of owner %d shows %+v", in.owner, records)
		w.failIf(in.kind == opPage && r.rank != i+1 || i > 0 && ahead(b.Sort, r.score, records[i-1].score) < 0,
			"a stale read shows records out of order: %+v", records)
	}
}
