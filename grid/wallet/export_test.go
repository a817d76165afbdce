package wallet

import (
	"errors"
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

// StoreAsLevel6 adds an entry to a wallet as the release with feature level 6 did: without an origin.
func StoreAsLevel6(t *testing.T, store record.Store, user grid.ID, e Entry) {
	t.Helper()
	err := store.Update(t.Context(), func(tx record.Tx) error {
		all, err := load(tx, []Change{{User: user}})
		if err != nil {
			return err
		}
		w := all[user]
		w.entries++
		e.Number = w.entries
		return errors.Join(w.amounts.add(e.Amounts, limitsOf(new(grid.Services))),
			tx.Put(Table, w.row()), tx.Put(Entries, (&ledgerRow{user, e}).row()))
	})
	if err != nil {
		t.Fatal(err)
	}
}
