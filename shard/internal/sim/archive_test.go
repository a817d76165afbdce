package sim

import (
	"errors"
	"math/rand/v2"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
)

// archive is a shared, durable chat archive that sometimes fails.
type archive struct {
	grid.Archive // nil, because only Store and Read are called
	w            *world

	mu   sync.Mutex
	rand *rand.Rand
	rows map[string]map[uint64][]byte
}

var _ grid.Archive = (*archive)(nil)

func newArchive(w *world) *archive {
	return &archive{w: w, rand: rand.New(rand.NewPCG(w.seed, 51)),
		rows: make(map[string]map[uint64][]byte)}
}

var errArchive = errors.New("the simulated archive does not answer")

// Store stores rows. During the fault period it sometimes fails, possibly after storing some rows.
func (a *archive) Store(rows []grid.ArchiveRow) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	bad := a.w.faulty() && a.rand.IntN(5) == 0
	for _, r := range rows {
		if bad && a.rand.IntN(2) == 0 {
			return errArchive
		}
		if a.rows[r.Key] == nil {
			a.rows[r.Key] = make(map[uint64][]byte)
		}
		row, changed, err := chat.Merge(a.rows[r.Key][r.Seq], r.Message)
		a.w.failIf(err != nil, "a row for the archive: %v", err)
		if changed {
			a.rows[r.Key][r.Seq] = slices.Clone(row)
		}
	}
	if bad {
		return errArchive
	}
	return nil
}

// Read passes the archived messages in a range of sequence numbers to each.
func (a *archive) Read(key string, r grid.ArchiveRange, each func(seq uint64, message []byte) bool) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	var seqs []uint64
	for seq := range a.rows[key] {
		if seq >= r.From && seq <= r.To {
			seqs = append(seqs, seq)
		}
	}
	slices.Sort(seqs)
	if r.Backward {
		slices.Reverse(seqs)
	}
	for _, seq := range seqs[:min(r.Limit, len(seqs))] {
		if !each(seq, a.rows[key][seq]) {
			break
		}
	}
	return nil
}
