package wallet

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

func BenchmarkUpdate(b *testing.B) {
	for name, function := range map[string]string{"backend": "", "script": "daily"} {
		b.Run(name, func(b *testing.B) {
			store, err := memory.New(Feature.Tables...)
			if err != nil {
				b.Fatal(err)
			}
			limits := limitsOf(new(grid.Services))
			u := updateCommand{function: function,
				changes: []Change{{User: grid.ID{1}, Amounts: Amounts{"coins": 1}, Metadata: `{"reason":"a win"}`}}}
			pay := func(tx record.Tx) error {
				_, err := limits.update(tx, 1, u)
				return err
			}
			b.ReportAllocs()
			for b.Loop() {
				if err := store.Update(b.Context(), pay); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
