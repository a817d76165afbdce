package importer_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/jackc/pgx/v5"
	"golang.org/x/crypto/bcrypt"

	"github.com/thronggrid/throng/bench/nakamadb"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/importer"
	"github.com/thronggrid/throng/cmd/internal/importer/importtest"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/grid/wallet"
)

func export(t *testing.T, o importer.ExportOptions) *importer.Report {
	t.Helper()
	r, err := importer.Export(t.Context(), o)
	if err != nil || r.Verified == o.DryRun {
		t.Fatalf("export: %v\n%+v", err, r)
	}
	return r
}

func expectRefusal(t *testing.T, o importer.ExportOptions, want string) *importer.Report {
	t.Helper()
	r, err := importer.Export(t.Context(), o)
	if err == nil || !strings.Contains(err.Error(), want) || r != nil && (r.Verified || r.Written > 0) {
		t.Fatalf("got the error %v and the report %+v, want %q", err, r, want)
	}
	return r
}

// rowsOf returns the rows of a query as text, sorted and separated by spaces.
func rowsOf(t *testing.T, db *importtest.Source, query string) string {
	t.Helper()
	rows, _ := db.Conn.Query(t.Context(), "select r::text from ("+query+") r")
	all, err := pgx.CollectRows(rows, pgx.RowTo[string])
	program.Must(t, err)
	slices.Sort(all)
	return strings.ReplaceAll(strings.Join(all, " "), `"`, "")
}

func expectRows(t *testing.T, db *importtest.Source, query, want string) {
	t.Helper()
	if got := rowsOf(t, db, query); got != want {
		t.Errorf("%s\n got %.600s\nwant %.600s", query, got, want)
	}
}

// Importing an export gives the same items as importing the original.
func TestExportInvertsImport(t *testing.T) {
	t.Parallel()
	src := importtest.NewSource(t)
	program.Must(t, nakamadb.Generate(t.Context(), src.Conn, 200))
	src.Exec(`insert into user_tombstone (user_id) values (gen_random_uuid());
		update users set disable_time = now(), verify_time = now(), apple_id = 'a', steam_id = 's', lang_tag = 'de',
			location = 'Oslo', timezone = 'CET', avatar_url = 'x' where username = 'player7';
		update user_edge set state = 3, update_time = '2024-01-01'
			where position = (select min(position) from user_edge);
		delete from user_edge e using user_edge b
			where b.state = 3 and (e.source_id, e.destination_id) = (b.destination_id, b.source_id);
		insert into leaderboard (id, duration, reset_schedule, max_size, max_num_score, size, title, join_required)
			values ('cup', 60, null, 10, 3, 2, 'Cup', true),
				('weekly', 0, '0 0 * * 1', 100000000, 1000000, 0, '', false);
		insert into leaderboard_record (leaderboard_id, owner_id, num_score, max_num_score, expiry_time, metadata)
			values ('cup', gen_random_uuid(), 0, 5, 'epoch', '{}'), ('weekly', gen_random_uuid(), 2, 9, 'epoch', '{}'),
			('weekly', gen_random_uuid(), 1, 1000000, '2020-01-06', '{"a": 1.50}')`)
	const system = `'00000000-0000-0000-0000-000000000000'`
	src.Exec(`update users set wallet = '{"bank": 5}', metadata = '{"motd": 1}' where id = ` + system + `;
		insert into wallet_ledger (id, user_id, changeset, metadata)
			values (gen_random_uuid(), ` + system + `, '{"bank": 5}', '{}');
		insert into leaderboard_record (leaderboard_id, owner_id) values ('weekly', ` + system + `)`)
	want := importtest.DryRun(t, src)
	importtest.EachStore(t, func(t *testing.T, n *importtest.Node) {
		importtest.Import(t, src, n)
		to := importtest.NewEmpty(t)
		o := importtest.ExportOptions(to, n)
		if o.DryRun = true; export(t, o).Written != want.Rows {
			t.Errorf("the dry run does not count %d rows", want.Rows)
		}
		expectRows(t, to, `select tablename from pg_tables where schemaname = current_schema`, "")
		o.DryRun = false
		// The one note is about the banned player's tokens.
		if r := export(t, o); importer.Count(r.Notes) != 1 || r.Written != want.Rows {
			t.Errorf("wrote %d of %d rows, with the notes %+v", r.Written, want.Rows, r.Notes)
		}
		for i, table := range importtest.DryRun(t, to).Tables {
			for j, set := range table.Sets {
				if was := want.Tables[i].Sets[j]; set.Source != was.Source {
					t.Errorf("%s: got %+v, want %+v", set.Name, set.Source, was.Source)
				}
			}
		}
		expectRows(t, to, `select wallet, metadata from users where id = `+system, "({bank: 5},{motd: 1})")
		if r := export(t, o); r.Written+r.Deleted > 0 {
			t.Errorf("the second export wrote %d rows and deleted %d", r.Written, r.Deleted)
		}
	})
}

func TestExportFollowsPlayers(t *testing.T) {
	t.Parallel()
	src := playerSource(t, 4)
	src.Exec(`insert into user_device (id, user_id) values ('moved-device', p(3))`)
	importtest.EachStore(t, func(t *testing.T, n *importtest.Node) {
		importtest.Import(t, src, n)
		c, to := gameClient{t: t, node: n}, importtest.NewEmpty(t)
		one, two, three := c.as(1), c.as(2), c.as(3)
		three.want(200, "PUT /v2/storage", `{"objects":[{"collection":"c","key":"gone","value":"{}"}]}`)
		o := importtest.ExportOptions(to, n)
		export(t, o)
		untouched := `select xmin from users where username = 'p4'`
		before := rowsOf(t, to, untouched)

		three.want(200, "DELETE /v2/account", "")
		program.Eventually(t, "the device is free", func() bool {
			return (&account.Client{Calls: n.Services.Calls}).Link(t.Context(), playerID(2),
				account.Identity{Provider: account.Device, ID: "moved-device"}, nil) == nil
		})
		c.want(200, "POST /v2/account/authenticate/email?username=new",
			`{"email":"new@example.com","password":"first one"}`)
		one.want(200, "POST /v2/account/link/email", `{"email":"one@example.com","password":"second one"}`)
		one.want(200, "PUT /v2/account", `{"display_name":"One","location":"Oslo"}`)
		one.want(200, "PUT /v2/storage", `{"objects":[{"collection":"c","key":"k","value":"{\"n\":1}"}]}`)
		one.want(200, "POST /v2/friend?usernames=p2", "")
		club := stringsNamed("id", one.want(200, "POST /v2/group", `{"name":"Club","open":true}`))
		two.want(200, "POST /v2/group/"+club+"/join", "")
		backendCall(c, wallet.Update, &wallet.UpdateRequest{
			Changes: []wallet.Change{{User: playerID(1), Amounts: wallet.Amounts{"coins": 1<<62 + 1}}}})
		backendCall(c, leaderboard.Create, &leaderboard.CreateRequest{Board: "wide", Stripes: 4})
		room, system := string(grid.AppendKey(nil, grid.StreamRoom, "lobby")), chat.Speaker(grid.ID{}, grid.Names{})
		for i := 1; i <= 2; i++ {
			backendCall(c, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "wide", Owner: playerID(i), Score: 5})
			_, err := call.Do(t.Context(), n.Services.Calls, system, chat.Send,
				&chat.SendRequest{Key: room, Content: "hello"})
			program.Must(t, err)
		}
		_, err := call.Do(t.Context(), n.Services.Calls, system, chat.Update,
			&chat.UpdateRequest{Key: room, Seq: 1, Content: `{"edited":1}`})
		program.Must(t, err)

		export(t, o)
		expectRows(t, to, untouched, before)
		for query, want := range map[string]string{
			`select username, display_name, location, email, wallet, edge_count from users
			where username ~ 'p[123]|w'`: "" +
				"(new,,,new@example.com,{},0) " +
				"(p1,One,Oslo,one@example.com,{coins: 4611686018427387905},1) (p2,,,,{},1)",
			`select right(user_id::text, 1) from user_tombstone`:                      "(3)",
			`select d.id, username from user_device d join users u on u.id = user_id`: "(moved-device,p2)",
			`select key, value from storage`:                                          "(k,{n: 1})",
			`select changeset from wallet_ledger`:                                     "({coins: 4611686018427387905})",
			`select state from user_edge`:                                             "(1) (2)",
			`select name, state, edge_count from groups`:                              "(Club,0,2)",
			`select state from group_edge`:                                            "(0) (0) (2) (2)",
			`select leaderboard_id, score, num_score from leaderboard_record`:         "(wide,5,1) (wide,5,1)",
			`select stream_label, content from message where stream_mode = 2`: "" +
				"(lobby,{edited: 1}) (lobby,{text: hello})",
		} {
			expectRows(t, to, query, want)
		}
		for name, password := range map[string]string{"new": "first one", "p1": "second one"} {
			var hash []byte
			program.Must(t, to.Conn.QueryRow(t.Context(), `select password from users where username = $1`, name).
				Scan(&hash))
			program.Must(t, bcrypt.CompareHashAndPassword(hash, []byte(password)))
		}
	})
}

// PostgreSQL checks unique columns row by row, so a swap needs two steps.
func TestExportSwapsUniqueValues(t *testing.T) {
	t.Parallel()
	src, n, to := playerSource(t, 2), importtest.StartNode(t), importtest.NewEmpty(t)
	src.Exec(`insert into groups (id, name, edge_count) values (p(11), 'a', 2), (p(12), 'b', 2);
		insert into group_edge (source_id, destination_id, state, position)
		select p(g), p(u), 0, (g * 10 + u) * 1000 from generate_series(11, 12) g, generate_series(1, 2) u`)
	importtest.Import(t, src, n)
	export(t, importtest.ExportOptions(to, n))
	src.Exec(`update users set username = translate(username, '12', '21'), custom_id = translate(custom_id, '12', '21');
		update groups set name = translate(name, 'ab', 'ba');
		update group_edge set destination_id = case destination_id when p(1) then p(2) else p(1) end`)
	importtest.Import(t, src, n)
	export(t, importtest.ExportOptions(to, n))
	for _, query := range []string{`select id, username, custom_id from users`, `select id, name from groups`,
		`select source_id, destination_id, position from group_edge join groups on id = source_id`} {
		expectRows(t, to, query, rowsOf(t, src, query))
	}
}

// Each recipient gets a row with an id of its own.
func TestExportNotificationsToMany(t *testing.T) {
	t.Parallel()
	src, n, to := playerSource(t, 3), importtest.StartNode(t), importtest.NewEmpty(t)
	importtest.Import(t, src, n)
	c := gameClient{t: t, node: n}
	send := func(id int, subject string, users ...grid.ID) {
		q := &notification.SendRequest{Users: users, Notification: notification.Notification{
			ID: playerID(id), Subject: subject, Content: "{}", Code: 1, Persistent: true}}
		for q.Cursor = backendCall(c, notification.Send, q).Next; q.Cursor != nil; {
			q.Cursor = backendCall(c, notification.Send, q).Next
		}
	}
	send(101, "pair", playerID(1), playerID(2))
	send(102, "all")
	backendCall(c, notification.Delete, &notification.DeleteRequest{User: playerID(1), IDs: []grid.ID{playerID(102)}})
	backendCall(c, notification.Edit, &notification.EditRequest{
		Changes: []notification.Change{{User: playerID(2), ID: playerID(102), Subject: "read"}}})
	c.want(200, "POST /v2/account/authenticate/custom?username=late", `{"id":"custom-late"}`)
	export(t, importtest.ExportOptions(to, n))
	expectRows(t, to, `select username, subject from notification join users on users.id = user_id`,
		"(p1,pair) (p2,pair) (p2,read) (p3,all)")
}

func TestExportReportsWhatNakamaCannotHold(t *testing.T) {
	t.Parallel()
	n, to := importtest.StartNode(t), importtest.NewEmpty(t)
	c := gameClient{t: t, node: n}
	c.want(200, "POST /v2/account/authenticate/email?username=ann", `{"email":"ann@example.com","password":"argon2id"}`)
	ann := account.Identity{Provider: account.Email, ID: "ann@example.com"}.User()
	backendCall(c, storage.Write, &storage.WriteRequest{Objects: []storage.Object{
		{Collection: "c", Key: "zero", Owner: ann, Value: `{"a":"\u0000"}`},
		{Collection: "c", Key: "huge", Owner: ann, Value: `{"a":1e999999}`},
		{Collection: "c", Key: "stray", Owner: playerID(9), Value: `{}`}}})
	backendCall(c, notification.Send, &notification.SendRequest{Users: []grid.ID{ann},
		Notification: notification.Notification{Subject: "s", Content: "{}", Code: 40_000, Persistent: true}})
	for board, score := range map[string]int64{"golf": -1, strings.Repeat("b", 129): 1} {
		backendCall(c, leaderboard.Create, &leaderboard.CreateRequest{Board: board, Metadata: "text"})
		backendCall(c, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Owner: ann, Score: score})
	}
	o := importtest.ExportOptions(to, n)
	expectRefusal(t, o, "--skip-misfits")
	expectRows(t, to, `select tablename from pg_tables where schemaname = current_schema`, "")
	o.SkipMisfits = true
	r := export(t, o)
	for list, want := range map[*[]importer.Finding][]string{
		&r.Misfits: {"leaderboard id exceeds 128", "leaderboard_record leaderboard_id exceeds 128", "score is negative",
			"notification code exceeds 32767", "storage value has a number"},
		&r.Notes: {"users Nakama cannot check the password", "storage value has a character",
			"leaderboard metadata is not JSON", "storage the user has no account", "when a board was created"},
	} {
		var got []string
		for _, f := range *list {
			got = append(got, fmt.Sprint(f.Table, " ", f.Problem))
		}
		for _, problem := range want {
			if !strings.Contains(strings.Join(got, "\n"), problem) || len(got) != len(want) {
				t.Errorf("want %q in %d of %q", problem, len(want), got)
			}
		}
	}
	expectRows(t, to, `select key, value from storage`, "(zero,{a: \ufffd})")
}

func TestExportKeepsOtherData(t *testing.T) {
	t.Parallel()
	src, n, to := playerSource(t, 2), importtest.StartNode(t), importtest.NewEmpty(t)
	importtest.Import(t, src, n)
	overwriting := func(db *importtest.Source, n *importtest.Node) importer.ExportOptions {
		o := importtest.ExportOptions(db, n)
		o.Overwrite = true
		return o
	}
	another := playerSource(t, 1)
	expectRefusal(t, overwriting(another, n), "neither exported to it nor imported from it")
	to.Exec(`create table accounts (id int)`)
	expectRefusal(t, overwriting(to, n), "neither exported to it nor imported from it")
	to.Exec(`drop table accounts`)

	o := importtest.ExportOptions(to, n)
	export(t, o)
	other := importtest.StartNode(t)
	expectRefusal(t, importtest.ExportOptions(to, other), "another cluster")
	to.Exec(`update users set wallet = '{"coins": 1}' where username = 'p1'`)
	expectRefusal(t, o, "the table users has changed since the last export")
	export(t, overwriting(to, n))

	// The source of the import is accepted, but only as it was imported.
	src.Exec(`update users set username = 'newer' where id = p(1)`)
	expectRefusal(t, importtest.ExportOptions(src, n), "has changed since the last import")
	importtest.Import(t, src, n)
	program.Must(t, importer.Finish(t.Context(), importtest.Options(src, n)))
	src.Exec(`create table orders (buyer uuid references users on delete cascade);
		insert into orders values (p(2)); alter table users add vip bool default true`)
	export(t, importtest.ExportOptions(src, n))
	backendCall(gameClient{t: t, node: n}, account.Delete, &account.DeleteRequest{User: playerID(2)})
	expectRefusal(t, importtest.ExportOptions(src, n), "the game's own table orders")
	src.Exec(`alter table orders drop constraint orders_buyer_fkey, add foreign key (buyer) references users`)
	expectRefusal(t, importtest.ExportOptions(src, n), "drop that foreign key")
	src.Exec(`alter table orders drop constraint orders_buyer_fkey`)
	export(t, importtest.ExportOptions(src, n))
	expectRows(t, src, `select username, vip, (select count(*) from orders) from users`, "(,t,1) (newer,t,1)")
}

// An export shows one moment, although scores are in slots and objects in record tables.
func TestExportIsConsistent(t *testing.T) {
	t.Parallel()
	importtest.EachStore(t, func(t *testing.T, n *importtest.Node) {
		c, to := gameClient{t: t, node: n}, importtest.NewEmpty(t)
		backendCall(c, leaderboard.Create, &leaderboard.CreateRequest{Board: "b"})
		write := func(i int64) {
			backendCall(c, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "b", Owner: playerID(1), Score: i})
			backendCall(c, storage.Write, &storage.WriteRequest{
				Objects: []storage.Object{{Collection: "c", Key: "k", Value: fmt.Sprintf(`{"n":%d}`, i)}}})
		}
		write(1)
		// The first download breaks off. The second is overtaken by a write once it has begun.
		o, downloads := importtest.ExportOptions(to, n), 0
		snapshot := o.Snapshot
		o.Snapshot = func(ctx context.Context) (io.ReadCloser, error) {
			if downloads++; downloads == 1 {
				return io.NopCloser(io.MultiReader(strings.NewReader(strings.Repeat("x", 1<<20)),
					iotest.ErrReader(errors.New("broken")))), nil
			}
			body, err := snapshot(ctx)
			first := make([]byte, 1)
			if _, err := body.Read(first); err != nil {
				return nil, err
			}
			write(2)
			return struct {
				io.Reader
				io.Closer
			}{io.MultiReader(strings.NewReader(string(first)), body), body}, err
		}
		export(t, o)
		expectRows(t, to, `select score, value from leaderboard_record, storage`, "(1,{n: 1})")
	})
}
