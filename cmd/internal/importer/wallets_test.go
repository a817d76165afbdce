package importer_test

import (
	"reflect"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/wallet"
)

func TestWalletsAndLedgers(t *testing.T) {
	type walletLedgerListCursor struct{ Id string }
	src := playerSource(t, 1)
	src.Exec(`update users set wallet = '{"gold": 9223372036854775806, "": 2.0}' ||
			(select jsonb_object_agg(n, 1) from generate_series(1, 1100) n) where id = p(1);
		insert into wallet_ledger (id, user_id, changeset, metadata, create_time, update_time)
		select p(20 - n), p(1), '{"gold": -9007199254740993}', '{"a": 1}', to_timestamp(1e9 + n), to_timestamp(2e9)
		from generate_series(1, 3) n`)
	importtest.EachStore(t, func(t *testing.T, node *importtest.Node) {
		importtest.Import(t, src, node)
		c, user := gameClient{t: t, node: node}, playerID(1)
		backendCall(c, wallet.Update, &wallet.UpdateRequest{Changes: []wallet.Change{
			{User: user, Amounts: wallet.Amounts{"gold": 1, "": -1}}}})
		c.as(1).want(200, "GET /v2/account", "", "9223372036854775807", `\"\": 1`, `\"1100\": 1`)
		if all := backendCall(c, wallet.Ledger, &wallet.LedgerRequest{User: user}).Entries; len(all) != 4 {
			t.Errorf("the ledger is %v", all)
		}
		cursor, _ := alias.Cursor(savedCursor(t, walletLedgerListCursor{playerID(18).String()}))
		got := backendCall(c, wallet.Ledger, &wallet.LedgerRequest{User: user, Cursor: cursor}).Entries
		want := []wallet.Entry{{Number: 1, Time: 1e15 + 1e6, Amounts: wallet.Amounts{"gold": -(1<<53 + 1)},
			Metadata: `{"a":1}`, ID: playerID(19), Updated: 2e15}}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("after Nakama's cursor: got %v, want %v", got, want)
		}
		edited := backendCall(c, wallet.Annotate, &wallet.AnnotateRequest{ID: playerID(18), Metadata: "{}"})
		if e := edited.Entry; edited.User != user || e.Number != 2 || e.ID != playerID(18) || e.Metadata != "{}" {
			t.Errorf("edited %+v", edited)
		}
		c.as(1).want(200, "DELETE /v2/account", "")
		wantNoRows(c, wallet.Feature.Tables...)
	})
}

func wantNoRows(c gameClient, all ...*record.Table) {
	c.t.Helper()
	for _, table := range all {
		program.Must(c.t, c.node.Services.Records.View(c.t.Context(), func(r record.Reader) error {
			page, err := r.Scan(table, record.Range{Limit: 1})
			if len(page.Rows) > 0 {
				c.t.Errorf("rows remain in %s", table.Name)
			}
			return err
		}))
	}
}
