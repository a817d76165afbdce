package nk

import (
	"context"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/script/job"
	script "github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/wallet"
)

func TestStepWritesOnceWithAnyContext(t *testing.T) {
	shards := slottest.New()
	calls := shards.Client()
	m := New(nil)
	m.Attach(Node{Host: &script.Host{Calls: job.WithHistory(calls)}})
	user := grid.UserID("custom", "ann")
	journal := &job.Journal{ID: grid.ID{1}, Store: func([]byte) error { return nil }}
	runner := job.Runner{Calls: calls, Clock: clock.Real()}
	for range 2 {
		err := runner.Run(t.Context(), journal, 1, func(step context.Context) error {
			coin := map[string]int64{"coins": 1}
			_, _, err := m.InStep(JobStep{step}).WalletUpdate(context.Background(), user.String(), coin, nil, true)
			return err
		})
		slottest.Must(t, err)
	}
	if amounts, err := wallet.OfUser(t.Context(), shards.Records(), user); amounts["coins"] != 1 {
		t.Errorf("the wallet has %v: %v", amounts, err)
	}
}
