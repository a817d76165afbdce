package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// This file lets another feature change a wallet within its own transaction.

// Apply makes one change to a wallet. The transaction should declare the user's row of Table.
func Apply(tx record.Tx, s *grid.Services, now int64, c Change) error {
	_, err := limitsOf(s).update(tx, now, updateCommand{changes: []Change{c}})
	return err
}

// CheckGrant returns an error unless the amounts can be added to an empty wallet.
func CheckGrant(s *grid.Services, a Amounts) error { return Amounts{}.add(a, limitsOf(s)) }

// AppendAmounts encodes amounts in another package's message.
func AppendAmounts(b []byte, a Amounts) []byte { return a.append(b) }

// DecodeAmounts reverses AppendAmounts.
func DecodeAmounts(in *pack.Cursor) (Amounts, error) { return readAmounts(in) }
