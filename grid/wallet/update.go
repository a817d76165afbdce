package wallet

import (
	"maps"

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
	NoLedger bool    `codec:"omitempty"` // change the balances without a ledger entry
}

// UpdateRequest applies wallet changes atomically and in order. Encoding: [[change, …]], each
// [user, [[currency, amount], …], metadata]. A user may appear more than once.
//
//codec:generate request
type UpdateRequest struct{ Changes []Change }

func (c *Change) validate() error { return checkMetadata([]byte(c.Metadata)) }

// updateCommand is an UpdateRequest as the server reads and executes it.
//
//codec:generate request command read=.read required=1
type updateCommand struct {
	changes []Change `codec:"max=ChangesMax"`
	// whole makes the reply list all currencies of each wallet. Only a script can set it, by adding
	// the field to its request.
	whole bool `codec:"flag"`
	// replace makes the amounts the new contents of each wallet. It is set in the same way.
	replace bool `codec:"flag,omitempty"`
	// These go into the ledger entries. prepareUpdate ignores what a request has here.
	function string `codec:"omitempty"`
	version  uint64 `codec:"omitempty"`
	reverses string `codec:"omitempty"`
	origin   string `codec:"omitempty"`
	ordered  int64  `codec:"-"`
}

// readFlag reads a last field in which clients may have put anything.
func readFlag(in *pack.Cursor) bool { return in.Kind() == pack.KindBool && in.Bool() }

// UpdateReply holds, for each change, the resulting balances of the affected currencies:
// [[[[currency, amount], …], …]].
//
//codec:generate reply
type UpdateReply struct {
	Wallets []Amounts `codec:"amounts"`
}

func prepareUpdate(c *grid.Caller, r updateCommand) (updateCommand, error) {
	for _, change := range r.changes {
		if len(change.Amounts) == 0 && !c.Script { // scripts use the ledger for notes, too
			return r, fault.New(fault.InvalidArgument,
				"the change for %v has no currencies", change.User)
		}
		if err := c.Limits.CheckMetadata(len(change.Metadata)); err != nil {
			return r, err
		}
	}
	return updateCommand{changes: r.changes, whole: r.whole && c.Script,
		replace: r.replace && c.Script, function: c.Source.Function, version: c.Source.Version,
		origin: originOf(c.Cause)}, nil
}

// updateReads implements grid.Op.Reads. It runs on an event loop, so it decodes only the users.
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

// ChangeTo returns the change that turns these balances into the target.
func (a Amounts) ChangeTo(target Amounts) Amounts {
	change := Amounts{}
	maps.Copy(change, target)
	for currency, n := range a {
		change[currency] -= n
		if change[currency] == 0 {
			delete(change, currency)
		}
	}
	return change
}

// accountChecker is a transaction that can check whether a user has an account. The transactions of
// package record/commit implement it.
type accountChecker interface{ CheckAccount(user grid.ID) error }

// paymentLog is a transaction that records the payments of steps, for the case of a rollback.
type paymentLog interface {
	NotePayment(function string, user grid.ID, amounts map[string]int64)
}

// update applies wallet changes in a transaction.
func (l limits) update(tx record.Tx, now int64, u updateCommand) (reply UpdateReply, _ error) {
	changes := u.changes
	all, err := load(tx, changes)
	if err != nil {
		return reply, err
	}
	entries := make([]Entry, len(changes))
	amounts := make([]Amounts, len(changes))
	reply.Wallets = make([]Amounts, len(changes))
	for i := range changes {
		c := &changes[i]
		w := all[c.User]
		// Check that the account exists only when creating a wallet. An existing wallet implies an
		// account, because both are deleted together.
		needsAccount := w.entries == 0 && c.User != grid.SystemUser
		if accounts, can := tx.(accountChecker); can && needsAccount {
			if err := accounts.CheckAccount(c.User); err != nil {
				return reply, err
			}
		}
		if u.replace {
			c.Amounts = w.amounts.ChangeTo(c.Amounts)
		}
		if err := w.amounts.add(c.Amounts, l); err != nil {
			return reply, err
		}
		w.entries++
		entries[i] = Entry{Number: w.entries, Time: now, Amounts: c.Amounts, Metadata: c.Metadata,
			Function: u.function, Version: u.version, Reverses: u.reverses, ordered: u.ordered}
		entries[i].setOrigin(u.origin)
		amounts[i] = make(Amounts, len(c.Amounts))
		for currency := range c.Amounts {
			amounts[i][currency] = w.amounts[currency]
		}
		reply.Wallets[i] = amounts[i]
		if u.whole {
			reply.Wallets[i] = maps.Clone(w.amounts)
		}
	}
	for i, c := range changes {
		if !c.NoLedger {
			if err := tx.Put(Entries, (&ledgerRow{c.User, entries[i]}).row()); err != nil {
				return reply, err
			}
		}
		c.emitEvent(event.Of(tx), entries[i].Number, amounts[i])
		if log, can := tx.(paymentLog); can {
			log.NotePayment(u.function, c.User, c.Amounts)
		}
	}
	for i := range changes {
		user := changes[i].User
		if w := all[user]; w != nil {
			if err := tx.Put(Table, w.row()); err != nil {
				return reply, err
			}
			delete(all, user) // a user with several changes is written once
		}
	}
	return reply, nil
}
