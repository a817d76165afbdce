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
