package nemesis

import (
	"cmp"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/thronggrid/throng/grid/leaderboard"
)

// checkWithin limits the linearizability check of one board. A timeout fails the run.
const checkWithin = 30 * time.Second

// history records the timed requests and replies of one leaderboard.
type history struct {
	name     string
	operator leaderboard.Operator

	mu     sync.Mutex
	done   []porcupine.Operation
	ledger ledger
}

func newHistory(name string, o leaderboard.Operator) *history {
	return &history{name: name, operator: o, ledger: ledger{}}
}

func (h *history) known(i input, o output, called, returned int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	o.known = true
	h.done = append(h.done, porcupine.Operation{
		Input: i, Output: o, Call: called, Return: returned,
	})
	if i.action == submits || i.action == removes {
		h.ledger.add(i, true)
	}
}

// unknown records a write with an unknown outcome, which may take effect at any later time.
func (h *history) unknown(i input, called int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.done = append(h.done, porcupine.Operation{
		Input: i, Output: output{}, Call: called, Return: math.MaxInt64,
	})
	h.ledger.add(i, false)
}

// check adds a final read of the whole board to the history, and verifies the history. The
// arguments called and returned are the start and end times of that read.
func (h *history) check(final []seen, called, returned int64, within time.Duration) (v verdict) {
	read := input{action: pages, operator: h.operator}
	h.known(read, output{records: final}, called, returned)
	h.mu.Lock()
	defer h.mu.Unlock()
	v = h.ledger.check(h.name, h.operator, final)
	switch porcupine.CheckOperationsTimeout(model, h.done, within) {
	case porcupine.Illegal:
		v.count(&v.illegal, 1, "%s: the history of %d operations is not linearizable",
			h.name, len(h.done))
	case porcupine.Unknown:
		v.count(&v.unknown, 1, "%s: checking %d operations timed out after %v",
			h.name, len(h.done), within)
	}
	return v
}

// ledger totals the scores submitted for each owner on a leaderboard. Unlike the linearizability
// check, it can show whose writes were lost.
type ledger map[int]*account

type account struct {
	removed    bool  // the record was removed at some point, so its totals cannot be checked
	sum        int64 // sum of acknowledged scores
	unknown    int64 // sum of scores with an unknown outcome
	best, most int64 // the highest acknowledged score, and the highest submitted score
	acked      bool
	written    []int64 // all submitted scores, for the Set operator
}

// add records a write that was acknowledged, or whose outcome is unknown.
func (l ledger) add(i input, acked bool) {
	a := cmp.Or(l[i.owner], new(account))
	l[i.owner] = a
	switch {
	case i.action == removes:
		a.removed = true
		return
	case acked:
		a.acked = true
		a.sum += i.score
		a.best = max(a.best, i.score) // starting from 0 is safe: scores are positive
	default:
		a.unknown += i.score
	}
	a.most = max(a.most, i.score)
	a.written = append(a.written, i.score)
}

func (l ledger) check(name string, o leaderboard.Operator, final []seen) (v verdict) {
	there := map[int]int64{}
	for _, s := range final {
		if _, twice := there[s.owner]; twice || l[s.owner] == nil {
			v.double("%s: duplicate or unexpected owner %d", name, s.owner)
		}
		there[s.owner] = s.score
	}
	for owner, a := range l {
		got, present := there[owner]
		switch {
		case a.removed || !a.acked && !present:
		case !present:
			v.lose("%s: owner %d is missing despite acknowledged writes", name, owner)
		case o == leaderboard.Incr && got < a.sum, o == leaderboard.Best && got < a.best,
			o == leaderboard.Set && !slices.Contains(a.written, got):
			v.lose("%s: owner %d has %d; acknowledged sum %d, best %d",
				name, owner, got, a.sum, a.best)
		case o == leaderboard.Incr && got > a.sum+a.unknown, o == leaderboard.Best && got > a.most:
			v.double("%s: owner %d has %d; submitted sum %d, best %d",
				name, owner, got, a.sum+a.unknown, a.most)
		}
	}
	return v
}
