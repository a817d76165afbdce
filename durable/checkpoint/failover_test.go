package checkpoint

import (
	"context"
	"errors"
	"testing"

	"github.com/thronggrid/throng/grid/record"
)

func allRows(t *testing.T, s record.Store, table *record.Table) []*record.Row {
	var page record.Page
	if err := s.View(t.Context(), func(r record.Reader) (err error) {
		page, err = r.Scan(table, record.Range{Limit: record.RowsMax})
		return err
	}); err != nil || page.Next != nil {
		t.Fatalf("read all of %s: %v", table.Name, err)
	}
	return page.Rows
}

// lagging is a database that fails over after transaction number to. Its standby lacks those that start at from.
type lagging struct {
	record.Store
	t              *testing.T
	standby        record.Store
	done, from, to int
}

func (s *lagging) Update(ctx context.Context, f func(record.Tx) error) error {
	if s.done++; s.done == s.from {
		s.standby = mustOpen(s.t)
		for _, table := range Tables() {
			for _, row := range allRows(s.t, s.Store, table) {
				if err := s.standby.Update(ctx, func(tx record.Tx) error { return tx.Put(table, row) }); err != nil {
					s.t.Fatal(err)
				}
			}
		}
	}
	err := s.Store.Update(ctx, f)
	if s.done == s.to {
		s.Store = s.standby
	}
	return err
}

func mustLoad(t *testing.T, s record.Store) *Reader {
	t.Helper()
	r, err := Open(t.Context(), s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Whichever transactions a failover loses, the latest checkpoint is whole, and so are the following ones.
func TestFailoverLosesTransactions(t *testing.T) {
	for from := 1; from < 45; from++ {
		for _, lost := range []int{1, 2, 5, 20} {
			store := &lagging{Store: mustOpen(t), t: t, from: from, to: from + lost - 1}
			c, s := newFakeCluster(store), saver(store, 0)
			states := map[int64][4]fakeSlot{} // by the time of the checkpoint
			for made, last := int64(1), false; !last; made++ {
				last = store.done >= store.to
				c.slots[made%4].set(0, uint64(made*20))
				c.slots[(made+1)%4].set(1, uint64(made*30))
				states[made] = c.slots
				_, err := s.SaveCut(t.Context(), &Cut{Made: made, Level: testLevel, Write: c.write}, 1<<50)
				if err != nil && (last || !errors.Is(err, errOtherWriter) && !errors.Is(err, errUploadLost)) {
					t.Fatalf("transactions %d to %d lost: %v", from, store.to, err)
				}
				if _, err := Last(t.Context(), store); errors.Is(err, ErrNone) && !last {
					continue
				}
				r := mustLoad(t, store)
				used := checkSlots(t, r, states[r.Source.Made])
				if stored := len(allRows(t, store, chunksTable)); last && stored != used {
					t.Errorf("transactions %d to %d lost: %d chunks are stored, want %d", from, store.to, stored, used)
				}
			}
		}
	}
}

func TestUploadNoticesALostBatch(t *testing.T) {
	store := &lagging{Store: mustOpen(t), t: t}
	s := saver(store, 0)
	if err := s.begin(t.Context()); err != nil {
		t.Fatal(err)
	}
	store.from, store.to = store.done+1, store.done+1
	u := &upload{ctx: t.Context(), store: store, run: s.run, number: 1, node: 1}
	for i, want := range []error{nil, errUploadLost} {
		u.drop(sum{byte(i)})
		if u.flush(); !errors.Is(u.err, want) {
			t.Errorf("batch %d: got %v, want %v", i+1, u.err, want)
		}
	}
}

// Restarted nodes write again whichever row the latest checkpoint lacks, even if their first attempt fails.
func TestDamagedCheckpointIsRepaired(t *testing.T) {
	for _, table := range []*record.Table{pagesTable, chunksTable} {
		for i, count := 0, 1; i < count; i++ {
			store := mustOpen(t)
			c, s := newFakeCluster(store), saver(store, 0)
			c.slots[1].set(0, 300)
			if _, err := c.save(s); err != nil {
				t.Fatal(err)
			}
			rows := allRows(t, store, table)
			count = len(rows)
			remove := func(tx record.Tx) error { return tx.Delete(table, rows[i].Key...) }
			if err := store.Update(t.Context(), remove); err != nil {
				t.Fatal(err)
			}
			c.writers = newFakeCluster(store).writers
			failing := &Cut{Level: testLevel, Write: func(j Job) (*Part, error) {
				_, err := c.write(j)
				return nil, errors.Join(err, errBroken)
			}}
			if _, err := s.SaveCut(t.Context(), failing, 1<<50); !errors.Is(err, errBroken) {
				t.Fatal(err)
			}
			for _, want := range []int{1, 0} {
				if saved, err := c.save(s); err != nil || saved.Repaired != want {
					t.Fatalf("row %d of %s: repaired %d slots, want %d: %v", i, table.Name, saved.Repaired, want, err)
				}
				checkSlots(t, mustLoad(t, store), c.slots)
			}
		}
	}
}
