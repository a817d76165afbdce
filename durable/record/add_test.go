package record

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/record"
)

// TestAddReplacesNothing checks that Add never overwrites a row, whether committed or not, but can recreate a deleted
// row. Each row must have exactly one index entry.
func TestAddReplacesNothing(t *testing.T) {
	table := &record.Table{Name: "lines", Columns: []record.Column{{Name: "by", Type: record.TypeUint}},
		Key: []record.Column{{Name: "room", Type: record.TypeUint}, {Name: "n", Type: record.TypeUint}}}
	table.Indexes = []record.Index{{Name: "by_writer", Columns: []string{"by"}}}
	key := func(at [2]uint64) []record.Value { return []record.Value{record.Uint(at[0]), record.Uint(at[1])} }
	rapid.Check(t, func(r *rapid.T) {
		s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
		defer s.Close()
		model, by := map[[2]uint64]uint64{}, uint64(0)
		step := func(tx record.Tx) error {
			var rows []*record.Row
			for range rapid.IntRange(1, 3).Draw(r, "runs") {
				at := [2]uint64{rapid.Uint64Max(1).Draw(r, "room"), rapid.Uint64Max(40).Draw(r, "from")}
				if rapid.IntRange(0, 3).Draw(r, "deletes") == 0 && len(rows) == 0 {
					delete(model, at)
					must(t, tx.Delete(table, key(at)...))
					continue
				}
				for range rapid.SampledFrom([]int{1, runMin, 2 * runMin}).Draw(r, "rows") {
					if by++; model[at] == 0 {
						model[at] = by
					}
					rows = append(rows, &record.Row{Key: key(at), Columns: []record.Value{record.Uint(by)}})
					at[1]++
				}
			}
			return tx.(record.Adder).Add(table, rows...)
		}
		for range 3 {
			must(t, s.Update(t.Context(), func(tx record.Tx) error { must(t, step(tx)); return step(tx) }))
		}
		must(t, s.View(t.Context(), func(from record.Reader) error {
			for i := range uint64(2 * 60) {
				at := [2]uint64{i / 60, i % 60}
				row, err := from.Get(table, key(at)...)
				if err != nil || (row == nil) != (model[at] == 0) || row != nil && row.Columns[0].Uint() != model[at] {
					r.Fatalf("%v has %v, %v; want row %d", at, row, err, model[at])
				}
			}
			page, err := from.Scan(table, record.Range{Index: "by_writer", Limit: record.RowsMax})
			if err != nil || len(page.Rows) != len(model) {
				r.Fatalf("the index has %d rows, %v; want %d", len(page.Rows), err, len(model))
			}
			return nil
		}))
	})
}

// Reading between the writes would index the Pebble batch and cost a lookup per row.
func TestAddDoesNotReadAfterWriting(t *testing.T) {
	table := &record.Table{Name: "lines", Key: []record.Column{{Name: "n", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "by", Type: record.TypeUint}},
		Indexes: []record.Index{{Name: "by_writer", Columns: []string{"by"}}}}
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	defer s.Close()
	row := func(n uint64) *record.Row {
		return &record.Row{Key: []record.Value{record.Uint(n)}, Columns: []record.Value{record.Uint(n)}}
	}
	must(t, s.Update(t.Context(), func(x record.Tx) error {
		err := x.(record.Adder).Add(table, row(1), row(2))
		if x.(*tx).batch.Indexed() {
			t.Error("Add read its own writes")
		}
		return err
	}))
}
