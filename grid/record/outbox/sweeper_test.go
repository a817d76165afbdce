package outbox_test

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// scanCounter counts the scans that begin at the start of a table.
type scanCounter struct {
	record.Store
	record.Reader
	full *atomic.Int64
}

func (c scanCounter) View(ctx context.Context, f func(record.Reader) error) error {
	return c.Store.View(ctx, func(r record.Reader) error { return f(scanCounter{Reader: r, full: c.full}) })
}

func (c scanCounter) Scan(t *record.Table, r record.Range) (record.Page, error) {
	if r.From == nil {
		c.full.Add(1)
	}
	return c.Reader.Scan(t, r)
}

// lateSlots simulates slots that are unavailable until a given time.
type lateSlots struct {
	slots
	from    time.Time
	arrived atomic.Int64
}

func (s *lateSlots) Repeat(context.Context, grid.Slot, grid.Kind, []byte) ([]byte, error) {
	if time.Now().Before(s.from) {
		return nil, &fault.Error{Code: fault.Unavailable, Retry: time.Second}
	}
	s.arrived.Add(1)
	return nil, nil
}

// TestSweeperSkipsDeletedRows checks that commands are delivered after a long outage without a full table scan.
func TestSweeperSkipsDeletedRows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, err := memory.New(outbox.Table)
		if err != nil {
			t.Fatal(err)
		}
		var full atomic.Int64
		to := &lateSlots{from: time.Now().Add(6 * time.Minute)}
		s := grid.Services{Records: scanCounter{Store: store, full: &full}, Calls: to, Clock: clock.Real()}
		defer outbox.Start(s, slog.New(slog.DiscardHandler)).Close()
		time.Sleep(2 * time.Minute)
		full.Store(0)
		err = outbox.Update(t.Context(), &s, nil, func(tx *outbox.Tx) error { return tx.Send(nil, 7, nil) })
		time.Sleep(5 * time.Minute)
		if err != nil || to.arrived.Load() != 1 || full.Load() != 0 {
			t.Errorf("%d arrived after %d full scans: %v", to.arrived.Load(), full.Load(), err)
		}
	})
}
