package sim

import (
	"context"
	"errors"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/record/memory"
)

// archive is a shared, durable chat archive that is sometimes slow or fails.
type archive struct {
	*history.Archive
	w *world

	mu   sync.Mutex
	rand *rand.Rand
}

func newArchive(w *world) *archive {
	store, err := memory.New(history.Table, history.Revisions)
	w.failIf(err != nil, "%v", err)
	return &archive{Archive: history.New(store).(*history.Archive), w: w, rand: rand.New(rand.NewPCG(w.seed, 51))}
}

var errArchive = errors.New("the simulated archive does not answer")

// draw decides whether a call fails, and returns a random number in [0, n].
func (a *archive) draw(n int) (fails bool, number int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.w.faulty() && a.rand.IntN(5) == 0, a.rand.IntN(n + 1)
}

// Store stores rows. During the fault period it sometimes fails, possibly after storing some rows.
func (a *archive) Store(rows []grid.ArchiveRow) (err error) {
	if fails, stored := a.draw(len(rows)); fails {
		rows, err = rows[:stored], errArchive
	}
	invalid := a.Archive.Store(rows)
	a.w.failIf(invalid != nil, "a row for the archive: %v", invalid)
	return err
}

// processArchive is one process's connection to the archive. A crashed single node can still commit to its discarded
// disk while its goroutines stop, and must not archive those messages.
type processArchive struct {
	*archive
	of *life
}

func (a processArchive) Store(rows []grid.ArchiveRow) error {
	if a.of.crashed.Load() {
		return errArchive
	}
	return a.archive.Store(rows)
}

// Load reads an evicted channel, and delays the result so that it can become outdated.
func (a *archive) Load(ctx context.Context, request []byte) (grid.Done, error) {
	fails, millis := a.draw(300)
	if fails {
		return grid.Done{}, errArchive
	}
	defer time.Sleep(time.Duration(millis) * time.Millisecond)
	a.w.count(channelsLoaded, 1)
	return a.Archive.Load(ctx, request)
}
