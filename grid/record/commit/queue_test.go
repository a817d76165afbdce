package commit_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
	"github.com/thronggrid/throng/grid/record/memory"
)

// farStore is a store whose transactions take a second, and which runs four groups at once, or six full ones.
type farStore struct {
	record.Store
	shards commit.Shards
	began  time.Time

	mu           sync.Mutex
	transactions int
	stuck        time.Duration // how much longer the next transaction takes
	done         []string      // each write's name and the second in which it ended
}

func newFarStore(t *testing.T) *farStore {
	store, err := memory.New(append(commit.Tables, accounts)...)
	if err != nil {
		t.Fatal(err)
	}
	s := &farStore{Store: store, began: time.Now()}
	s.shards = commit.Over(new(slots), commit.Options{Records: s, Clock: clock.Real(), Linger: commit.DefaultLinger,
		Ops: []grid.Op{grid.Op{Kind: kindAdd, Write: true}.CommittedBy(nil, add)}, Groups: func() int { return 4 },
		GroupsMax: func() int { return 6 }})
	return s
}

func (s *farStore) Update(ctx context.Context, f func(record.Tx) error) error {
	s.mu.Lock()
	s.transactions++
	took := time.Second + s.stuck
	s.stuck = 0
	s.mu.Unlock()
	time.Sleep(took)
	return s.Store.Update(ctx, f)
}

func (s *farStore) note(name string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.done = append(s.done, fmt.Sprintf("%s@%d %v", name, time.Since(s.began)/time.Second, fault.CodeOf(err)))
}

// pay adds coins to the first account in a batched function that claims all the accounts.
func (s *farStore) pay(ctx context.Context, name string, amount int64, owners ...string) {
	var p record.Plan
	for _, owner := range owners {
		p.Get(accounts, record.String(owner))
	}
	go func() {
		s.note(name, record.Update(ctx, s.shards.Records(), &p, func(tx record.Tx) error {
			_, err := add(tx, 0, addBody(owners[0], amount), nil)
			return err
		}))
	}()
	time.Sleep(10 * time.Millisecond)
}

func (s *farStore) want(t *testing.T, transactions int, coins int64, done ...string) {
	t.Helper()
	time.Sleep(time.Minute)
	s.mu.Lock()
	defer s.mu.Unlock()
	var row *record.Row
	err := s.View(t.Context(), func(r record.Reader) (err error) {
		row, err = r.Get(accounts, record.String("hot"))
		return err
	})
	if slices.Sort(s.done); s.transactions != transactions || !slices.Equal(s.done, done) || err != nil ||
		row.Columns[0].Int() != coins {
		t.Errorf("%d transactions gave %q and %v (%v)", s.transactions, s.done, row, err)
	}
}

func TestOnlyCommonOwnersWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		s.pay(t.Context(), "a", 1, "hot")
		s.pay(t.Context(), "b", 1, "hot")
		s.pay(t.Context(), "c", 1, "hot", "warm")
		s.pay(t.Context(), "d", 1, "warm") // must not overtake c
		s.pay(t.Context(), "e", 1, "cold")
		s.want(t, 3, 3, "a@1 OK", "b@2 OK", "c@2 OK", "d@2 OK", "e@1 OK")
	})
}

func TestLongQueueStartsMoreGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		client := s.shards.Open(func(*grid.Outcomes) {})
		conn := uint64(0)
		for _, step := range []struct{ writes, transactions int }{
			{1, 1}, {1, 2}, {1, 3}, {1, 4}, {63, 4}, {1, 5}, {64, 6}, {200, 6},
		} {
			for range step.writes {
				conn++
				_ = client.Write(0, kindAdd, grid.RequestID{}, addBody("hot", 1), grid.Ref{Conn: conn})
			}
			client.Flush()
			time.Sleep(10 * time.Millisecond)
			s.mu.Lock()
			if s.transactions != step.transactions {
				t.Errorf("%d writes started %d transactions, want %d", conn, s.transactions, step.transactions)
			}
			s.mu.Unlock()
		}
		s.want(t, 7, int64(conn))
	})
}

func TestConnectionsKeepTheirOrder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		client := s.shards.Open(func(o *grid.Outcomes) { s.note(fmt.Sprint(o.Refs[0].ID), o.Err) })
		for i, conn := range []uint64{1, 1, 2} {
			_ = client.Write(0, kindAdd, grid.RequestID{}, addBody("hot", 1), grid.Ref{Conn: conn, ID: uint32(i)})
			client.Flush()
			time.Sleep(10 * time.Millisecond)
		}
		s.want(t, 3, 3, "0@1 OK", "1@2 OK", "2@1 OK")
	})
}

func TestFunctionsFailAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		ctx, cancel := context.WithCancel(t.Context())
		s.pay(t.Context(), "a", 1, "hot")
		for i, amount := range []int64{2, -100, 4, failsLate, 8, faults, 16} {
			s.pay(t.Context(), fmt.Sprint("b", i), amount, "hot")
		}
		s.pay(ctx, "c", 32, "hot")
		cancel()
		s.want(t, 6, 31, "a@1 OK", "b0@3 OK", "b1@3 FAILED_PRECONDITION", "b2@3 OK", "b3@5 ABORTED", "b4@6 OK",
			"b5@6 INTERNAL", "b6@6 OK", "c@0 CANCELLED")
	})
}

func TestLaterSharesATransaction(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		later := func(tx record.Tx) error {
			_, err := add(tx, 0, addBody("hot", 2), nil)
			return err
		}
		s.shards.Records().Later(later)
		s.shards.Records().Later(func(record.Tx) error { return errors.New("discarded") })
		s.pay(t.Context(), "a", 1, "hot")
		s.want(t, 1, 3, "a@1 OK")
		s.shards.Records().Later(later)
		s.want(t, 2, 5, "a@1 OK")
	})
}

// widestStore is a database that records the most locks that one of its transactions needed.
type widestStore struct {
	record.Store
	widest int
}

type widestTx struct {
	record.Tx
	store  *widestStore
	owners []record.Owner
}

func (s *widestStore) Update(ctx context.Context, f func(record.Tx) error) error {
	return s.Store.Update(ctx, func(tx record.Tx) error { return f(&widestTx{Tx: tx, store: s}) })
}

func (x *widestTx) Prefetch(p *record.Plan) error {
	x.owners = p.AppendOwners(x.owners, true)
	x.store.widest = max(x.store.widest, len(x.owners))
	return nil
}

func (*widestTx) CanAppend() bool             { return false }
func (*widestTx) Append(*record.Append) error { return nil }

// TestWideGroupsAreSplit queues writes whose many locks become known only once they are in a group.
func TestWideGroupsAreSplit(t *testing.T) {
	for _, dependent := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newFarStore(t)
			database := &widestStore{Store: s.Store}
			s.Store = database
			s.pay(t.Context(), "a", 1, "hot")
			for i := range 20 {
				var p record.Plan
				wide := func(_ record.Reader, p *record.Plan) error {
					for j := range 100 {
						p.Share(accounts, record.String(fmt.Sprint(i, j, "")))
					}
					return nil
				}
				if p.Get(accounts, record.String("hot")); dependent {
					p.Then = wide
				} else {
					_ = wide(nil, &p)
				}
				go record.Update(t.Context(), s.shards.Records(), &p, func(tx record.Tx) error {
					_, err := add(tx, 0, addBody("hot", 1), nil)
					return err
				})
			}
			if s.want(t, 8, 21, "a@1 OK"); database.widest != 501 {
				t.Errorf("a transaction needed %d locks", database.widest)
			}
		})
	}
}

func TestStuckGroupRefusesNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFarStore(t)
		s.stuck = 9 * time.Second
		s.pay(t.Context(), "a", 1, "locked")
		time.Sleep(3 * time.Second)
		s.pay(t.Context(), "b", 1, "hot")
		s.want(t, 2, 1, "a@10 OK", "b@4 OK")
	})
}

// TestQueuesShareARow gives several queues the same writes to one row. Each write must be applied once.
func TestQueuesShareARow(t *testing.T) {
	const queues, writes = 3, 50
	store, err := memory.New(append(commit.Tables, accounts)...)
	if err != nil {
		t.Fatal(err)
	}
	shards := commit.Over(new(slots), commit.Options{Records: store, Clock: clock.Real(), Queues: queues,
		Ops: []grid.Op{grid.Op{Kind: kindAdd, Write: true}.CommittedBy(nil, add)}})
	var answered sync.WaitGroup
	answered.Add(queues * writes)
	for range queues {
		client := shards.Open(func(o *grid.Outcomes) {
			if o.Err != nil {
				t.Error(o.Err)
			}
			answered.Add(-len(o.Refs))
		})
		go func() {
			for i := range writes {
				id := grid.RequestID{Client: grid.ID{byte(i + 1)}, Seq: 1, Low: 1}
				if err := client.Write(0, kindAdd, id, addBody("hot", 1), grid.Ref{Conn: uint64(i)}); err != nil {
					t.Error(err)
					answered.Done()
				}
				client.Flush()
			}
		}()
	}
	answered.Wait()
	var row *record.Row
	err = store.View(t.Context(), func(r record.Reader) (err error) {
		row, err = r.Get(accounts, record.String("hot"))
		return err
	})
	if err != nil || row.Columns[0].Int() != writes {
		t.Errorf("the row is %v (%v), want %d coins", row, err, writes)
	}
}
