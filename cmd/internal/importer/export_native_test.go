package importer_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/purchase"
	"github.com/thronggrid/throng/grid/wallet"
)

// The games in this file begin on Throng.

// signUp creates the players p1 to pN, and returns their ids.
func signUp(c gameClient, players int) (ids []grid.ID) {
	for i := 1; i <= players; i++ {
		id := fmt.Sprint("custom-", i)
		c.want(200, fmt.Sprint("POST /v2/account/authenticate/custom?username=p", i), `{"id":"`+id+`"}`)
		ids = append(ids, account.Identity{Provider: account.Custom, ID: id}.User())
	}
	return ids
}

// expectOnly checks that exactly one row has a problem.
func expectOnly(t *testing.T, list []importer.Finding, problem, row string) {
	t.Helper()
	if !slices.ContainsFunc(list, func(f importer.Finding) bool {
		return strings.Contains(f.Problem, problem) && f.Count == 1 && strings.Contains(f.Examples[0], row)
	}) {
		t.Errorf("want %q for only %q in %+v", problem, row, list)
	}
}

func TestExportNativeBoards(t *testing.T) {
	t.Parallel()
	n, to := importtest.StartNode(t), importtest.NewEmpty(t)
	c := gameClient{t: t, node: n}
	for _, q := range []leaderboard.CreateRequest{
		{Board: "cup", Sort: leaderboard.Ascending,
			Tournament: &leaderboard.Rules{Duration: 9000, End: 1 << 39, MaxSize: 9, MaxAttempts: 1,
				JoinRequired: true}},
		{Board: "ties", Schedule: "0 */24 1 01 *", Stripes: 2, Metadata: "[1]"},
		{Board: "last", Schedule: "0 0 1 1 * 2020", Tournament: &leaderboard.Rules{Start: 1e9, Duration: 60}},
		{Board: "soon", Schedule: "@Daily", Tournament: &leaderboard.Rules{Start: 4e9, Duration: 86400}},
		{Board: "crash", Schedule: "0 0 1 1 * 2096,2097", Tournament: &leaderboard.Rules{Start: 4e9, Duration: 1e8}},
	} {
		backendCall(c, leaderboard.Create, &q)
	}
	for i, tied := range []int{4, 2, 3, 1} {
		backendCall(c, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup", Owner: playerID(i + 1)})
		backendCall(c, leaderboard.Submit,
			&leaderboard.SubmitRequest{Board: "ties", Owner: playerID(tied), Metadata: "5"})
	}
	backendCall(c, leaderboard.Attempt, &leaderboard.WriteRequest{Board: "cup", Owner: playerID(2), Score: 5})
	backendCall(c, leaderboard.AddAttempts, &leaderboard.AttemptsRequest{Board: "cup", Owner: playerID(3), Count: 2})
	backendCall(c, leaderboard.AddAttempts, &leaderboard.AttemptsRequest{Board: "cup", Owner: playerID(4), Count: -1})
	o := importtest.ExportOptions(to, n)
	o.SkipMisfits = true
	r := export(t, o)
	expectRows(t, to, `select right(owner_id::text, 1), num_score, max_num_score from leaderboard_record
		where expiry_time = '9999-12-31 23:59:59Z'`, "(1,0,1) (2,1,1) (3,0,3) (4,1,1)")
	expectRows(t, to, `select distinct num_score, metadata from leaderboard_record where leaderboard_id = 'ties'`,
		"(1,{text: 5})")
	expectRows(t, to, `select id, reset_schedule, size, metadata, start_time = '2020-01-01 0:00Z' from leaderboard`,
		"(cup,,4,{},f) (last,,0,{},t) (soon,@daily,0,{},f) (ties,0 0 1 1 *,0,{text: [1]},f)")
	expectOnly(t, r.Misfits, "reset schedule", "crash")
	for problem, row := range map[string]string{"0 attempts": playerID(4).String(), "run out": "last",
		"wins a tie": "ties " + playerID(2).String(), "ascending": "cup", "end_time is after": "cup",
		"created": "ties", "during a round": "soon"} {
		expectOnly(t, r.Notes, problem, row)
	}
}

func TestExportNativePlayers(t *testing.T) {
	t.Parallel()
	importtest.EachStore(t, func(t *testing.T, n *importtest.Node) {
		c, to := gameClient{t: t, node: n}, importtest.NewEmpty(t)
		p, club := signUp(c, 3), playerID(9)
		one := c.as(1)
		backendCall(c, group.Create, &group.CreateRequest{ID: club, User: p[0], Name: "Club", Most: 10_000})
		one.want(200, fmt.Sprintf("POST /v2/group/%v/add?user_ids=%v&user_ids=%v", club, p[1], p[2]), "")
		one.want(200, fmt.Sprintf("POST /v2/group/%v/promote?user_ids=%v", club, p[1]), "")
		one.want(200, "POST /v2/friend?usernames=p2", "")
		one.want(200, "PUT /v2/account", `{"username":"renamed"}`)
		backendCall(c, account.Ban, &account.BanRequest{User: p[2], Banned: true})
		for _, name := range []string{"outage", "stopped"} {
			backendCall(c, gift.Send,
				&gift.SendRequest{Name: name, Subject: "s", Everyone: true, Amounts: wallet.Amounts{"coins": 1}})
		}
		backendCall(c, gift.Stop, &gift.StopRequest{Name: "stopped"})
		later := time.Now().Add(time.Hour).UnixMicro()
		for _, x := range []purchase.Purchase{
			{Transaction: "bundle#a", Product: "a", User: p[0]}, {Transaction: "bundle#b", Product: "b", User: p[0]},
			{Transaction: "reversed", Product: "a", Notification: "{}", Reversed: 5},
			{Transaction: "refunded", Product: "a", User: p[0], Subscription: true, Expires: later, Refunded: 5},
			{Transaction: "unclaimed", Product: "a", Subscription: true, Expires: later, Notification: `{"n":1}`},
		} {
			x.Store = purchase.Google
			backendCall(c, purchase.Record, &purchase.RecordRequest{Purchases: []purchase.Purchase{x}})
		}
		r := export(t, importtest.ExportOptions(to, n))
		expectRows(t, to, `select length(description || avatar_url), edge_count, max_count from groups`, "(0,3,10000)")
		to.Exec(`update group_edge set state = 1`) // Nakama keeps a member's position when it changes the state
		expectRows(t, to, `select transaction_id, product_id from purchase`, "(bundle#b,b) (bundle,a)")
		expectRows(t, to, `select jsonb_typeof(raw_response), raw_notification #>> '{}' from subscription`,
			"(string,{n:1}) (string,{})")
		for problem, row := range map[string]string{"tokens": p[2].String(), "gift": "outage", "redeemed": "reversed",
			"ignores refunds": "refunded", "no owner": "unclaimed", "renamed": p[1].String()} {
			expectOnly(t, r.Notes, problem, row)
		}
	})
}

// Each move follows the guide, with one database and a new server. The game repeats itself, which must not repeat ids.
func TestMoveBackAndForth(t *testing.T) {
	t.Parallel()
	db, n := importtest.NewEmpty(t), importtest.StartNode(t)
	room, system := string(grid.AppendKey(nil, grid.StreamRoom, "lobby")), chat.Speaker(grid.ID{}, grid.Names{})
	for move := 1; ; move++ {
		c := gameClient{t: t, node: n}
		p := signUp(c, 3)
		c.as(1).want(200, "DELETE /v2/friend?usernames=p2&usernames=p3", "")
		c.as(1).want(200, "POST /v2/friend?usernames=p2&usernames=p3", "")
		for range 3 {
			_, err := call.Do(t.Context(), n.Services.Calls, system, chat.Send,
				&chat.SendRequest{Key: room, Content: "a"})
			program.Must(t, err)
			backendCall(c, wallet.Update,
				&wallet.UpdateRequest{Changes: []wallet.Change{{User: p[0], Amounts: wallet.Amounts{"coins": 1}}}})
		}
		_, err := call.Do(t.Context(), n.Services.Calls, system, chat.Remove, &chat.RemoveRequest{Key: room, Seq: 2})
		program.Must(t, err)
		backendCall(c, wallet.RemoveEntry, &wallet.RemoveEntryRequest{User: p[0], Number: 1})
		export(t, importtest.ExportOptions(db, n))
		expectRows(t, db, `select (select count(*) from message), count(*) from wallet_ledger`,
			fmt.Sprintf("(%d,%[1]d)", 2*move))
		expectRows(t, db, `select id from message order by create_time limit 1`, "("+alias.OfMessage(room, 1)+")")
		if move == 3 {
			break
		}
		n = importtest.StartNode(t)
		if importtest.Import(t, db, n); move == 1 { // the second time, nobody plays on Nakama
			db.Exec(`insert into users (id, username) values (gen_random_uuid(), 'nakama')`)
			expectRefusal(t, importtest.ExportOptions(db, n), "has changed since the last import")
			importtest.Import(t, db, n)
		}
	}
	expectRows(t, db, `select username from users`, "() (nakama) (p1) (p2) (p3)")
	db.Exec(`delete from message`)
	expectRefusal(t, importtest.ExportOptions(db, n), "has changed since the last export")
}

// Rows that the import left out are named, and do not hide a change.
func TestExportAfterSkippedMisfits(t *testing.T) {
	t.Parallel()
	src, n := playerSource(t, 3), importtest.StartNode(t)
	src.Exec(`insert into user_edge (source_id, destination_id, state, position) values (p(1), p(2), 9, 1)`)
	o := importtest.ExportOptions(src, n)
	o.SkipMisfits = true
	importtest.Run(t, o.Options)
	program.Must(t, importer.Finish(t.Context(), o.Options))
	r := expectRefusal(t, importtest.ExportOptions(src, n), "--skip-misfits")
	expectOnly(t, r.Misfits, "the import left it out", playerID(1).String())
	for _, state := range []int{1, 9} {
		src.Exec(`insert into user_edge (source_id, destination_id, state, position) values (p(1), p(3), $1, 2)`, state)
		expectRefusal(t, o, "has changed since the last import")
		src.Exec(`delete from user_edge where position = 2`)
	}
	export(t, o)
}

// After Nakama has run on a copy, its tables are outdated until the next export.
func TestModulesReadOnlyLiveCopy(t *testing.T) {
	t.Parallel()
	db, dir := &importtest.Source{URL: postgres.StartOwn(t).URL()}, t.TempDir()
	conn, err := pgx.Connect(t.Context(), db.URL)
	program.Must(t, err)
	defer conn.Close(t.Context())
	program.Must(t, os.WriteFile(filepath.Join(dir, "main.lua"), []byte(`local nk = require("nakama")
		nk.register_rpc(function(_, sql) return tostring(pcall(nk.sql_query, sql)) end, "query")`), 0o600))
	flags := []string{"--script-dir", dir, "--script-sql-url", strings.Replace(db.URL, "throng@", "game@", 1)}
	first, second := importtest.StartNode(t, flags...), importtest.StartNode(t, flags...)
	reads := func(n *importtest.Node, want string) {
		t.Helper()
		for _, table := range []string{"players", "users"} {
			gameClient{t: t, node: n}.as(1).want(200, "POST /v2/rpc/query?unwrap", "SELECT id FROM "+table, want)
		}
	}
	signUp(gameClient{t: t, node: first}, 1)
	export(t, importtest.ExportOptions(db, first))
	_, err = conn.Exec(t.Context(), `create view players as select id from users; create role game login;
		grant select on users, players to game`)
	program.Must(t, err)
	reads(first, "true")
	importtest.Import(t, db, second)
	reads(second, "false")
	export(t, importtest.ExportOptions(db, second))
	reads(second, "true")
	reads(first, "false")
	importtest.Import(t, db, second)
	reads(second, "false")
}
