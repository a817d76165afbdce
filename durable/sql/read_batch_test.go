package sql

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

var hot = &record.Table{Name: "hot", Key: []record.Column{{Name: "n", Type: record.TypeUint}},
	Columns: []record.Column{{Name: "value", Type: record.TypeUint}}}

// value returns the value of row n. It then modifies its copy of the row, so that the test fails if readers share
// memory.
func value(ctx context.Context, s *Store, n uint64) (value uint64, err error) {
	err = s.View(ctx, func(r record.Reader) error {
		record.Preload(r, record.Read{Table: hot, Keys: [][]record.Value{key(n)}})
		row, err := r.Get(hot, key(n)...)
		if err != nil || row == nil || row.Key[0].Uint() != n {
			return fmt.Errorf("row %d is %v, %w", n, row, err)
		}
		value, row.Columns[0] = row.Columns[0].Uint(), record.Uint(0)
		return nil
	})
	return value, err
}

// TestNoReadIsStale reads the same rows concurrently on two nodes. Although the reads are batched, each must see every
// write that completed before it began.
func TestNoReadIsStale(t *testing.T) {
	url := postgres.Start(t).Empty(t)
	nodes := []*Store{mustOpen(t, url, 1, hot), mustOpen(t, url, 1, hot)}
	const rows, updates, readers = 2, 200, 8
	put := func(n, value uint64) {
		err := nodes[value%2].Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(hot, &record.Row{Key: key(n), Columns: []record.Value{record.Uint(value)}})
		})
		if err != nil {
			t.Error(err)
		}
	}
	var stored [rows]atomic.Uint64
	for n := range uint64(rows) {
		put(n, 1)
		stored[n].Store(1)
	}
	var busy sync.WaitGroup
	for i := range 2 * rows * readers {
		s, n := nodes[i%2], i/2%rows
		busy.Go(func() {
			for last := uint64(1); last < updates && !t.Failed(); {
				last = max(last, stored[n].Load())
				is, err := value(t.Context(), s, uint64(n))
				if err != nil || is < last {
					t.Errorf("row %d is at %d, %v, after it was at %d", n, is, err, last)
				}
				last = is
			}
		})
	}
	for v := uint64(2); v <= updates; v++ {
		for n := range uint64(rows) {
			put(n, v)
			stored[n].Store(v)
		}
	}
	busy.Wait()
}

// TestARowThatCannotBeRead checks that an undecodable row fails only the reads that request it, not the rest of the
// batch.
func TestARowThatCannotBeRead(t *testing.T) {
	url := postgres.Start(t).Empty(t)
	s := mustOpen(t, url, 1, hot)
	own, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer own.Close(t.Context())
	if _, err := own.Exec(t.Context(), "INSERT INTO hot (n, value) VALUES (0, -1), (1, 1), (2, 2)"); err != nil {
		t.Fatal(err)
	}
	var busy sync.WaitGroup
	for i := range uint64(60) {
		busy.Go(func() {
			n := i % 3
			is, err := value(t.Context(), s, n)
			if (err != nil) != (n == 0) || is != n {
				t.Errorf("row %d is %d, %v", n, is, err)
			}
		})
	}
	busy.Wait()
}

// TestLargeRowsLeaveTheRound checks that a round refuses rows beyond its memory limit, however well they compress, and
// that their readers still get them.
func TestLargeRowsLeaveTheRound(t *testing.T) {
	small := &record.Table{Name: "small", Key: hot.Key}
	s := mustOpen(t, postgres.Start(t).Empty(t), 1, hot, small)
	doc := pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "x"), strings.Repeat("x", 3<<20))
	var keys [][]record.Value
	for n := range uint64(roundBytesMax/len(doc) + 1) {
		keys = append(keys, key(n))
		must(t, s.Update(t.Context(), func(tx record.Tx) error {
			return errors.Join(tx.Put(small, &record.Row{Key: key(n)}),
				tx.Put(hot, &record.Row{Key: key(n), Columns: key(n), Doc: doc}))
		}))
	}
	preload := func(r record.Reader, read record.Read) {
		if record.Preload(r, read); r.(*tx).reads > 0 {
			t.Errorf("all rows in one round: %+v", read)
		}
	}
	must(t, s.View(t.Context(), func(r record.Reader) error {
		preload(r, record.Read{Table: small, Range: record.Range{Limit: 2},
			Joins: []record.Join{{Table: hot, Columns: []int{0}}}})
		return nil
	}))
	var rows []*record.Row
	var page record.Page
	must(t, s.View(t.Context(), func(r record.Reader) (err error) {
		preload(r, record.Read{Table: hot, Keys: keys})
		rows, err = r.GetMany(hot, keys...)
		return err
	}))
	must(t, s.View(t.Context(), func(r record.Reader) (err error) {
		preload(r, record.Read{Table: hot, Range: record.Range{Limit: record.RowsMax}})
		page, err = r.Scan(hot, record.Range{Limit: record.RowsMax})
		return err
	}))
	if len(page.Rows) != 1 || page.Next == nil {
		t.Errorf("a page of %d rows, next %x", len(page.Rows), page.Next)
	}
	for i, row := range append(rows, page.Rows...) {
		if row == nil || len(row.Doc) != len(doc) {
			t.Errorf("row %d is incomplete", i)
		}
	}
}

// TestScansShareARound checks that concurrent scans run in one round, and that each gets its own rows.
func TestScansShareARound(t *testing.T) {
	s := mustOpen(t, postgres.Start(t).Empty(t), 1, hot)
	const scans = 5
	rounds := s.rounds.Next()
	rounds.running = s.pool.size() // hold back the round
	var busy sync.WaitGroup
	for n := range uint64(scans) {
		must(t, s.Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(hot, &record.Row{Key: key(n), Columns: key(n)})
		}))
	}
	var finished atomic.Bool
	for n := range uint64(scans) {
		busy.Go(func() {
			defer finished.Store(true)
			var page record.Page
			err := s.View(t.Context(), func(r record.Reader) (err error) {
				in := record.Range{From: key(n), Limit: 1}
				record.Preload(r, record.Read{Table: hot, Range: in})
				page, err = r.Scan(hot, in)
				return err
			})
			if err != nil || len(page.Rows) != 1 || page.Rows[0].Key[0].Uint() != n ||
				(page.Next == nil) != (n == scans-1) {
				t.Errorf("from %d: %+v, %v", n, page, err)
			}
		})
	}
	for joined := false; !joined && !finished.Load(); runtime.Gosched() {
		rounds.mu.Lock()
		joined = len(rounds.waiting) == 1 && len(rounds.waiting[0].scans) == scans
		rounds.mu.Unlock()
	}
	if finished.Load() {
		t.Error("a scan ran outside the round")
	}
	rounds.run()
	busy.Wait()
}

// FuzzResultRow checks that no result row causes a panic.
func FuzzResultRow(f *testing.F) {
	f.Add([]byte("12345678"), []byte(`{"a":1}`), uint8(record.TypeUUID))
	f.Fuzz(func(_ *testing.T, cell, text []byte, of uint8) {
		to := newTarget(newShape(hot, 1), []record.Column{{Type: record.Type(of%5 + 1)}})
		row := [][]byte{cell, text, nil, make([]byte, 8)}
		_, _, _ = to.read(row)
		to.joins = []joined{{target: newTarget(to.shape, to.columns)}}
		_, _, _ = to.read(append(row, row...)[of%9:])
	})
}
