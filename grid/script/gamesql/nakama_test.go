package gamesql

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid/pack"
)

// statements holds SQL test cases, keyed by the replacement function that the error must suggest. Statements under the
// empty key must be accepted.
var statements = map[string][]string{
	"users_search": {
		`SELECT id FROM users WHERE username ILIKE $1`, `select * from PUBLIC . "users" u`,
		"SELECT 1 FROM -- x\n /* a /* b */ */ ONLY Users", `SELECT 1 FROM a LEFT JOIN users ON true`,
		`SELECT 1 FROM a JOIN b USING (id), (SELECT 1, 2) c, users`, `SELECT (SELECT count(*) FROM users)`,
		`DELETE FROM a USING users`, `SELECT 1 FROM (users JOIN a ON true)`, `UPDATE a SET n = 1 FROM users`,
		`CREATE TABLE a (id uuid REFERENCES users (id))`, `ALTER TABLE IF EXISTS users ADD a int`,
		`INSERT INTO a SELECT id FROM users FOR UPDATE`, `SELECT merge, drop FROM users`,
		`WITH users AS (SELECT * FROM public.users) SELECT 1`, `SELECT a AS users, '\' FROM users`,
	},
	"use account_metadata_merge": {"UPDATE\n users AS u\nSET\n metadata = u.metadata || $1",
		`WITH a AS (SELECT 1 FROM storage) UPDATE public.users SET "metadata" = $1`},
	"use wallet_update":        {`UPDATE users SET wallet = $1`},
	"use account_update_id":    {`UPDATE users SET location = $1 WHERE metadata = $2`},
	"account_delete_id":        {`DELETE FROM users`, `SELECT 'it''s'; TRUNCATE users`},
	"storage_write":            {`INSERT INTO storage (key) VALUES ($1)`, `UPDATE storage SET value = $1`},
	"game.message":             {`CREATE TABLE IF NOT EXISTS message ()`},
	"groups_list":              {`SELECT * FROM groups AS g`},
	"leaderboard_records_list": {`WITH top AS (SELECT * FROM leaderboard_record) SELECT * FROM top`},
	"": {
		`SELECT * FROM game_users`, `SELECT users, groups FROM stats ORDER BY a, users`, `SELECT * FROM game.users`,
		`SELECT 'from users', $$ from users $$, $a$ $$ from users $a$, E'''\' from users' -- from users`,
		`SELECT * FROM game_users users JOIN a AS groups USING (users, groups)`, `SELECT * FROM "Users"`,
		`SELECT trim(both FROM message), a IS DISTINCT FROM users, groups FROM log`, `SELECT * FROM storage.files`,
		`WITH users AS (SELECT 1), groups (a) AS MATERIALIZED (SELECT 1) SELECT * FROM users, groups`,
		`INSERT INTO log (users, message) SELECT 1, 2 FROM a ON CONFLICT (id) DO UPDATE SET users = 1, message = 2`,
		`CREATE TABLE log (users int, message text)`, `SELECT * FROM leaderboard($1), unnest(users, groups)`,
		`ALTER TABLE log ADD COLUMN IF NOT EXISTS message text, ALTER users TYPE int USING users::int`,
		`DELETE FROM log RETURNING id, message`, `SELECT * FROM (SELECT users, groups FROM a) b`, `))'`,
	},
}

func TestFindUse(t *testing.T) {
	for want, all := range statements {
		for _, sql := range all {
			err := FindUse(sql).Explain(Lua)
			if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
				t.Errorf("%s: got %v, want %q", sql, err, want)
			}
		}
	}
}

func FuzzDecoders(f *testing.F) {
	for _, sql := range statements[""] {
		f.Add(sql)
	}
	f.Add(string(appendResult(nil, Result{1, []string{"a"}, []Cell{{Type: Text, Data: "b"}}})))
	f.Fuzz(func(t *testing.T, text string) {
		_ = FindUse(text).Explain(Go)
		joined := ""
		for _, part := range Split(text, func(verb, _ string) string { return verb }) {
			joined += part
		}
		if joined != text {
			t.Errorf("the parts of %q add up to %q", text, joined)
		}
		_, _ = decodeResult(new(pack.NewCursor([]byte(text))))
	})
}

func TestWarningsLinkToTheGuide(t *testing.T) {
	const section = "/operate/migrate.md#replace-sql-on-nakamas-tables"
	for _, sql := range []string{"SELECT id FROM users", "DELETE FROM storage"} {
		for _, l := range []Language{Lua, JavaScript, Go} {
			if got := CheckLiteral(sql, l); !strings.HasSuffix(got, section) {
				t.Errorf("%s: got %q", sql, got)
			}
		}
	}
}
