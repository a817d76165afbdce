package wallet

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// This file lets another feature change a wallet within its own transaction.

// Order has the source and the time of the request for a change that is made later.
type Order struct {
	grid.Source
	Time   int64 // in Unix microseconds
	Listed bool  // the gift is for listed players, not for everyone
}

// orderTime returns the time by which searches and rules select the entry.
func (e *Entry) orderTime() int64 { return cmp.Or(e.ordered, e.Time) }

// Apply adds a gift to a wallet. The transaction should declare the user's row of Table.
func Apply(tx record.Tx, s *grid.Services, now int64, c Change, o Order) error {
	u := updateCommand{changes: []Change{c}, function: o.Function, version: o.Version,
		origin: originGift, ordered: o.Time}
	if o.Listed {
		u.origin = originListedGift
	}
	_, err := limitsOf(s).update(tx, now, u)
	return err
}

// CheckGrant returns an error unless the amounts can be added to an empty wallet.
func CheckGrant(s *grid.Services, a Amounts) error { return Amounts{}.add(a, limitsOf(s)) }

// AppendAmounts encodes amounts in another package's message.
func AppendAmounts(b []byte, a Amounts) []byte { return a.append(b) }

// DecodeAmounts reverses AppendAmounts.
func DecodeAmounts(in *pack.Cursor) (Amounts, error) { return readAmounts(in) }
