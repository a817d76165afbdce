package nemesis

import (
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/internal/transcript"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// written returns a leaderboard history in which one client submits the scores one after another.
func written(o leaderboard.Operator, scores ...int64) *history {
	h := newHistory("board", o)
	n := boardModel{}
	for at, score := range scores {
		i := input{action: submits, operator: o, owner: 1, score: score}
		next, got, changed := n.submit(i)
		h.known(i, output{score: got, changed: changed}, int64(at*10), int64(at*10+5))
		n = next
	}
	return h
}

const later = 1_000_000

func checked(h *history, final ...seen) verdict {
	return h.check(final, later, later+1, time.Minute)
}

func TestRightHistoriesPass(t *testing.T) {
	for name, c := range map[string]struct {
		h     *history
		final []seen
	}{
		"set":   {written(leaderboard.Set, 5, 3), []seen{{1, 3, 1}}},
		"best":  {written(leaderboard.Best, 5, 3), []seen{{1, 5, 1}}},
		"incr":  {written(leaderboard.Incr, 5, 3), []seen{{1, 8, 1}}},
		"empty": {written(leaderboard.Set), nil},
	} {
		if v := checked(c.h, c.final...); v.bad() {
			t.Errorf("%s: %+v", name, v)
		}
	}
	for _, final := range []int64{8, 12} { // the unanswered write of 4 points may or may not be applied
		h := written(leaderboard.Incr, 5, 3)
		h.unknown(input{action: submits, operator: leaderboard.Incr, owner: 1, score: 4}, 30)
		if v := checked(h, seen{1, final, 1}); v.bad() {
			t.Errorf("%d: %+v", final, v)
		}
	}
}

func TestLostAndDoubledWritesAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		h             *history
		final         []seen
		lost, doubled bool
	}{
		"the last one lost, set":   {written(leaderboard.Set, 5, 3), []seen{{1, 4, 1}}, true, false},
		"the best one lost":        {written(leaderboard.Best, 5, 7), []seen{{1, 5, 1}}, true, false},
		"one lost, incr":           {written(leaderboard.Incr, 5, 3), []seen{{1, 5, 1}}, true, false},
		"all lost":                 {written(leaderboard.Incr, 5, 3), nil, true, false},
		"one done twice, incr":     {written(leaderboard.Incr, 5, 3), []seen{{1, 11, 1}}, false, true},
		"one better than any":      {written(leaderboard.Best, 5, 3), []seen{{1, 6, 1}}, false, true},
		"a record of nobody":       {written(leaderboard.Set, 5), []seen{{2, 9, 1}, {1, 5, 2}}, false, true},
		"an owner who comes twice": {written(leaderboard.Set, 5), []seen{{1, 5, 1}, {1, 5, 2}}, false, true},
	} {
		v := checked(c.h, c.final...)
		if v.illegal != 1 || (v.lost > 0) != c.lost || (v.doubled > 0) != c.doubled || len(v.texts) == 0 {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

// The linearizability check finds errors that adding up the submitted scores cannot show, such as a stale read, or an
// acknowledged write that was overwritten by an earlier write.
func TestHistoriesThatCannotBe(t *testing.T) {
	stale := written(leaderboard.Set, 5, 3)
	stale.known(input{action: ranks, owner: 1}, output{records: []seen{{1, 5, 1}}}, 16, 17)
	undone := written(leaderboard.Set, 5, 3)
	wrongRank := written(leaderboard.Set, 5)
	wrongRank.known(input{action: pages}, output{records: []seen{{1, 5, 2}}}, 6, 7)
	for name, v := range map[string]verdict{
		"a stale read":       checked(stale, seen{1, 3, 1}),
		"an older write won": checked(undone, seen{1, 5, 1}),
		"a wrong rank":       checked(wrongRank, seen{1, 5, 1}),
	} {
		if v.illegal != 1 {
			t.Errorf("%s: %+v", name, v)
		}
	}
}

func TestHistoryTooLongToCheckIsUnknown(t *testing.T) {
	h := newHistory("board", leaderboard.Incr)
	for n := range 40 { // concurrent writes and an impossible result force a search of all orders
		i := input{action: submits, operator: leaderboard.Incr, owner: 1, score: int64(1) << n}
		h.unknown(i, 0)
	}
	v := h.check([]seen{{1, 1<<40 + 1, 1}}, later, later+1, time.Millisecond)
	if v.unknown != 1 || !v.bad() {
		t.Errorf("%+v", v)
	}
}

func TestEveryChatViolationCounts(t *testing.T) {
	r := transcript.New("room")
	r.Acked(grid.ID{}, 1, "a")
	r.Acked(grid.ID{}, 2, "a") // a duplicate
	r.Acked(grid.ID{}, 1, "b") // overwrites a message, and acknowledges its number twice
	if v := verdictOf(r); v.lost != 1 || v.doubled != 2 || len(v.texts) != 3 {
		t.Errorf("%+v", v)
	}
}
