package job_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/module"
	"github.com/thronggrid/throng/grid/wallet"
)

// interrupted is a node that stops a job after its write was recorded, but before it is sent.
type interrupted struct {
	*call.Client
	stop context.CancelFunc
}

func (n interrupted) CallNumbered(
	context.Context, grid.Caller, grid.Kind, grid.Request, grid.RequestID,
) ([]byte, error) {
	n.stop()
	return nil, errLost
}

// TestResentWriteKeepsItsVersion checks that a rolled-back version's last write does not pass for the restored code's.
func TestResentWriteKeepsItsVersion(t *testing.T) {
	plan := job.Plan{Schedules: []job.Schedule{{Name: "pay", Cron: "1 0 * * *"}}}
	w, user := newWorld(t, plan), grid.ID{1}
	w.pass(time.Minute)
	run := func(ctx context.Context, calls job.Calls, version uint64, coins int64) error {
		by := grid.Caller{Server: true, Source: grid.Source{Function: "cron:pay", Version: version}}
		_, err := job.Runner{Calls: calls, Clock: w}.RunNext(ctx, version, func(ctx context.Context, _ job.Job) error {
			_, err := call.Do(ctx, job.WithHistory(w.calls), by, wallet.Update,
				&wallet.UpdateRequest{Changes: []wallet.Change{{User: user, Amounts: wallet.Amounts{"coins": coins}}}})
			return err
		})
		return err
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	if err := run(ctx, interrupted{w.calls, stop}, 1, 5000); !errors.Is(err, job.ErrInterrupted) {
		t.Fatalf("the first run: %v", err)
	}
	_, err := module.Client{Calls: w.calls}.Publish(t.Context(), 1, nil, &plan)
	slottest.Must(t, err)
	w.pass(time.Minute)
	slottest.Must(t, run(t.Context(), w.calls, 2, 50))
	entries := do(w, wallet.Ledger, &wallet.LedgerRequest{User: user}).Entries
	if len(entries) != 1 || entries[0].Amounts["coins"] != 5000 || entries[0].Version != 1 {
		t.Errorf("the ledger has %+v", entries)
	}
}
