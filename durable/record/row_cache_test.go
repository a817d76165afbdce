package record

import (
	"maps"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/thronggrid/throng/grid/record"
)

// The row cache always matches the committed data, and holds recently read rows.
func TestRowCacheMatchesStore(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r, is := newRowCache(8*cachedBytesMax), map[string]string{}
		key, values := rapid.StringN(1, 2, 2), []string{"a", "bb", string(make([]byte, cachedBytesMax))}
		for range rapid.IntRange(1, 60).Draw(t, "steps") {
			k := key.Draw(t, "key")
			switch rapid.IntRange(0, 3).Draw(t, "what") {
			case 0:
				r.hide([]byte(k))
				if r.get([]byte(k)) != nil {
					t.Fatalf("%q is read while a transaction writes it", k)
				}
				if rapid.Bool().Draw(t, "give up") {
					continue
				}
				is[k] = rapid.SampledFrom(append(values, "")).Draw(t, "value") // an empty value deletes the row
				r.wrote([]byte(k), []byte(is[k]))
			case 1:
				r.forget([]byte(k))
			default:
				if is[k] == "" {
					is[k] = values[0] // simulate a write made while the row was not cached
				}
				r.set([]byte(k), []byte(is[k]))
				if known := r.get([]byte(k)) != nil; known != (len(k)+len(is[k]) <= cachedBytesMax) {
					t.Fatalf("%q is remembered: %v", k, known)
				}
			}
			for _, k := range slices.Sorted(maps.Keys(is)) {
				if value := r.get([]byte(k)); value != nil && string(value) != is[k] {
					t.Fatalf("%q is %q, want %q", k, value, is[k])
				}
			}
			if r.get([]byte("never")) != nil {
				t.Fatal("what was never read is remembered")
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
