package importer

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/wallet"
)

var (
	walletRows   = bulk.Rows(wallet.Table)
	ledgerRows   = bulk.Rows(wallet.Entries)
	ledgerIDRows = bulk.Rows(wallet.EntryIDs)
)

// walletsTable also imports the balances, which Nakama keeps in its users table.
var walletsTable = Table{Name: "wallet_ledger", Read: readWallets,
	Sets: []*bulk.Set{walletRows, ledgerRows, ledgerIDRows}}

func readWallets(r *Reader) error {
	var user grid.ID
	var balances JSON
	var entries int64
	err := r.Each(`select id, wallet, coalesce(entries, 0) from users left join (
		select user_id, count(*) as entries from wallet_ledger group by user_id
		) l on user_id = id where wallet <> '{}' or entries > 0`,
		[]any{&user, &balances, &entries}, func() error {
			amounts := parseAmounts(r, "wallet of user", user, balances)
			if len(amounts) > wallet.CurrenciesMax {
				r.Note(userLabel(user),
					fmt.Sprintf("the wallet has more than %d currencies", wallet.CurrenciesMax),
					"all are imported and usable; raise wallet_currencies_max to add more")
			}
			r.PutRow(walletRows, wallet.ImportedRow(user.OrSystem(), amounts, uint64(entries)))
			return nil
		})
	if err != nil {
		return err
	}
	return readLedgers(r)
}

func readLedgers(r *Reader) error {
	var user, previous grid.ID
	var e wallet.Entry
	var changes, metadata JSON
	return r.Each(`select user_id, id, changeset, metadata, create_time, update_time
		from wallet_ledger order by user_id, create_time, id`,
		[]any{&user, &e.ID, &changes, &metadata, (*Time)(&e.Time), (*Time)(&e.Updated)},
		func() error {
			user = user.OrSystem()
			if e.Number++; user != previous {
				previous, e.Number = user, 1
			}
			e.Amounts, e.Metadata = parseAmounts(r, "entry", e.ID, changes), string(metadata)
			noteLargeJSON(r, e.ID, metadata, grid.MetadataBytesDefault)
			entryRow, idRow := wallet.ImportedEntryRows(user, &e)
			r.PutRow(ledgerRows, entryRow)
			r.PutRow(ledgerIDRows, idRow)
			return nil
		})
}

// parseAmounts parses a wallet or a change to one; what and id name it in the report. Early
// versions of Nakama allowed fractions and nested objects, which are reported as misfits.
func parseAmounts(r *Reader, what string, id grid.ID, text JSON) (amounts wallet.Amounts) {
	if json.Unmarshal(text, &amounts) == nil {
		return amounts
	}
	amounts = wallet.Amounts{}
	var values map[string]json.RawMessage
	fits := json.Unmarshal(text, &values) == nil
	for currency, value := range values {
		whole, fraction, _ := strings.Cut(string(value), ".")
		n, err := strconv.ParseInt(whole, 10, 64)
		if err == nil && strings.Trim(fraction, "0") == "" {
			amounts[currency] = n
		} else {
			fits = false
		}
	}
	if !fits {
		r.Misfit(fmt.Sprintf("%s %v", what, id), "an amount is not a 64-bit integer",
			"correct it in Nakama; --skip-misfits imports only the other currencies")
	}
	return amounts
}
