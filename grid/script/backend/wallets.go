package backend

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/wallet"
)

// wholeChanges is the most changes for which a reply holds whole wallets, which can be large.
const wholeChanges = 8

// updateWhole is wallet.Update with a reply that lists the unchanged currencies too.
var updateWhole = grid.Operation[wholeRequest, wallet.UpdateReply]{
	Op: wallet.Update.Op, Decode: wallet.Update.Decode}

type wholeRequest struct{ changes *wallet.UpdateRequest }

func (r wholeRequest) Fields() int            { return r.changes.Fields() + 1 }
func (r wholeRequest) Append(b []byte) []byte { return pack.AppendBool(r.changes.Append(b), true) }

// asksWhole reports whether an update should return whole wallets. A job's update does not, because
// its request must match the one that any release recorded, and its reply is stored for retries.
func (c Client) asksWhole(ctx context.Context, changes []wallet.Change) bool {
	return c.Script && len(changes) <= wholeChanges && !job.Recorded(ctx)
}

type paymentRefusalKey struct{}

// WithoutPayments returns the context for code that can run twice. Changing a wallet or sending a
// gift fails there with the given error.
func WithoutPayments(ctx context.Context, why error) context.Context {
	return context.WithValue(ctx, paymentRefusalKey{}, why)
}

func checkPayment(ctx context.Context) error {
	if why, isRefused := ctx.Value(paymentRefusalKey{}).(error); isRefused {
		return why
	}
	return authoritative.CheckPayment(ctx)
}

// UpdateWallets applies up to wallet.ChangesMax non-empty changes atomically.
func (c Client) UpdateWallets(ctx context.Context, changes []wallet.Change) (BatchResult, error) {
	if err := checkPayment(ctx); err != nil {
		return BatchResult{}, err
	}
	q := &wallet.UpdateRequest{Changes: changes}
	if c.asksWhole(ctx, changes) {
		r, err := Do(ctx, c, updateWhole, wholeRequest{q})
		return BatchResult{Wallets: r.Wallets, Whole: true}, err
	}
	r, err := Do(ctx, c, wallet.Update, q)
	return BatchResult{Wallets: r.Wallets}, err
}

// usesOldForm reports whether a step's request must match the one that level 7 has recorded.
func (c Client) usesOldForm(ctx context.Context) bool {
	return !c.Calls.AtLevel(grid.StepIDsLevel) && job.Recorded(ctx)
}

// SkipLedger keeps changes out of the ledger.
func (c Client) SkipLedger(ctx context.Context, changes []wallet.Change) {
	for i := range changes {
		changes[i].NoLedger = !c.usesOldForm(ctx)
	}
}

// Balance is a wallet's content before and after one change.
type Balance struct {
	User              grid.ID
	Previous, Updated wallet.Amounts
}

// ChangeWallets applies any number of wallet changes atomically.
func (a *API) ChangeWallets(ctx context.Context, changes []wallet.Change) (_ []Balance, err error) {
	var result BatchResult
	if len(changes) == 0 || len(changes) > wallet.ChangesMax ||
		slices.ContainsFunc(changes, a.skipped(ctx)) {
		result, err = a.Commit(ctx, &Batch{Wallets: changes})
	} else {
		result, err = a.UpdateWallets(ctx, changes)
	}
	if err != nil {
		return nil, err
	}
	return a.Balances(ctx, changes, result)
}

// ChangeWalletsOfPlayers is like ChangeWallets, but skips the users who have no account, as Nakama
// does. One deleted player must not cancel the others' prizes.
func (a *API) ChangeWalletsOfPlayers(
	ctx context.Context, changes []wallet.Change,
) (all []Balance, err error) {
	err = a.skippingDeleted(ctx, &changes, func() (err error) {
		all, err = a.ChangeWallets(ctx, changes)
		return err
	})
	return all, err
}

// skippingDeleted calls write, which must apply changes atomically. If that fails because users
// have no account, it removes their changes and tries again. The usual call thus needs no lookup.
func (a *API) skippingDeleted(
	ctx context.Context, changes *[]wallet.Change, write func() error,
) error {
	for {
		refusal := write()
		if fault.CodeOf(refusal) != fault.NotFound {
			return refusal
		}
		var users []grid.ID
		for _, c := range *changes {
			users = append(users, c.User)
		}
		found, err := a.Accounts().Many(ctx, users, nil)
		if err != nil {
			return err
		}
		exists := map[grid.ID]bool{grid.SystemUser: true}
		for _, x := range found {
			exists[x.User] = true
		}
		left := slices.DeleteFunc(slices.Clone(*changes),
			func(c wallet.Change) bool { return !exists[c.User] })
		if len(left) == len(*changes) {
			return refusal
		}
		*changes = left
	}
}

// Balances returns each wallet's full contents before and after its change. Currencies that the
// update's result omits are read from the current wallet.
func (a *API) Balances(
	ctx context.Context, changes []wallet.Change, r BatchResult,
) ([]Balance, error) {
	all, results, dropped := make([]Balance, len(changes)), r.Wallets, false
	for i, change := range changes {
		b, empty := &all[i], a.skipped(ctx)(change)
		b.User = change.User
		// The results are missing if a resumed job lost the write's reply (see job.ReplyDropped).
		// Leave the balances empty in that case.
		if dropped = dropped || !empty && len(results) == 0; dropped {
			continue
		}
		if r.Whole && !empty {
			b.Updated, results = results[0], results[1:]
		} else {
			current, err := Do(ctx, a.Client, wallet.Get, &wallet.GetRequest{User: b.User})
			if err != nil {
				return nil, err
			}
			b.Updated = wallet.Amounts{}
			if maps.Copy(b.Updated, current.Amounts); !empty {
				maps.Copy(b.Updated, results[0])
				results = results[1:]
			}
		}
		b.Previous = maps.Clone(b.Updated)
		for currency, n := range change.Amounts {
			b.Previous[currency] -= n
		}
	}
	return all, nil
}

// LedgerID returns the ID that modules use for a ledger entry.
func LedgerID(user grid.ID, e *wallet.Entry) string {
	return cmp.Or(alias.IDText(e.ID), user.String()+"."+strconv.FormatUint(e.Number, 10))
}

// ErrLedgerID is returned by Annotate for an ID that LedgerID cannot have returned.
var ErrLedgerID = fault.New(fault.InvalidArgument, "expects a valid id")

// Annotate adds to the metadata of a ledger entry.
func (a *API) Annotate(ctx context.Context, id, metadata string) (grid.ID, wallet.Entry, error) {
	name, digits, _ := strings.Cut(id, ".")
	user, _ := grid.ParseID(name)
	number, _ := strconv.ParseUint(digits, 10, 64)
	r := wallet.AnnotateRequest{User: user, Number: number}
	if imported, err := grid.ParseID(id); err == nil {
		r = wallet.AnnotateRequest{ID: imported}
	} else if number == 0 || LedgerID(user, &wallet.Entry{Number: number}) != id {
		return user, wallet.Entry{}, ErrLedgerID
	}
	r.Metadata, r.Merge = metadata, !a.usesOldForm(ctx)
	reply, err := Do(ctx, a.Client, wallet.Annotate, &r)
	return cmp.Or(reply.User, user), reply.Entry, err
}

// Ledger returns up to r.Limit of a wallet's changes, newest first. A limit of 0 selects one page.
func (a *API) Ledger(ctx context.Context, r wallet.LedgerRequest) ([]wallet.Entry, []byte, error) {
	return collect(cmp.Or(r.Limit, wallet.PageEntriesMax), wallet.PageEntriesMax, r.Cursor,
		func(limit int, cursor []byte) ([]wallet.Entry, []byte, error) {
			r.Limit, r.Cursor = limit, cursor
			page, err := Do(ctx, a.Client, wallet.Ledger, &r)
			a.vm.Spend(len(page.Entries))
			return page.Entries, page.Next, err
		})
}

// LedgerEntriesMax is the highest limit of Ledger.
const LedgerEntriesMax = 10_000
