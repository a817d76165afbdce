package nk

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/wallet"
)

func (c *call) changesOf(updates []*runtime.WalletUpdate, ledger bool) []wallet.Change {
	changes := each(updates, func(u **runtime.WalletUpdate) wallet.Change {
		return wallet.Change{User: parseID((*u).UserID, "expects a valid user id").OrSystem(),
			Amounts: (*u).Changeset, Metadata: objectOf((*u).Metadata)}
	})
	if !ledger {
		c.api.SkipLedger(c.ctx, changes)
	}
	return changes
}

func toBalance(b *backend.Balance) *runtime.WalletUpdateResult {
	return &runtime.WalletUpdateResult{UserID: b.User.ForNakama().String(), Updated: b.Updated,
		Previous: b.Previous}
}

// explainOverdraft replaces the error for insufficient funds with Nakama's, which names the user
// and the currency. It reads the wallets again to find them. If a wallet has grown meanwhile, it
// names the last debit.
func (c *call) explainOverdraft(err error, changes []wallet.Change) error {
	if err == nil || fault.Of(err).Reason != "wallet.insufficient" {
		return err
	}
	wallets := make(map[grid.ID]wallet.Amounts)
	for _, change := range changes {
		has := wallets[change.User]
		if has == nil {
			has = wallet.Amounts{}
			r, _ := backend.Do(c.ctx, c.api.Client, wallet.Get,
				&wallet.GetRequest{User: change.User})
			maps.Copy(has, r.Amounts)
			wallets[change.User] = has
		}
		for _, currency := range slices.Sorted(maps.Keys(change.Amounts)) {
			by := change.Amounts[currency]
			if by < 0 {
				err = &runtime.WalletNegativeError{UserID: change.User.ForNakama().String(),
					Path: currency, Current: has[currency], Amount: by}
			}
			if has[currency] += by; has[currency] < 0 {
				return err
			}
		}
	}
	return err
}

func (c *call) walletsUpdate(
	updates []*runtime.WalletUpdate, ledger bool,
) []*runtime.WalletUpdateResult {
	changes := c.changesOf(updates, ledger)
	all, err := c.api.ChangeWalletsOfPlayers(c.ctx, changes)
	return each(ok(all, c.explainOverdraft(err, changes)), toBalance)
}

var errUser = errors.New("user not found")

func (c *call) walletUpdate(
	userID string, changeset map[string]int64, metadata map[string]any, ledger bool,
) (updated, previous map[string]int64) {
	u := &runtime.WalletUpdate{UserID: userID, Changeset: changeset, Metadata: metadata}
	c.missing = errUser
	changes := c.changesOf([]*runtime.WalletUpdate{u}, ledger)
	all, err := c.api.ChangeWallets(c.ctx, changes)
	r := ok(all, c.explainOverdraft(err, changes))[0]
	return r.Updated, r.Previous
}

// ledgerItem implements runtime.WalletLedgerItem. Its fields have Nakama's names, for JSON.
type ledgerItem struct {
	ID, UserID             string
	Changeset              map[string]int64
	Metadata               map[string]any
	CreateTime, UpdateTime int64
}

func newLedgerItem(user grid.ID, e *wallet.Entry) runtime.WalletLedgerItem {
	return &ledgerItem{backend.LedgerID(user, e), user.ForNakama().String(), e.Amounts,
		fieldsOf(e.Metadata), e.Time / 1e6, cmp.Or(e.Updated, e.Time) / 1e6}
}

func (l *ledgerItem) GetID() string                  { return l.ID }
func (l *ledgerItem) GetUserID() string              { return l.UserID }
func (l *ledgerItem) GetChangeset() map[string]int64 { return l.Changeset }
func (l *ledgerItem) GetMetadata() map[string]any    { return l.Metadata }
func (l *ledgerItem) GetCreateTime() int64           { return l.CreateTime }
func (l *ledgerItem) GetUpdateTime() int64           { return l.UpdateTime }

func (c *call) walletLedgerList(
	userID string, limit int, cursor string,
) ([]runtime.WalletLedgerItem, string) {
	user := parseID(userID, "expects a valid user id").OrSystem()
	entries, next, err := c.api.Ledger(c.ctx, wallet.LedgerRequest{User: user,
		Limit:  between("limit", limit, 0, backend.LedgerEntriesMax),
		Cursor: cursorOf(cursor, runtime.ErrWalletLedgerInvalidCursor)})
	convert := func(e *wallet.Entry) runtime.WalletLedgerItem { return newLedgerItem(user, e) }
	return each(ok(entries, err), convert), alias.OfCursor(next)
}

func (c *call) walletLedgerUpdate(id string, metadata map[string]any) runtime.WalletLedgerItem {
	user, entry, err := c.api.Annotate(c.ctx, id, cmp.Or(objectOf(metadata), "{}"))
	return newLedgerItem(user, ok(&entry, err))
}
