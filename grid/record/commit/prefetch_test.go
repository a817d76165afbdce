package commit_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/bundle"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

// strictStore is a store whose transactions can read only the rows that they have prefetched.
type strictStore struct{ record.Store }

type strictTx struct {
	record.Tx
	fetched map[string]bool
}

func (s strictStore) Update(ctx context.Context, f func(record.Tx) error) error {
	return s.Store.Update(ctx, func(tx record.Tx) error { return f(strictTx{tx, map[string]bool{}}) })
}

func (x strictTx) Prefetch(p *record.Plan) error {
	for _, r := range p.Rows {
		x.fetched[fmt.Sprint(r.Table.Name, r.Key)] = true
	}
	return nil
}

func (strictTx) CanAppend() bool             { return false }
func (strictTx) Append(*record.Append) error { return nil }

func (x strictTx) Get(t *record.Table, key ...record.Value) (*record.Row, error) {
	rows, err := x.GetMany(t, key)
	return append(rows, nil)[0], err
}

func (x strictTx) GetMany(t *record.Table, keys ...[]record.Value) ([]*record.Row, error) {
	for _, key := range keys {
		if name := fmt.Sprint(t.Name, key); !x.fetched[name] {
			return nil, fmt.Errorf("%s was not prefetched", name)
		}
	}
	return x.Tx.GetMany(t, keys...)
}

// TestCommonWritesDeclareTheirReads guards against a database round trip per write.
func TestCommonWritesDeclareTheirReads(t *testing.T) {
	store, _ := memory.New(slot.Tables()...)
	shards := commit.Over(slottest.New(),
		commit.Options{Ops: slot.Ops(new(grid.Services)), Records: strictStore{store}, Clock: clock.Real()})
	calls := call.New(call.Options{Shards: shards, Ops: slot.Ops, Now: clock.Nanos(),
		Random: func(b []byte) { rand.Read(b) }})
	coin := wallet.Amounts{"coins": 1}
	backend := grid.Caller{Server: true}
	_, err := call.Do(t.Context(), calls, backend, bundle.Write, &bundle.Request{Writes: []bundle.Part{
		bundle.Of(wallet.Update, &wallet.UpdateRequest{
			Changes: []wallet.Change{{User: grid.ID{1}, Amounts: coin}, {User: grid.ID{2}, Amounts: coin}}}),
		bundle.Of(storage.Write, &storage.WriteRequest{
			Objects: []storage.Object{{Collection: "saves", Key: "first", Value: "{}"}}}),
		bundle.Of(profile.Update, &profile.UpdateRequest{User: grid.ID{1}, Location: new("Oslo")}),
	}})
	if err != nil {
		t.Error(err)
	}
}
