package commit_test

import (
	"context"
	"crypto/rand"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/core/slot/slottest"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
	"github.com/thronggrid/throng/grid/wallet"
)

// TestUnavailableAccounts checks that a user's first payment fails while the account's shard is unavailable, and can be
// retried with the same id. Only the first failure waits for the long timeout. Payments to an existing wallet do not
// need the shard.
func TestUnavailableAccounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, _ := memory.New(slot.Tables()...)
		down := false
		shards := commit.Over(slottest.New(), commit.Options{Ops: slot.Ops(new(grid.Services)), Records: store,
			Clock: clock.Real(), FindAccount: func(ctx context.Context, _ grid.ID) error {
				if down {
					<-ctx.Done()
				}
				return ctx.Err()
			}})
		calls := call.New(call.Options{Shards: shards, Ops: slot.Ops, Now: clock.Nanos(),
			Random: func(b []byte) { rand.Read(b) }})
		for i, c := range []struct {
			down bool
			id   byte
			want fault.Code
			took time.Duration // expected duration in simulated time
		}{{true, 1, fault.Unavailable, 3 * time.Second}, {true, 1, fault.Unavailable, 50 * time.Millisecond},
			{false, 1, fault.OK, 0}, {true, 2, fault.OK, 0}} {
			down = c.down
			began := time.Now()
			_, err := calls.CallOnce(t.Context(), grid.Caller{Server: true}, wallet.KindUpdate, &wallet.UpdateRequest{
				Changes: []wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1}}}}, grid.ID{c.id})
			if fault.CodeOf(err) != c.want || time.Since(began) != c.took {
				t.Errorf("payment %d: %v after %v", i, err, time.Since(began))
			}
		}
	})
}

func TestKeyLastsSevenDays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, _ := memory.New(slot.Tables()...)
		shards := commit.Over(slottest.New(),
			commit.Options{Ops: slot.Ops(new(grid.Services)), Records: store, Clock: clock.Real()})
		calls := call.New(call.Options{Shards: shards, Ops: slot.Ops, Now: clock.Nanos(),
			Random: func(b []byte) { rand.Read(b) }})
		payAfter := func(wait time.Duration) string {
			time.Sleep(wait)
			if err := commit.Expire(t.Context(), store, time.Now().UnixMicro()); err != nil {
				t.Fatal(err)
			}
			pay := &wallet.UpdateRequest{
				Changes: []wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1}}}}
			reply, err := calls.CallOnce(t.Context(), grid.Caller{Server: true}, wallet.KindUpdate, pay, grid.ID{1})
			if err != nil {
				t.Fatal(err)
			}
			return string(reply)
		}
		first := payAfter(0)
		if payAfter(grid.LastingTime) != first {
			t.Error("the payment was repeated within seven days")
		}
		if payAfter(24*time.Hour) == first {
			t.Error("the key has not expired after eight days")
		}
	})
}

// countingStore counts write transactions.
type countingStore struct {
	record.Store
	updates int
}

func (s *countingStore) Update(ctx context.Context, f func(record.Tx) error) (err error) {
	s.updates++
	return s.Store.Update(ctx, func(tx record.Tx) error {
		if err == nil { // unlike the memory store, real ones do not repeat a function that failed
			err = f(tx)
		}
		return err
	})
}

// TestFirstPayment checks that a transaction is repeated only if the account is missing or slow to find.
func TestFirstPayment(t *testing.T) {
	missing := fault.New(fault.NotFound, "no account")
	for _, c := range []struct {
		delay          time.Duration
		err            error
		updates, coins int
	}{{time.Millisecond, nil, 1, 1}, {time.Second, nil, 2, 1}, {0, missing, 2, 0}, {time.Second, missing, 2, 0}} {
		synctest.Test(t, func(t *testing.T) {
			var store countingStore
			store.Store, _ = memory.New(slot.Tables()...)
			shards := commit.Over(slottest.New(), commit.Options{Ops: slot.Ops(new(grid.Services)), Records: &store,
				Clock: clock.Real(), FindAccount: func(context.Context, grid.ID) error {
					time.Sleep(c.delay)
					return c.err
				}})
			calls := call.New(call.Options{Shards: shards, Ops: slot.Ops, Now: clock.Nanos()})
			_, err := calls.Call(t.Context(), grid.Caller{Server: true}, wallet.KindUpdate, &wallet.UpdateRequest{
				Changes: []wallet.Change{{User: grid.ID{1}, Amounts: wallet.Amounts{"coins": 1}}}})
			has, _ := wallet.OfUser(t.Context(), &store, grid.ID{1})
			if fault.CodeOf(err) != fault.CodeOf(c.err) || store.updates != c.updates || int(has["coins"]) != c.coins {
				t.Errorf("%+v: %v after %d transactions, and the wallet has %v", c, err, store.updates, has)
			}
		})
	}
}
