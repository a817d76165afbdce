package wallet

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

// The message kinds of wallet requests.
const (
	KindGet    grid.Kind = 0x0801
	KindUpdate grid.Kind = 0x0802
	KindLedger grid.Kind = 0x0803
	// KindAnnotate replaces a ledger entry's metadata.
	KindAnnotate grid.Kind = 0x0804
	// KindRemoveEntry deletes a ledger entry.
	KindRemoveEntry grid.Kind = 0x0805
)

// The wallet operations. Players can use only Get, on their own wallet.
var (
	Get = grid.Operation[*GetRequest, GetReply]{
		Kind: KindGet, Name: "wallet.get", Decode: decodeGetReply}
	Update = grid.Operation[*UpdateRequest, UpdateReply]{
		Kind: KindUpdate, Name: "wallet.update", Write: true, ServerOnly: true,
		Decode: decodeUpdateReply}
	Ledger = grid.Operation[*LedgerRequest, LedgerReply]{
		Kind: KindLedger, Name: "wallet.ledger", ServerOnly: true,
		Decode: decodeLedgerReply}
	Annotate = grid.Operation[*AnnotateRequest, AnnotateReply]{
		Kind: KindAnnotate, Name: "wallet.annotate", Write: true, ServerOnly: true,
		Decode: decodeAnnotateReply}
	// RemoveEntry deletes a ledger entry, and leaves the balances as they are.
	RemoveEntry = grid.Operation[*RemoveEntryRequest, RemoveEntryReply]{
		Kind: KindRemoveEntry, Name: "wallet.remove_entry", Write: true,
		ServerOnly: true, Expose: grid.Admin | grid.SDK,
		Decode: decodeRemoveEntryReply}
)

// Feature declares the wallet feature.
var Feature = grid.Feature{
	Kinds:  0x0800,
	Scopes: "wallets",
	Events: []*event.Type{walletChanged},
	Ops: func(s grid.Services) []grid.Op {
		from := reader{s.Records}
		update := func(tx record.Tx, now int64, u updateCommand) (UpdateReply, error) {
			return limitsOf(&s).update(tx, now, u)
		}
		served := grid.Operation[*updateCommand, UpdateReply]{Op: Update.Typed()}
		pay := grid.Committed(served, prepareUpdate, update)
		note := grid.Committed(Annotate, prepareAnnotate, annotate)
		remove := grid.Committed(RemoveEntry, prepareRemoveEntry, removeEntry)
		pay.Reads = updateReads
		note.Reads = grid.Reading(annotateReads)
		remove.Reads = grid.Reading(removeEntryReads)
		get := func(ctx context.Context, c *grid.Caller, r *GetRequest) (GetReply, error) {
			s.Tasks.Await(ctx, c)
			return from.get(ctx, c, r)
		}
		return []grid.Op{
			Get.ServedBy(readGet, get, appendGetReply),
			pay,
			Ledger.ServedBy(readLedger, from.ledger, appendLedgerReply),
			note,
			remove,
		}
	},
	Tables:     []*record.Table{Table, Entries, EntryIDs},
	DeleteUser: DeleteUser,
	Limits: []grid.Limit{{Bound: grid.CurrenciesBound, Default: CurrenciesMax,
		Max: currenciesCeiling, Doc: "maximum `number` of currencies in a wallet"}},
}
