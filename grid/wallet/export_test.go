package wallet

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// Fill repeatedly adds one coin to a user's wallet.
func Fill(t *testing.T, store record.Store, user grid.ID, times int) {
	t.Helper()
	u := updateCommand{changes: []Change{{User: user, Amounts: Amounts{"coins": 1}}}}
	for i := range times {
		err := store.Update(t.Context(), func(tx record.Tx) error {
			_, err := limitsOf(new(grid.Services)).update(tx, int64(i), u)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}
