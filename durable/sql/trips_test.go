package sql

import (
	"bytes"
	"errors"
	"math"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// prefetch prefetches the rows with the given keys from a table.
func prefetch(tx record.Tx, t *record.Table, keys ...uint64) error {
	var p record.Plan
	for _, n := range keys {
		p.Get(t, key(n)...)
	}
	return tx.(record.Prefetcher).Prefetch(&p)
}

func getStep(table *record.Table, n uint64) func(record.Tx) error {
	return func(tx record.Tx) error {
		_, err := tx.Get(table, key(n)...)
		return err
	}
}

func putStep(table *record.Table, n uint64) func(record.Tx) error {
	return func(tx record.Tx) error { return tx.Put(table, &record.Row{Key: key(n)}) }
}

// TestRoundTrips checks the number of round trips for each kind of transaction.
func TestRoundTrips(t *testing.T) {
	column := []record.Column{{Name: "n", Type: record.TypeUint}}
	one, other := &record.Table{Name: "one", Key: column}, &record.Table{Name: "other", Key: column}
	p, through := postgres.NewProxy(t, postgres.StartPostgreSQL(t).Empty(t))
	p.Up(t)
	s := mustOpen(t, through, testLevel, one, other)
	get, put := getStep, putStep
	ahead := func(tx record.Tx) error {
		var p record.Plan
		p.Get(one, key(1)...)
		p.Share(other, key(1)...)
		p.Get(one, key(2)...)
		p.Scan(one, record.Range{Prefix: key(3), Limit: 1})
		return tx.(record.Prefetcher).Prefetch(&p)
	}
	scan := func(tx record.Tx) error {
		_, err := tx.Scan(one, record.Range{Prefix: key(3), Limit: 1})
		return err
	}
	preload := func(tx record.Tx) error {
		record.Preload(tx, record.Read{Table: one, Keys: [][]record.Value{key(7)}}, record.Read{Table: one,
			Range: record.Range{Limit: 5}, Joins: []record.Join{{Table: other, Columns: []int{0}}}})
		_, err := tx.Scan(one, record.Range{Limit: 5})
		return err
	}
	type steps []func(record.Tx) error
	for _, c := range []struct {
		what   string
		want   int64
		writes bool
		steps
	}{
		{"nothing", 0, false, nil},
		{"a read", 1, false, steps{get(one, 1)}},
		{"two reads", 3, false, steps{get(one, 1), get(other, 1)}},
		{"a read again", 1, false, steps{get(one, 1)}},
		{"writes", 1, true, steps{put(one, 1), put(other, 1)}},
		{"two reads, which change the prediction", 3, false, steps{get(one, 1), get(other, 1)}},
		{"a preloaded lookup, scan and join", 1, false, steps{preload, get(one, 7), get(other, 1)}},
		{"a read that was not preloaded", 4, false, steps{preload, get(other, 2)}},
		{"a read and a write", 2, true, steps{get(one, 1), put(one, 1)}},
		{"reads ahead and a write", 2, true,
			steps{ahead, get(one, 1), get(other, 1), get(one, 2), put(one, 2), get(one, 2), put(one, 3), scan}},
	} {
		do := func() {
			all := func(tx record.Tx) error {
				for _, step := range c.steps {
					if err := step(tx); err != nil {
						return err
					}
				}
				return nil
			}
			var err error
			if c.writes {
				err = s.Update(t.Context(), all)
			} else {
				err = s.View(t.Context(), func(r record.Reader) error { return all(r.(record.Tx)) })
			}
			if err != nil {
				t.Fatal(c.what, ": ", err)
			}
		}
		do() // the first warm-up run prepares the statements
		do() // the second warm-up run teaches the store whether this View reads more than once
		// The pool pings a connection that was idle for long, which adds a round trip. Take the minimum of several
		// runs.
		n := int64(math.MaxInt64)
		for range 3 {
			before := p.Parts.Load()
			do()
			n = min(n, p.Parts.Load()-before)
		}
		if n != c.want {
			t.Errorf("%s: %d round trips, want %d", c.what, n, c.want)
		}
	}
}

func key(n uint64) []record.Value { return []record.Value{record.Uint(n)} }

// TestAhead checks that reads of prefetched rows reflect the transaction's later writes.
func TestAhead(t *testing.T) {
	table := &record.Table{Name: "rows", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	s := mustOpen(t, postgres.StartPostgreSQL(t).Empty(t), 1, table)
	doc := func(size int) []byte {
		return pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "x"), bytes.Repeat([]byte{'x'}, size))
	}
	put := func(tx record.Tx, n uint64, size int) error {
		return tx.Put(table, &record.Row{Key: key(n), Doc: doc(size)})
	}
	sizes := func(tx record.Tx, want ...int) { // checks the sizes of rows 1, 2, …; -1 expects no row
		t.Helper()
		for i, size := range want {
			row, err := tx.Get(table, key(uint64(i+1))...)
			if err != nil || (row != nil) != (size >= 0) || row != nil &&
				(!bytes.Equal(row.Doc, doc(size)) || row.Key[0].Uint() != uint64(i+1)) {
				t.Errorf("row %d is %.100v, %v, want %d bytes", i+1, row, err, size)
			}
		}
	}
	err := s.Update(t.Context(), func(tx record.Tx) error {
		return errors.Join(put(tx, 1, 10), put(tx, 2, 300<<10), put(tx, 4, 40))
	})
	if err != nil {
		t.Fatal(err)
	}
	err = s.Update(t.Context(), func(tx record.Tx) error {
		if err := prefetch(tx, table, 1, 4, 3, 2, 1); err != nil {
			return err
		}
		sizes(tx, 10, 300<<10, -1, 40)
		if err := put(tx, 3, 30); err != nil {
			return err
		}
		if err := tx.Delete(table, key(4)...); err != nil {
			return err
		}
		sizes(tx, 10, 300<<10, 30, -1)
		if _, err := tx.Scan(table, record.Range{Limit: 1}); err != nil {
			return err
		}
		sizes(tx, 10, 300<<10, 30, -1)
		return nil
	})
	if err != nil {
		t.Error(err)
	}
}
