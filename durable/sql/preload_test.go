package sql

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/record"
)

// TestPreloadKeepsOneSnapshot checks that a View whose Preload was incomplete does not mix the preloaded rows with
// newer ones.
func TestPreloadKeepsOneSnapshot(t *testing.T) {
	s := mustOpen(t, postgres.Start(t).Empty(t), 1, hot)
	set := func(value uint64) {
		for n := range uint64(2) {
			must(t, s.Update(t.Context(), func(tx record.Tx) error {
				return tx.Put(hot, &record.Row{Key: key(n), Columns: key(value)})
			}))
		}
	}
	set(1)
	runs := 0
	must(t, s.View(t.Context(), func(r record.Reader) error {
		record.Preload(r, record.Read{Table: hot, Keys: [][]record.Value{key(0)}})
		if runs++; runs == 1 {
			set(2)
		}
		rows, err := r.GetMany(hot, key(0), key(1))
		if err == nil && rows[0].Columns[0].Uint() != rows[1].Columns[0].Uint() {
			return fmt.Errorf("rows of two snapshots: %v, %v", rows[0], rows[1])
		}
		return err
	}))
}
