package record

import (
	"errors"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/record"
)

var scores = &record.Table{Name: "scores",
	Key:     []record.Column{{Name: "n", Type: record.TypeUint}},
	Columns: []record.Column{{Name: "score", Type: record.TypeUint}},
	Indexes: []record.Index{{Name: "by_score", Columns: []string{"score"}}}}

func scoreRow(n, score uint64) *record.Row {
	return &record.Row{Key: []record.Value{record.Uint(n)}, Columns: []record.Value{record.Uint(score)}}
}

// A transaction commits in the middle of another, which runs again only if it has read what the first one wrote.
func TestUpdatesOverlap(t *testing.T) {
	type step = func(record.Tx) error
	put := func(n, score uint64) step {
		return func(tx record.Tx) error { return tx.Put(scores, scoreRow(n, score)) }
	}
	get := func(n uint64) step {
		return func(tx record.Tx) error {
			_, err := tx.Get(scores, record.Uint(n))
			return err
		}
	}
	scanTo := func(index string, last uint64) step {
		return func(tx record.Tx) error {
			_, err := tx.Scan(scores, record.Range{Index: index, To: []record.Value{record.Uint(last)}, Limit: 9})
			return err
		}
	}
	addRun := func(tx record.Tx) error {
		var rows []*record.Row
		for n := range uint64(runMin) {
			rows = append(rows, scoreRow(20+n, 0))
		}
		return tx.(record.Adder).Add(scores, rows...)
	}
	for name, c := range map[string]struct {
		read, concurrent step
		runs             int
	}{
		"another row":      {get(1), put(2, 5), 1},
		"a cached row":     {get(1), put(1, 5), 2},
		"a deleted row":    {get(1), func(tx record.Tx) error { return tx.Delete(scores, record.Uint(1)) }, 2},
		"a missing row":    {get(3), put(3, 5), 2},
		"inside a range":   {scanTo("", 4), put(4, 5), 2},
		"beyond a range":   {scanTo("", 4), put(5, 5), 1},
		"inside an index":  {scanTo("by_score", 4), put(9, 4), 2},
		"beyond an index":  {scanTo("by_score", 4), put(9, 5), 1},
		"among added rows": {addRun, put(22, 5), 2},
	} {
		t.Run(name, func(t *testing.T) {
			s := mustOpen(t, testOptions(t, vfs.NewMem(), scores))
			defer s.Close()
			must(t, s.Update(t.Context(), put(1, 0)))
			must(t, s.Update(t.Context(), put(1, 1)))
			runs := 0
			must(t, s.Update(t.Context(), func(tx record.Tx) error {
				runs++
				err := errors.Join(c.read(tx), put(100, 100)(tx))
				if runs == 1 {
					must(t, s.Update(t.Context(), c.concurrent))
				}
				return err
			}))
			if runs != c.runs {
				t.Errorf("the transaction ran %d times, want %d", runs, c.runs)
			}
		})
	}
}

// Even an attempt that is repeated later never sees half of another transaction, and never mistakes it for damage.
func TestAttemptsReadConsistently(t *testing.T) {
	const rows, total = 8, 1000
	s := mustOpen(t, testOptions(t, vfs.NewMem(), scores))
	defer s.Close()
	split := func(tx record.Tx, pair, share uint64) error {
		return errors.Join(tx.Put(scores, scoreRow(2*pair, share)), tx.Put(scores, scoreRow(2*pair+1, total-share)))
	}
	check := func(tx record.Tx) error {
		page, err := tx.Scan(scores, record.Range{Index: "by_score", Limit: rows + 1})
		var sum uint64
		for _, row := range page.Rows {
			sum += row.Columns[0].Uint()
		}
		if sum != total*uint64(len(page.Rows))/2 {
			t.Errorf("%d rows add up to %d", len(page.Rows), sum)
		}
		return err
	}
	var all sync.WaitGroup
	for pair := range uint64(rows / 2) {
		all.Go(func() {
			for share := range uint64(500) {
				err := s.Update(t.Context(), func(tx record.Tx) error {
					return errors.Join(check(tx), split(tx, pair, share), check(tx))
				})
				if err != nil {
					t.Error(err)
					return
				}
			}
		})
	}
	all.Wait()
}
