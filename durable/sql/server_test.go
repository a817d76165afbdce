package sql

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// psql runs statements as another client, and returns the first value of the last row, if there is one.
func psql(t testing.TB, url string, statements ...string) (value string) {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), url)
	must(t, err)
	defer conn.Close(t.Context())
	for _, statement := range statements {
		results, err := conn.Exec(t.Context(), statement).ReadAll()
		must(t, err)
		for _, row := range results[0].Rows {
			value = string(row[0])
		}
	}
	return value
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !done(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Error("timed out waiting until", what)
			return
		}
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want an error with %q", err, text)
	}
}

func wantUnavailable(t *testing.T, err error) {
	t.Helper()
	if fault.CodeOf(err) != fault.Unavailable || fault.Of(err).Unknown {
		t.Errorf("got %v, want UNAVAILABLE with a known outcome", err)
	}
}

const hotText = "Jörg 山田 😀"

func hotRow(n uint64) *record.Row {
	return &record.Row{Key: key(n), Columns: key(n),
		Doc: pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "name"), hotText)}
}

func putHot(s *Store, n uint64) error {
	return s.Update(context.Background(), func(tx record.Tx) error { return tx.Put(hot, hotRow(n)) })
}

func checkHot(s *Store, n uint64) error {
	return s.View(context.Background(), func(r record.Reader) error {
		page, err := r.Scan(hot, record.Range{Prefix: key(n), Limit: 1})
		if err == nil && (len(page.Rows) != 1 || !bytes.Equal(page.Rows[0].Doc, hotRow(n).Doc)) {
			err = fmt.Errorf("row %d is %v", n, page.Rows)
		}
		return err
	})
}

// exercise runs every kind of statement from many goroutines.
func exercise(t *testing.T, s *Store) {
	var all sync.WaitGroup
	for n := range uint64(16) {
		all.Go(func() {
			added := s.Update(t.Context(), func(tx record.Tx) error {
				return tx.(record.Adder).Add(hot, hotRow(n))
			})
			_, read := value(t.Context(), s, n)
			if err := errors.Join(added, read, putHot(s, n), checkHot(s, n), s.Heartbeat(t.Context())); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
}

// setting returns the value that a PostgreSQL setting has inside the store's transactions.
func setting(t *testing.T, s *Store, name string) (value string) {
	must(t, s.run(t.Context(), new(needs), func(x *tx) error {
		if _, err := x.Get(hot, key(0)...); err != nil {
			return err
		}
		return x.conn.QueryRow(x.ctx, "SELECT current_setting($1)", name).Scan(&value)
	}))
	return value
}

const countTables = "SELECT count(*) FROM pg_tables WHERE schemaname = current_schema()"

// TestServerSetups runs all its subtests on one PostgreSQL server, because starting a server takes longer than most of
// the subtests.
func TestServerSetups(t *testing.T) {
	server := postgres.StartOwn(t)
	for name, test := range map[string]func(*testing.T, *postgres.Server){
		"PgBouncer": testPgBouncer, "ConnectionLimit": testConnectionLimit, "ReadOnly": testReadOnly,
		"Failover": testFailover, "RestrictedRole": testRestrictedRole, "Encodings": testEncodings,
		"ExistingLatin1": testExistingLatin1, "WrongSchema": testWrongSchema, "PublicRoles": testPublicRoles,
	} {
		t.Run(name, func(t *testing.T) { test(t, server) })
	}
}

// TestSchemaSetups has the setups that need no more than a schema.
func TestSchemaSetups(t *testing.T) {
	server := postgres.StartPostgreSQL(t)
	for name, test := range map[string]func(*testing.T, *postgres.Server){
		"Timeouts": testTimeouts, "TakenNames": testTakenNames, "Cleanup": testCleanup,
		"DeepPages": testDeepPages, "CockroachVersion": testCockroachVersion,
	} {
		t.Run(name, func(t *testing.T) { test(t, server) })
	}
}

func testPgBouncer(t *testing.T, server *postgres.Server) {
	psql(t, server.URL(), "CREATE DATABASE pooled")
	url := server.Bouncer(t, "default_pool_size=2").URL() + "&dbname=pooled"
	psql(t, url, "CREATE SCHEMA game")
	for _, more := range []string{"", "", "&search_path=game&lock_timeout=1h",
		"&default_query_exec_mode=exec", "&default_query_exec_mode=simple_protocol"} {
		s := mustOpen(t, url+more, testLevel, hot)
		exercise(t, s)
		if got := setting(t, s, "enable_seqscan"); got != "off" {
			t.Errorf("%q: enable_seqscan is %s in our transactions", more, got)
		}
		s.Close()
		for range 2 {
			leaked := psql(t, url, "SELECT name FROM pg_prepared_statements UNION "+
				"SELECT name FROM pg_settings WHERE source = 'session'")
			if leaked != "" {
				t.Errorf("%q: another client of the pool has %s", more, leaked)
			}
		}
	}
	if got := psql(t, url, "SELECT count(*) FROM game.hot"); got != "16" {
		t.Errorf("the schema that search_path names has %s rows", got)
	}
	_, err := open(t, url+"&options=-cwork_mem%3D1MB", testLevel, hot)
	wantError(t, err, "pooler")
	exercise(t, mustOpen(t, server.Bouncer(t, "max_client_conn=2").URL()+"&dbname=pooled", testLevel, hot))
}

func testConnectionLimit(t *testing.T, server *postgres.Server) {
	psql(t, server.URL(), "CREATE ROLE few LOGIN CONNECTION LIMIT 1", "CREATE SCHEMA AUTHORIZATION few")
	s := mustOpen(t, server.URL()+"&user=few&pool_max_conns=8", testLevel, hot)
	held, err := s.pool.acquire(t.Context())
	must(t, err)
	var requests sync.WaitGroup
	requests.Go(func() { exercise(t, s) })
	await(t, "the pool shrinks", func() bool { return s.pool.size() == 1 || t.Failed() })
	s.pool.release(held)
	requests.Wait()
	await(t, "the pool grows again", func() bool { return s.pool.size() == 8 })
}

func testReadOnly(t *testing.T, server *postgres.Server) {
	url := server.Empty(t)
	s := mustOpen(t, url, testLevel, hot)
	psql(t, url, "ALTER SYSTEM SET default_transaction_read_only = on", "SELECT pg_reload_conf()")
	await(t, "writes fail", func() bool {
		err := putHot(s, 1)
		if err != nil {
			wantUnavailable(t, err)
		}
		return err != nil
	})
	status, err := Open(t.Context(), Options{URL: url, Clock: clock.Real(), Random: rand.Int64N, AllowStandby: true})
	must(t, err)
	defer status.Close()
	if _, err := status.Status(t.Context()); err != nil {
		t.Error(err)
	}
	psql(t, url, "ALTER SYSTEM RESET ALL", "SELECT pg_reload_conf()")
	await(t, "writes work again", func() bool { return putHot(s, 1) == nil })
}

// testFailover restarts the primary as a standby before the new primary is reachable.
func testFailover(t *testing.T, next *postgres.Server) {
	old := postgres.StartOwn(t)
	must(t, putHot(mustOpen(t, next.URL(), testLevel, hot), 2))
	next.Process.Stop()
	stores := []*Store{
		mustOpen(t, old.URL()+","+next.Dir, testLevel, hot),
		// This URL disables the standby check at login, so the store drops the connection only when its first
		// transaction fails.
		mustOpen(t, next.URL()+","+old.Dir+"&target_session_attrs=any", testLevel, hot),
	}
	old.Process.Stop()
	must(t, os.WriteFile(filepath.Join(old.Dir, "standby.signal"), nil, 0o666))
	must(t, old.Process.Start(t.Context()))
	for _, s := range stores {
		wantUnavailable(t, checkHot(s, 2))
		wantUnavailable(t, putHot(s, 1))
	}
	must(t, next.Process.Start(t.Context()))
	for _, s := range stores {
		must(t, errors.Join(checkHot(s, 2), putHot(s, 1)))
	}
}

func testRestrictedRole(t *testing.T, server *postgres.Server) {
	url := server.URL() + "&search_path=locked"
	psql(t, url, "CREATE ROLE node LOGIN", "CREATE SCHEMA locked")
	_, err := open(t, url+"&user=node", testLevel, hot)
	wantError(t, err, "USAGE")
	psql(t, url, "GRANT USAGE ON SCHEMA locked TO node",
		"ALTER DEFAULT PRIVILEGES IN SCHEMA locked GRANT SELECT, INSERT, UPDATE, DELETE ON TABLES TO node")
	_, err = open(t, url+"&user=node", testLevel, hot)
	wantError(t, err, "throng migrate up")
	wantError(t, check(t, url+"&user=node"), "throng migrate up")
	mustOpen(t, url, testLevel, hot)
	s := mustOpen(t, url+"&user=node", testLevel, hot)
	exercise(t, s)
	must(t, errors.Join(s.Prepare(t.Context(), 1, 1), check(t, url+"&user=node")))
	psql(t, url, "REVOKE UPDATE ON hot FROM node")
	wantError(t, check(t, url+"&user=node"), "permission denied for table hot")
}

func testTimeouts(t *testing.T, server *postgres.Server) {
	url := server.Empty(t)
	mustOpen(t, url, testLevel, hot)
	other, err := pgx.Connect(t.Context(), url)
	must(t, err)
	defer other.Close(t.Context())
	// Opening tolerates a timeout and leaves the table layouts unread, but a transaction that reads them does not.
	openWith := func(timeout string) *Store {
		s := mustOpen(t, url+"&"+timeout+"=100", 1, hot)
		await(t, "the store has read the layouts", func() bool { _, err := s.shapes(t.Context()); return err == nil })
		return s
	}
	for _, timeout := range []string{"lock_timeout", "statement_timeout"} {
		s, attempts := openWith(timeout), 0
		_, err = other.Exec(t.Context(), "BEGIN; LOCK hot")
		must(t, err)
		must(t, s.Update(t.Context(), func(tx record.Tx) error {
			if attempts++; attempts == 5 {
				_, err := other.Exec(t.Context(), "COMMIT")
				must(t, err)
			}
			return tx.Put(hot, hotRow(1))
		}))
	}
	s, ended := openWith("idle_in_transaction_session_timeout"), false
	must(t, s.run(t.Context(), new(needs), func(x *tx) error {
		_, err := x.Get(hot, key(2)...)
		if err == nil && !ended {
			session := fmt.Sprint("SELECT 1 FROM pg_stat_activity WHERE pid = ", x.conn.Conn().PgConn().PID())
			await(t, "the server ends the session", func() bool { return psql(t, url, session) == "" })
			ended = true
		}
		return cmp.Or(err, x.Put(hot, hotRow(2)))
	}))
	must(t, checkHot(s, 2))
}

func testEncodings(t *testing.T, server *postgres.Server) {
	urls := []string{server.Empty(t) + "&client_encoding=LATIN1"}
	for _, name := range []string{"latin1", "win1252", "euc_jp"} {
		psql(t, server.URL(), fmt.Sprintf("CREATE DATABASE %s ENCODING '%[1]s' TEMPLATE template0", name))
		urls = append(urls, server.URL()+"&dbname="+name)
	}
	for _, url := range urls {
		s, err := open(t, url, testLevel, hot)
		wantError(t, err, "UTF8")
		wantError(t, s.Prepare(t.Context(), 1, 1), "UTF8")
		if n := psql(t, url, countTables); n != "0" {
			t.Errorf("%s tables were created in %s", n, url)
		}
	}
}

// testExistingLatin1 opens a LATIN1 database that an earlier release has already used. It then converts the database to
// UTF-8 with the commands from the manual.
func testExistingLatin1(t *testing.T, server *postgres.Server) {
	psql(t, server.URL(), "CREATE DATABASE throng ENCODING 'LATIN1' TEMPLATE template0")
	url := server.URL() + "&dbname=throng"
	psql(t, url, tables, create(hot, 0, 1)[0],
		fmt.Sprintf(`INSERT INTO throng_tables VALUES ('hot', '\x%x')`, schema.Encode(hot)),
		`INSERT INTO hot VALUES (1, 1, '{"name": "`+hotText+`"}')`)
	old := mustOpen(t, url, testLevel, hot)
	must(t, errors.Join(checkHot(old, 1), putHot(old, 2)))

	page, err := os.ReadFile("../../docs/operate/database.md")
	must(t, err)
	_, section, _ := strings.Cut(string(page), "## Encodings")
	_, script, _ := strings.Cut(strings.Split(section, "```")[1], "\n")
	cmd := exec.Command("bash", "-euo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "PGHOST="+server.Dir, "PGPORT=5432", "PGUSER=throng")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	url += "_utf8"
	s := mustOpen(t, url, testLevel, hot)
	must(t, errors.Join(checkHot(s, 1), checkHot(s, 2)))
	if got := psql(t, url, "SELECT doc->>'name' FROM hot"); got != hotText || s.ID() != old.ID() {
		t.Errorf("the converted database has %q and the id %v, want %v", got, s.ID(), old.ID())
	}
}

var indexed = &record.Table{Name: "indexed",
	Key:     []record.Column{{Name: "a", Type: record.TypeUint}, {Name: "b", Type: record.TypeUint}},
	Columns: []record.Column{{Name: "c", Type: record.TypeUint}},
	Indexes: []record.Index{{Name: "by_c", Columns: []string{"a", "c"}}}}

func testTakenNames(t *testing.T, server *postgres.Server) {
	for _, foreign := range []string{"TABLE indexed (id UUID)", "VIEW indexed AS SELECT 1", "SEQUENCE indexed_by_c"} {
		url := server.Empty(t)
		before := psql(t, url, "CREATE "+foreign, countTables)
		s, err := open(t, url, testLevel, hot, indexed)
		wantError(t, err, strings.Fields(foreign)[1]+": ")
		wantError(t, s.Prepare(t.Context(), 1, 1), "do not belong to Throng")
		if after := psql(t, url, countTables); after != before {
			t.Errorf("%s: there were %s tables, and now there are %s", foreign, before, after)
		}
	}
	url := server.Empty(t)
	s, err := Open(t.Context(), Options{URL: url, Clock: clock.Real(), Random: rand.Int64N})
	must(t, err)
	defer s.Close()
	s.Expect([16]byte{9})
	wantError(t, s.Raise(t.Context(), 1), "it is empty")
	if n := psql(t, url, countTables); n != "0" {
		t.Errorf("%s tables were left in the wrong database", n)
	}
	psql(t, url, create(indexed, 0, 1)...) // simulate a node that crashed before adding the table to the catalog
	mustOpen(t, url, testLevel, hot, indexed)
}

func testCleanup(t *testing.T, server *postgres.Server) {
	url := server.Empty(t)
	s := mustOpen(t, url+"&pool_max_conns=1", testLevel, hot)
	rows := func(want string) func() bool {
		return func() bool { return psql(t, url, "SELECT count(*) FROM throng_commits") == want }
	}
	psql(t, url, "INSERT INTO throng_commits SELECT md5((n / 2)::TEXT)::UUID, n, FALSE, "+
		"now() - INTERVAL '2 hours' FROM generate_series(1, 300) n")
	for range commitsKept + 1 {
		must(t, putHot(s, 1))
	}
	await(t, "the connection has deleted its own rows only", rows("302"))
	must(t, s.Heartbeat(t.Context()))
	await(t, "the rows of closed connections are deleted", rows("2"))
}

// testDeepPages checks that resuming a paginated scan in the middle of a large table reads only a few database blocks.
func testDeepPages(t *testing.T, server *postgres.Server) {
	url := server.Empty(t)
	s := mustOpen(t, url, 1, indexed)
	psql(t, url, "INSERT INTO indexed SELECT 1, n, 1 FROM generate_series(1, 30000) n", "ANALYZE indexed")
	middle := &record.Row{Key: append(key(1), key(15000)...), Columns: key(1)}
	for _, r := range []record.Range{{}, {Prefix: key(1)}, {From: key(1), To: key(2)},
		{Prefix: key(1), From: key(1), To: key(30000)}} {
		for i := range 4 {
			r.Index, r.Backward, r.Limit = []string{"", "by_c"}[i/2], i%2 == 1, 10
			r.After = indexed.AppendPosition(nil, []int{record.ByKey, 0}[i/2], middle)
			bounds, err := r.Bounds(indexed)
			must(t, err)
			q, _ := newShape(indexed, 1).scan(&r, &bounds)
			var out []struct{ Plan map[string]any }
			must(t, s.pool.QueryRow(t.Context(), "EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) "+q.text, q.args...).
				Scan(&out))
			plan := out[0].Plan
			if n := plan["Shared Hit Blocks"].(float64); n > 25 || plan["Actual Rows"] != 11.0 {
				t.Errorf("%v blocks for %v rows: %s", n, plan["Actual Rows"], q.text)
			}
		}
	}
}

// testCockroachVersion makes PostgreSQL report a CockroachDB version string, and checks which settings the store then
// applies.
func testCockroachVersion(t *testing.T, server *postgres.Server) {
	url := server.Empty(t) + ",pg_catalog" // appended to the search_path at the end of the URL
	if got := setting(t, mustOpen(t, url, testLevel, hot), "plan_cache_mode"); got != "force_generic_plan" {
		t.Errorf("plan_cache_mode is %s on PostgreSQL", got)
	}
	psql(t, url, "CREATE FUNCTION version() RETURNS TEXT AS $$SELECT 'CockroachDB CCL v25.2.0'$$ LANGUAGE SQL")
	if got := setting(t, mustOpen(t, url, testLevel, hot), "plan_cache_mode"); got != "force_custom_plan" {
		t.Errorf("plan_cache_mode is %s on CockroachDB", got)
	}
}

func TestClassify(t *testing.T) {
	for e, want := range map[pgconn.PgError]failure{
		{Code: "XXC02"}: busy,
		{Code: "53100"}: busy,
		{Code: "25P03"}: interrupted,
		{Code: "25P04"}: interrupted,
		{Code: "40003"}: interrupted,
		{Code: "58C00"}: interrupted,
		{Code: "0A000"}: permanent,
		{Code: "XXUUU"}: permanent,

		{Code: "XXUUU", Message: "replica unavailable: lost quorum"}: interrupted,
		{Code: "53200", SeverityUnlocalized: "FATAL"}:                interrupted,
	} {
		if got := classify(&e); got != want {
			t.Errorf("%v is of kind %d, want %d", &e, got, want)
		}
	}
	if !takenOver(&pgconn.PgError{Code: "23502", Message: `null value in column "void"`}) {
		t.Error("a takeover is not recognised without a table name")
	}
}
