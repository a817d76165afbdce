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
		"SELECT 1 FROM -- x\n /* a /* b */ */ ONLY Users", `UPDATE users SET a = 1`, `DELETE FROM users`,
		`INSERT INTO users (id) VALUES ($1)`, `SELECT 1 FROM a LEFT JOIN users ON true`,
		`SELECT 1 FROM a JOIN b USING (id), (SELECT 1, 2) c, users`, `SELECT (SELECT count(*) FROM users)`,
		`DELETE FROM a USING users`, `SELECT 1 FROM (users JOIN a ON true)`, `SELECT 'it''s'; TRUNCATE users`,
		`CREATE TABLE a (id uuid REFERENCES users (id))`, `ALTER TABLE IF EXISTS users ADD a int`,
		`WITH users AS (SELECT * FROM public.users) SELECT 1`, `SELECT a AS users, '\' FROM users`,
	},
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

func TestCheckTables(t *testing.T) {
	for want, all := range statements {
		for _, sql := range all {
			err := CheckTables(sql)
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
	f.Fuzz(func(_ *testing.T, text string) {
		_ = CheckTables(text)
		_, _ = decodeResult(new(pack.NewCursor([]byte(text))))
	})
}
