package history_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/gridtest"
	"github.com/thronggrid/throng/grid/record"
)

// coldStore times out if a listing reads too many rows.
type coldStore struct {
	record.Store
	record.Reader
	rowsMax int
}

func (s coldStore) View(ctx context.Context, f func(record.Reader) error) error {
	return s.Store.View(ctx, func(r record.Reader) error { return f(coldStore{Reader: r, rowsMax: s.rowsMax}) })
}

func (s coldStore) FirstKeys(t *record.Table, after []byte, rowsMax int) ([][]record.Value, error) {
	if rowsMax > s.rowsMax {
		return nil, context.DeadlineExceeded
	}
	return record.FirstKeys(s.Reader, t, after, 7) // several pages
}

func TestRecoverFromASlowDatabase(t *testing.T) {
	const old, live = 30, 20
	l := newLeader(t)
	for n := range old {
		l.send(ada, fmt.Sprint(lobby, n))
	}
	l.evict()
	sendToLive := func() (numbers uint64) {
		for n := range live {
			numbers += l.send(ada, fmt.Sprint(lobby, n, "live"))
		}
		return numbers
	}
	sendToLive()
	backup := gridtest.Recode(t, chat.Decode, l.c)
	sendToLive()
	l.flush()
	l.c = backup
	state := func(grid.Slot) grid.State { return l.c }
	if err := history.Recover(t.Context(), coldStore{Store: l.store}, state); err != context.DeadlineExceeded {
		t.Errorf("a database that never answers gives %v", err)
	}
	l.must(history.Recover(t.Context(), coldStore{Store: l.store, rowsMax: 5000}, state))
	if l.c.Len() != live || l.c.Evicted() != old || sendToLive() != 3*live {
		t.Errorf("%d channels are in memory and %d evicted, or their numbers are wrong", l.c.Len(), l.c.Evicted())
	}
}
