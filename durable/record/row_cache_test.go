package record

import (
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/record"
)

// The row cache always matches the committed data, and holds recently read rows.
func TestRowCacheMatchesStore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newRowCache(8 * cachedBytesMax)
		stored := map[string]string{}
		values := []string{"a", "bb", string(make([]byte, cachedBytesMax)), ""} // an empty value deletes the row
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			k := rapid.StringN(1, 2, 2).Draw(t, "key")
			var use, other cacheUse
			var batch pebble.Batch
			value := stored[k]
			read := value != "" && rapid.Bool().Draw(t, "read")
			if read {
				use.miss([]byte(k), []byte(value))
			}
			if rapid.Bool().Draw(t, "write") {
				value = rapid.SampledFrom(values).Draw(t, "value")
				use.hide([]byte(k))
				_ = batch.Set([]byte(k), []byte(value), nil)
				if r.get(&use, []byte(k)) != nil {
					t.Fatalf("a transaction reads the old value of %q after writing it", k)
				}
			}
			if rapid.Bool().Draw(t, "commit") {
				r.commit(&use, &batch)
				small := max(len(stored[k]), len(value)) < cachedBytesMax
				if read && small && string(r.get(&other, []byte(k))) != value {
					t.Fatalf("%q is not cached", k)
				}
				stored[k] = value
			}
			for _, k := range slices.Sorted(maps.Keys(stored)) {
				if value := r.get(&other, []byte(k)); value != nil && string(value) != stored[k] {
					t.Fatalf("%q is %q, want %q", k, value, stored[k])
				}
			}
			if r.get(&other, []byte("never")) != nil {
				t.Fatal("a row that was never read is cached")
			}
		}
	})
}

// TestIndexOnKeyColumns checks the index of a table without other columns, for which Put consults only the cache.
func TestIndexOnKeyColumns(t *testing.T) {
	table := &record.Table{Name: "marks", Key: []record.Column{{Name: "n", Type: record.TypeUint}},
		Indexes: []record.Index{{Name: "by_n", Columns: []string{"n"}}}}
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	defer s.Close()
	row := &record.Row{Key: []record.Value{record.Uint(1)}}
	// Each word is a transaction: g gets and thus caches the row, p puts it, and d deletes it.
	for _, steps := range []string{"p", "gp", "gdp", "gpd", "gp", "gd", "pp", "dgp"} {
		must(t, s.Update(t.Context(), func(tx record.Tx) (err error) {
			for _, step := range steps {
				switch step {
				case 'g':
					_, err = tx.Get(table, row.Key...)
				case 'p':
					err = tx.Put(table, row)
				case 'd':
					err = tx.Delete(table, row.Key...)
				}
				must(t, err)
			}
			return nil
		}))
		must(t, s.View(t.Context(), func(r record.Reader) error {
			page, err := r.Scan(table, record.Range{Index: "by_n", Limit: 2})
			if (len(page.Rows) == 1) != (steps[len(steps)-1] == 'p') {
				t.Errorf("after %s, the index has %d rows", steps, len(page.Rows))
			}
			return err
		}))
	}
}
