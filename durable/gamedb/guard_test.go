package gamedb

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

func (client) Driver() driver.Driver { return nil }

// oldDatabase has Nakama's table users, and several indirect ways to it.
const oldDatabase = `CREATE TABLE users (id int PRIMARY KEY, gold int); INSERT INTO users VALUES (1, 0);
	CREATE TABLE groups (); CREATE VIEW rich AS SELECT * FROM users;
	CREATE TABLE own (n int); CREATE TABLE linked (n int CONSTRAINT old REFERENCES users);
	CREATE FUNCTION peek() RETURNS int LANGUAGE plpgsql AS 'BEGIN RETURN (SELECT gold FROM users); END';
	CREATE FUNCTION pay() RETURNS int LANGUAGE sql AS 'UPDATE users SET gold = gold + 1 RETURNING gold';
	CREATE PROCEDURE wipe() LANGUAGE sql AS 'TRUNCATE groups';
	CREATE FUNCTION fire() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pay(); RETURN NEW; END';
	CREATE TABLE wins (n int); CREATE TRIGGER t AFTER INSERT ON wins EXECUTE FUNCTION fire();
	CREATE TABLE late (n int);
	CREATE CONSTRAINT TRIGGER t AFTER INSERT ON late INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION fire()`

func second[T any](_ T, err error) error { return err }

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// paths returns the ways to run a statement. Like a careless module, they ignore rows.Err and commit after an error.
func paths(ctx context.Context, c client, db *sql.DB) map[string]func(string) error {
	closed := func(rows *sql.Rows, err error) error {
		if err == nil {
			rows.Close()
		}
		return err
	}
	prepared := func(use func(*sql.Stmt) error) func(string) error {
		return func(q string) error {
			s, err := db.Prepare(q)
			if err != nil {
				return err
			}
			defer s.Close()
			return use(s)
		}
	}
	all := map[string]func(string) error{
		"Query":      func(q string) error { return closed(db.Query(q)) },
		"Stmt.Exec":  prepared(func(s *sql.Stmt) error { return second(s.Exec()) }),
		"Stmt.Query": prepared(func(s *sql.Stmt) error { return closed(s.Query()) }),
		"Tx": func(q string) error {
			tx := must(db.Begin())
			return cmp.Or(second(tx.Exec("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE")),
				second(tx.Exec("CREATE TABLE IF NOT EXISTS own ()")), closed(tx.Query(q)), tx.Commit())
		},
		"Conn": func(q string) (err error) {
			conn := must(db.Conn(ctx))
			defer conn.Close()
			for _, q := range []string{"BEGIN", q, "COMMIT"} {
				err = cmp.Or(err, second(conn.ExecContext(ctx, q)))
			}
			return err
		},
	}
	for _, form := range []string{"%s", "BEGIN; %s; END; -- done", "BEGIN; COMMIT; %s", "%s; DROP TABLE IF EXISTS x"} {
		all["Exec "+form] = func(q string) error { return second(db.Exec(fmt.Sprintf(form, q))) }
		all["script "+form] = func(q string) error {
			return second(gamesql.Run(ctx, c, gamesql.Statement{Text: fmt.Sprintf(form, q), Language: gamesql.Go}))
		}
	}
	return all
}

func testGuard(t *testing.T, url string) {
	administer(t, url, oldDatabase)
	c := connect(t, url)
	db := sql.OpenDB(c)
	defer db.Close()
	all := paths(t.Context(), c, db)
	for _, read := range []string{"UsersGetId", "<nil>"} {
		for want, statements := range map[string][]string{
			read: {"SELECT * FROM users", "TABLE rich", "SELECT peek()", "SELECT FROM rich FOR UPDATE"},
			"AccountMetadataMerge": {"UPDATE users SET metadata = 1", "UPDATE rich SET gold = 1", "SELECT pay()",
				"INSERT INTO wins VALUES (1)", "INSERT INTO late VALUES (1)", "DO 'BEGIN PERFORM pay(); END'"},
			"GroupUpdate": {"CALL wipe()"},
			"nil>":        {"INSERT INTO own VALUES (1) RETURNING n", "INSERT INTO linked VALUES (1)"},
		} {
			for name, run := range all {
				for _, q := range statements {
					if err := run(q); !strings.Contains(fmt.Sprint(err), want) {
						t.Errorf("%s: %s: got %v, want %s", name, q, err, want)
					}
				}
			}
		}
		administer(t, url, "CREATE TABLE IF NOT EXISTS throng_export ()")
	}
	c.gives(fmt.Sprintf("int64(0) int64(%d)", 2*len(all)), "SELECT peek(), count(*) FROM own")
}

// testDriver checks that the guard does not disturb statements on a game's own tables.
func testDriver(t *testing.T, url string) {
	administer(t, url, oldDatabase)
	db := sql.OpenDB(connect(t, url))
	defer db.Close()
	db.SetMaxOpenConns(1)
	want := func(want string, got ...any) {
		t.Helper()
		if !strings.Contains(fmt.Sprintf("%v", got[:]), want) {
			t.Errorf("got %v, want %s", got, want)
		}
	}
	for _, q := range []string{"", "VACUUM own;", "ANALYZE", "CREATE INDEX CONCURRENTLY ON own (n)",
		"DO 'BEGIN COMMIT; END'", "LOCK own; DELETE FROM own",
		"CREATE FUNCTION f() RETURNS int BEGIN ATOMIC SELECT CASE WHEN true THEN 1 END; END; SELECT f()",
		"CREATE RULE r AS ON UPDATE TO own DO (NOTIFY a; NOTIFY b)"} {
		want("<nil>", q, second(db.Exec(q)))
	}
	tx := must(db.Begin())
	want("<nil> <nil> <nil>", second(tx.Exec("ALTER TABLE linked DROP CONSTRAINT old")),
		second(tx.Exec("INSERT INTO linked VALUES ($1)", 2)), tx.Commit())
	want("UsersGetId", second(db.Exec("CREATE TABLE kept AS SELECT * FROM rich")))
	want("by zero", second(db.Exec("INSERT INTO own VALUES (1); DROP TABLE wins; SELECT 1/0")))
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	want("deadline", second(db.QueryContext(ctx, "INSERT INTO own VALUES (1) RETURNING pg_sleep(9)")))
	want("[0]", must(must(db.Exec("DELETE FROM own")).RowsAffected()))

	rows := must(db.Query("SELECT to_jsonb(n) AS j, n::numeric(5,2) FROM generate_series(1, $1) n", 2))
	types := must(rows.ColumnTypes())
	want("j JSONB 5 2 true", types[0].Name(), types[0].DatabaseTypeName(), fmt.Sprint(types[1].DecimalSize()))
	for _, row := range []string{"1 1.00", "2 2.00"} {
		var a, b string
		rows.Next()
		err := rows.Scan(&a, &b)
		want(row, a, b, err)
	}
	rows.Close()
	for value, end := range map[string]string{"1": "40 <nil>", "peek()": "UsersGetId"} { // more than is read ahead
		n := 0
		rows = must(db.Query("SELECT repeat('x', 1000000), " + value + " FROM generate_series(1, 40)"))
		for rows.Next() {
			n++
		}
		want(end, n, rows.Err())
	}
}
