package record

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/record"
)

// lines returns a table like the chat archive's.
func lines() *record.Table {
	return &record.Table{Name: "lines", Bulk: true, Columns: []record.Column{{Name: "by", Type: record.TypeUint}},
		Key:     []record.Column{{Name: "room", Type: record.TypeUint}, {Name: "n", Type: record.TypeUint}},
		Indexes: []record.Index{{Name: "by_writer", Columns: []string{"by"}}}}
}

func uints(all ...uint64) (values []record.Value) {
	for _, n := range all {
		values = append(values, record.Uint(n))
	}
	return values
}

// scanLines returns the writer, room and number of each row in a range, which it reads page by page.
func scanLines(t *testing.T, from record.Reader, table *record.Table, r record.Range) (all [][3]uint64) {
	for r.Index = "by_writer"; ; {
		page, err := from.Scan(table, r)
		must(t, err)
		for _, row := range page.Rows {
			all = append(all, [3]uint64{row.Columns[0].Uint(), row.Key[0].Uint(), row.Key[1].Uint()})
		}
		if r.After = page.Next; r.After == nil {
			return all
		}
	}
}

// TestCoarseIndexMatchesModel adds, replaces and deletes rows before and after block entries are allowed, and
// compares ranges of the index with a map. The numbers straddle 256, where a block ends.
func TestCoarseIndexMatchesModel(t *testing.T) {
	for seed := range uint64(20) {
		r, table, fs := rand.New(rand.NewPCG(seed, 0)), lines(), vfs.NewMem()
		s, model := mustOpen(t, testOptions(t, fs, table)), map[[2]uint64]uint64{}
		number := func() uint64 { return 220 + r.Uint64N(70) }
		change := func(tx record.Tx) error {
			at, by := [2]uint64{r.Uint64N(2), number()}, r.Uint64N(3)
			switch r.IntN(5) {
			case 0:
				model[at] = by
				return tx.Put(table, &record.Row{Key: uints(at[:]...), Columns: uints(by)})
			case 1:
				var rows []*record.Row
				for range r.IntN(30) {
					at[1], by = at[1]+1+r.Uint64N(2), r.Uint64N(3)
					if _, has := model[at]; !has {
						model[at] = by
					}
					rows = append(rows, &record.Row{Key: uints(at[:]...), Columns: uints(by)})
				}
				return tx.(record.Adder).Add(table, rows...)
			}
			delete(model, at)
			return tx.Delete(table, uints(at[:]...)...)
		}
		check := func(from record.Reader) error {
			low, high := []uint64{r.Uint64N(3), r.Uint64N(2), number()}, []uint64{r.Uint64N(3), r.Uint64N(2), number()}
			low, high = low[:min(3, r.IntN(6))], high[:min(3, r.IntN(6))]
			var want [][3]uint64
			for at, by := range model {
				e := [3]uint64{by, at[0], at[1]}
				if slices.Compare(e[:], low) >= 0 && slices.Compare(e[:len(high)], high) <= 0 {
					want = append(want, e)
				}
			}
			slices.SortFunc(want, func(a, b [3]uint64) int { return slices.Compare(a[:], b[:]) })
			q := record.Range{From: uints(low...), To: uints(high...), Limit: 1 + r.IntN(12), Backward: r.IntN(2) == 0}
			if q.Backward {
				slices.Reverse(want)
			}
			if got := scanLines(t, from, table, q); !slices.Equal(got, want) {
				t.Fatalf("seed %d: from %v to %v gives %v, want %v", seed, low, high, got, want)
			}
			return nil
		}
		for range 60 {
			must(t, s.Update(t.Context(), func(tx record.Tx) error {
				must(t, change(tx))
				must(t, change(tx))
				return check(tx)
			}))
			must(t, s.View(t.Context(), check))
		}
		must(t, s.Close())
		x, err := Inspect(fs, testOptions(t, fs).Dir)
		if must(t, err); x.Damage.Count > 0 || x.Tables[0].Indexed[0] != uint64(len(model)) {
			t.Errorf("seed %d: Inspect counts %v entries, want %d", seed, x.Tables[0].Indexed, len(model))
		}
		must(t, x.Close())
		s = mustOpen(t, testOptions(t, fs)) // a program that knows the table only from the catalog
		table = s.Tables()[0]
		must(t, s.View(t.Context(), check))
		must(t, s.Close())
	}
}

// TestRowsShareBlockEntries counts the index keys of 1,024 rows from four writers.
func TestRowsShareBlockEntries(t *testing.T) {
	table := lines()
	s := mustOpen(t, testOptions(t, vfs.NewMem(), table))
	var rows []*record.Row
	for n := range uint64(1024) {
		rows = append(rows, &record.Row{Key: uints(1, n), Columns: uints(n % 4)})
	}
	must(t, s.Update(t.Context(), func(tx record.Tx) error { return tx.(record.Adder).Add(table, rows...) }))
	keys := 0
	count := func(_, _ []byte) error { keys++; return nil }
	must(t, disk.Scan(s.pebble, []byte{indexPrefix}, []byte{indexPrefix + 1}, count))
	if must(t, s.Close()); keys != 16 {
		t.Errorf("%d keys, want 16", keys)
	}
}

func TestInspectChecksBlockEntries(t *testing.T) {
	for name, damage := range map[string]func(s *shape, r *record.Row) []byte{
		"a lost row":   func(s *shape, r *record.Row) []byte { return s.appendRowKey(nil, r.Key) },
		"a lost entry": func(s *shape, r *record.Row) []byte { return blockOf(s.appendIndexKey(nil, 0, r)) },
	} {
		table, fs := lines(), vfs.NewMem()
		s := mustOpen(t, testOptions(t, fs, table))
		rows := []*record.Row{{Key: uints(1, 1), Columns: uints(1)}, {Key: uints(1, 2), Columns: uints(2)}}
		must(t, s.Update(t.Context(), func(tx record.Tx) error { return tx.(record.Adder).Add(table, rows...) }))
		must(t, s.pebble.Delete(damage(s.shapes.Load().of[table], rows[0]), nil))
		must(t, s.Close())
		x, err := Inspect(fs, testOptions(t, fs).Dir)
		if must(t, err); x.Damage.Count != 1 {
			t.Errorf("%s: %d kinds of damage, want 1", name, x.Damage.Count)
		}
		must(t, x.Close())
	}
}
