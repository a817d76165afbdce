package slot

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/record"
)

// TestDeleteUser checks that features with record tables can delete a user's rows.
func TestDeleteUser(t *testing.T) {
	for _, f := range features.All {
		for _, table := range f.Tables {
			ofUsers := slices.ContainsFunc(slices.Concat(table.Key, table.Columns),
				func(c record.Column) bool { return c.Name == "user_id" })
			// A request for an e-mail is removed as soon as its attempt finds no account.
			isTransient := table.Name == "recovery_mails"
			if ofUsers && !isTransient && f.DeleteUser == nil {
				t.Errorf("the table %s has users, and its feature no DeleteUser", table.Name)
			}
		}
	}
}
