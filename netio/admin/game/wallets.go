package game

import (
	"cmp"
	"encoding/json"
	"maps"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/wallet"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for wallets.
var (
	GetWallet = route.New(route.Spec{Name: "wallet.get", Pattern: "GET /admin/wallet",
		Doc: "Show a player's balances", Scope: route.WalletsRead}, getWallet)
	ListLedger = route.New(route.Spec{Name: "wallet.ledger", Pattern: "GET /admin/wallet/ledger",
		Doc: "List a wallet's changes", Scope: route.WalletsRead}, listLedger)
	UpdateWallet = route.New(route.Spec{Name: "wallet.update", Pattern: "POST /admin/wallet/update",
		Doc: "Add or deduct currency", Scope: route.WalletsWrite, Changes: true}, updateWallet)
	AnnotateLedger = route.New(route.Spec{Name: "wallet.annotate",
		Pattern: "POST /admin/wallet/annotate", Doc: "Edit a ledger entry's metadata",
		Scope: route.WalletsWrite, Changes: true, BodyBytes: 1 << 20}, annotateLedger)

	walletRoutes = route.List(GetWallet, ListLedger, UpdateWallet, AnnotateLedger)
)

// Wallet holds a player's balance in each currency.
type Wallet struct {
	Balances map[string]route.Int64 `json:"balances"`
}

func convertAmounts[To, From ~int64](from map[string]From) map[string]To {
	to := make(map[string]To, len(from))
	for currency, amount := range from {
		to[currency] = To(amount)
	}
	return to
}

func getWallet(c *route.Call, q *PlayerRequest) (Wallet, error) {
	reply, err := route.Do(c, wallet.Get, &wallet.GetRequest{User: grid.ID(q.User)})
	return Wallet{convertAmounts[route.Int64](reply.Amounts)}, err
}

// LedgerEntry is one change to a wallet.
type LedgerEntry struct {
	Number   uint64                 `json:"number,string"`
	Time     time.Time              `json:"time"`
	Amounts  map[string]route.Int64 `json:"amounts"`
	Metadata string                 `json:"metadata"` // JSON text, or empty
	// Function is the server code that made the change, in this version of the modules.
	Function string `json:"function,omitempty"`
	Version  int    `json:"version,omitempty"`
	// Reverses is JSON with the rule that a reversal has applied.
	Reverses string `json:"reverses,omitempty"`
}

// Ledger is a page of a wallet's changes, newest first.
type Ledger struct {
	Entries []LedgerEntry `json:"entries"`
	Cursor  string        `json:"cursor,omitempty"`
}

func listLedger(c *route.Call, q *PlayerPageRequest) (Ledger, error) {
	cursor, err := decodeCursor(q.Cursor)
	if err != nil {
		return Ledger{}, err
	}
	page, err := route.Do(c, wallet.Ledger,
		&wallet.LedgerRequest{User: grid.ID(q.User), Limit: q.Limit, Cursor: cursor})
	return Ledger{convert(page.Entries, func(e wallet.Entry) LedgerEntry {
		return LedgerEntry{
			e.Number, timeOf(e.Time), convertAmounts[route.Int64](e.Amounts), e.Metadata,
			e.Function, int(e.Version), e.Reverses}
	}), encodeCursor(page.Next)}, err
}

// UpdateWalletRequest adds amounts to a wallet. Negative amounts are deducted.
type UpdateWalletRequest struct {
	User    route.ID               `json:"user_id" audit:"target"`
	Amounts map[string]route.Int64 `json:"amounts" audit:"detail"`
	Reason  string                 `json:"reason,omitempty" audit:"detail"`
	// RequestID is any text that identifies this change. A retry with the same id has no effect.
	RequestID string `json:"request_id" audit:"detail"`
}

// updateWallet recognises a retry in two ways. An idempotency key covers the same request for seven
// days. The id is also looked for in the ledger, which finds it with other amounts, or later.
func updateWallet(c *route.Call, q *UpdateWalletRequest) (Wallet, error) {
	_, err := affected(c, q.User)
	err = cmp.Or(err, grid.CheckText("reason", q.Reason), grid.CheckText("request_id", q.RequestID))
	if err != nil {
		return Wallet{}, err
	}
	applied, err := q.inLedger(c)
	if c.Unchanged(applied); applied {
		c.Detail("already_applied", true)
	} else if err == nil {
		// Strings always encode.
		note, _ := json.Marshal(wallet.StaffNote{Reason: q.Reason, RequestID: q.RequestID})
		update := &wallet.UpdateRequest{Changes: []wallet.Change{{User: grid.ID(q.User),
			Amounts: convertAmounts[int64](q.Amounts), Metadata: string(note)}}}
		// The key covers the whole request, so that a rejected amount can be corrected.
		key := grid.ClientID(grid.ID{}, update.Append([]byte("admin wallet change ")))
		staff := grid.Caller{Server: true, Cause: grid.CauseStaff}
		_, err = route.Service[*call.Client](c).CallOnce(c, staff, wallet.Update.Kind, update, key)
	}
	if err != nil || !c.Actor.Sees(route.WalletsRead) {
		return Wallet{}, err
	}
	balances, err := getWallet(c, &PlayerRequest{q.User})
	if err != nil {
		err = &fault.Error{Code: fault.Unavailable, Unknown: true,
			Message: "the wallet was changed, but reading its balances failed: " + err.Error()}
	}
	return balances, err
}

// inLedger reports whether the newest page of the ledger has an entry for this request.
func (q *UpdateWalletRequest) inLedger(c *route.Call) (bool, error) {
	e, err := wallet.FindStaffChange(c, c.Records, grid.ID(q.User), q.RequestID)
	if e == nil {
		return false, err
	}
	if !maps.Equal(e.Amounts, convertAmounts[int64](q.Amounts)) {
		return false, fault.New(fault.AlreadyExists, "this request was already applied with "+
			"other amounts, as ledger entry %d: start a new change to correct it", e.Number)
	}
	return true, nil
}

// AnnotateLedgerRequest replaces a ledger entry's metadata. An entry's amounts cannot be changed.
type AnnotateLedgerRequest struct {
	User     route.ID `json:"user_id" audit:"target"`
	Number   uint64   `json:"number,string" audit:"detail"`
	Metadata string   `json:"metadata"`
}

func annotateLedger(c *route.Call, q *AnnotateLedgerRequest) (route.Empty, error) {
	return changePlayer(c, q.User, wallet.Annotate,
		&wallet.AnnotateRequest{User: grid.ID(q.User), Number: q.Number, Metadata: q.Metadata})
}
