package record

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/record"
)

// TestDeepPagesReadFewBlocks checks that no page of a long list reads many more blocks than the first, by key and by
// index, in both directions.
func TestDeepPagesReadFewBlocks(t *testing.T) {
	table := logs()
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	defer func() { must(t, s.Close()) }()
	must(t, s.Update(t.Context(), func(tx record.Tx) error {
		for step := range uint64(4000) {
			must(t, tx.Put(table, logRow(1, step, 1, 500)))
		}
		return nil
	}))
	must(t, s.pebble.Compact(t.Context(), []byte{0}, []byte{0xff}, false))
	blocks := func() int64 {
		cache := s.pebble.Metrics().BlockCache
		return cache.Hits + cache.Misses
	}
	for _, r := range []record.Range{{}, {Backward: true}, {Index: "by_last"}, {Index: "by_last", Backward: true}} {
		r.Prefix, r.Limit = []record.Value{record.Uint(1)}, 20
		first := int64(0)
		for n := 1; n == 1 || r.After != nil; n++ {
			before := blocks()
			must(t, s.View(t.Context(), func(v record.Reader) error {
				page, err := v.Scan(table, r)
				r.After = page.Next
				return err
			}))
			read := blocks() - before
			if n == 1 {
				first = read
			}
			if read == 0 || read > 2*first+10 {
				t.Fatalf("%+v: page %d read %d blocks, and the first %d", r, n, read, first)
			}
		}
	}
}

// TestIndexPagesOfLargeRows pages through an index whose first rows are the last in key order, so that they are not
// among the rows that are loaded in advance.
func TestIndexPagesOfLargeRows(t *testing.T) {
	table := logs()
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	defer func() { must(t, s.Close()) }()
	const rows = 9
	for step := range uint64(rows) {
		put(t, s, table, logRow(1, step, rows-step, record.PageBytesMax/4))
	}
	r, last := record.Range{Index: "by_last", Limit: rows}, uint64(0)
	for range 3 {
		must(t, s.View(t.Context(), func(v record.Reader) error {
			page, err := v.Scan(table, r)
			for _, row := range page.Rows {
				if last++; row.Columns[0].Uint() != last {
					t.Errorf("row %d is %v", last, row.Columns)
				}
			}
			r.After = page.Next
			return err
		}))
	}
	if last != rows || r.After != nil {
		t.Errorf("three pages have %d rows, next %x", last, r.After)
	}
}
