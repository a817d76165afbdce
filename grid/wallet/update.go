package wallet

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// Change is a change to one user's wallet.
//
//codec:generate append=.append decode=readChange
type Change struct {
	User     grid.ID `codec:"user"`
	Amounts  Amounts `codec:"amounts"` // amounts to add; negative amounts are deducted
	Metadata string  // optional JSON object to store in the ledger
}

// UpdateRequest applies wallet changes atomically and in order. Encoding: [[change, …]], each
// [user, [[currency, amount], …], metadata]. A user may appear more than once.
//
//codec:generate request
type UpdateRequest struct{ Changes []Change }

func (c *Change) validate() error {
	if len(c.Amounts) == 0 {
		return fault.New(fault.InvalidArgument, "the change for %v has no currencies", c.User)
	}
	return checkMetadata([]byte(c.Metadata))
}

func readChanges(in *pack.Cursor) ([]Change, error) {
	n := in.Array()
	if n > ChangesMax {
		return nil, fault.New(fault.InvalidArgument,
			"%d changes in one request: use up to %d", n, ChangesMax)
	}
	all := make([]Change, n)
	for i := range all {
		var err error
		if all[i], err = readChange(in); err != nil {
			return nil, err
		}
	}
	return all, in.Err()
}

// UpdateReply holds, for each change, the resulting balances of the affected currencies:
// [[[[currency, amount], …], …]].
//
//codec:generate decode=decodeUpdateReply
type UpdateReply struct {
	Wallets []Amounts `codec:"amounts"`
}

// prepareUpdate validates a request to change wallets, and builds the command body.
// Encoding: [changes, whole]. Only a script can set whole, by adding the field to its request. The
// reply then lists all currencies of each wallet.
func prepareUpdate(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := grid.CheckFields(n, 1); err != nil {
		return nil, out, err
	}
	changes, err := readChanges(in)
	if err != nil {
		return nil, out, err
	}
	r := UpdateRequest{changes}
	whole := c.Script && n > 1 && in.Bool()
	return c.User[:], pack.AppendBool(r.Append(pack.AppendArray(out, 2)), whole), in.Err()
}

// updateReads lists the wallets that an update will read. It implements grid.Op.Reads.
func updateReads(body []byte, want func(*record.Table, ...record.Value)) {
	in := pack.NewCursor(body)
	in.Fields(1)
	for range in.Array() {
		more := in.Fields(1)
		if user, err := grid.ReadUser(&in); err == nil && in.End(more) == nil {
			want(Table, record.UUID(user))
		}
	}
}

// accountChecker is a transaction that can check whether a user has an account. The transactions of
// package record/commit implement it.
type accountChecker interface{ CheckAccount(user grid.ID) error }

// update applies wallet changes in a transaction. The body comes from prepareUpdate.
func (l limits) update(tx record.Tx, now int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	more := in.Fields(1)
	changes, err := readChanges(&in)
	if err != nil {
		return out, err
	}
	whole := more > 0 && in.Bool()
	all, err := load(tx, changes)
	if err != nil {
		return out, err
	}
	entries := make([]*record.Row, len(changes))
	amounts := make([]Amounts, len(changes))
	reply := pack.AppendArray(pack.AppendArray(out, 1), len(changes))
	for i := range changes {
		c := &changes[i]
		w := all[c.User]
		// Check that the account exists only when creating a wallet. An existing wallet implies an
		// account, because both are deleted together.
		if accounts, can := tx.(accountChecker); can && w.entries == 0 {
			if err := accounts.CheckAccount(c.User); err != nil {
				return out, err
			}
		}
		if err := w.amounts.add(c.Amounts, l); err != nil {
			return out, err
		}
		w.entries++
		entries[i] = c.entry(w.entries, now)
		then := make(Amounts, len(c.Amounts))
		for currency := range c.Amounts {
			then[currency] = w.amounts[currency]
		}
		if amounts[i] = then; whole {
			then = w.amounts
		}
		reply = then.append(reply)
	}
	for i := range changes {
		if err := tx.Put(Entries, entries[i]); err != nil {
			return out, err
		}
		changes[i].emitEvent(event.Of(tx), entries[i].Key[1].Uint(), amounts[i])
	}
	for i := range changes {
		user := changes[i].User
		if w := all[user]; w != nil {
			if err := tx.Put(Table, w.row(user)); err != nil {
				return out, err
			}
			delete(all, user)
		}
	}
	return reply, nil
}
