package sql

import (
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

func check(t *testing.T, url string) error {
	s, err := Open(t.Context(), Options{URL: url, Tables: []*record.Table{hot}, Clock: clock.Real(),
		Random: rand.Int64N})
	must(t, err)
	defer s.Close()
	_, err = s.Check(t.Context())
	return err
}

func testWrongSchema(t *testing.T, server *postgres.Server) {
	psql(t, server.URL(), "CREATE DATABASE paths")
	direct := server.URL() + "&dbname=paths"
	pooled := server.Bouncer(t, "ignore_startup_parameters=search_path,options").URL() + "&dbname=paths"
	psql(t, direct, "CREATE SCHEMA game", `CREATE SCHEMA "My, Game"`)
	wrong := map[string]string{pooled + "&search_path=game": "ignores",
		pooled + "&options=-csearch_path%3Dgame": "ignores", direct + "&search_path=typo,public": `"typo"; create`}
	for url, want := range wrong {
		s, err := open(t, url, testLevel, hot)
		wantError(t, err, want)
		_, err = s.Status(t.Context()) // a restore must not take the database for empty
		wantError(t, err, want)
	}
	restored := server.Bouncer(t, "default_pool_size=1").URL()
	psql(t, restored, "SELECT set_config('search_path', '', false)") // as pg_restore does
	wantError(t, check(t, restored), "restart the pooler")
	wantError(t, check(t, server.Bouncer(t, "pool_mode=statement").URL()+"&dbname=paths"), "statement pooling")
	for _, path := range []string{"GAME", "%22My,%20Game%22,public", "%22$user%22,public"} {
		must(t, check(t, direct+"&search_path="+path))
	}
	if n := psql(t, direct, countTables); n != "0" {
		t.Errorf("%s tables were created in public", n)
	}
	// An earlier release has put its tables there.
	must(t, putHot(mustOpen(t, pooled+"&search_path=public", testLevel, hot), 1))
	for url, want := range wrong {
		must(t, checkHot(mustOpen(t, url, testLevel, hot), 1))
		wantError(t, check(t, url), want)
	}
}

func testPublicRoles(t *testing.T, server *postgres.Server) {
	psql(t, server.URL(), "CREATE DATABASE hosted", "CREATE ROLE anon", "CREATE ROLE analyst")
	url := server.URL() + "&dbname=hosted"
	psql(t, url, "ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon, analyst, PUBLIC")
	s, log := mustOpen(t, url, testLevel, hot), new(strings.Builder)
	got := psql(t, url, "SELECT string_agg(DISTINCT grantee, ' ') FROM information_schema.table_privileges "+
		"WHERE table_schema = 'public'")
	if must(t, check(t, url)); got != "analyst throng" {
		t.Errorf("the new tables are open to %s", got)
	}
	psql(t, url, "GRANT SELECT (doc) ON hot TO anon")
	wantError(t, check(t, url), "(anon)")
	s.options.Logger = slog.New(slog.NewTextHandler(log, nil))
	if must(t, s.Remigrate(t.Context())); !strings.Contains(log.String(), "anon") {
		t.Errorf("the log is %q", log)
	}
}
