package sql

import (
	"strings"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/record"
)

// timeoutNames selects the names of the timeouts that the server applies to a transaction.
const timeoutNames = `SELECT coalesce(string_agg(name, ' '), '') FROM pg_settings
	WHERE name ~ '^(statement|lock|idle_in_transaction_session|transaction)_timeout$'`

func TestLongTransactionsHaveNoTimeouts(t *testing.T) {
	const active = timeoutNames + " AND setting <> '0'"
	direct := postgres.StartOwn(t)
	all := psql(t, direct.URL(), timeoutNames)
	psql(t, direct.URL(), `CREATE FUNCTION refuse_timeouts() RETURNS event_trigger LANGUAGE plpgsql
		AS $f$ BEGIN ASSERT (`+active+`) = '', 'an index is built with timeouts'; END $f$`,
		`CREATE EVENT TRIGGER indexes ON ddl_command_start WHEN TAG IN ('CREATE INDEX')
		EXECUTE FUNCTION refuse_timeouts()`)
	for name, server := range map[string]*postgres.Server{"direct": direct, "pooler": direct.Bouncer(t)} {
		t.Run(name, func(t *testing.T) {
			url := server.Empty(t)
			for timeout := range strings.FieldsSeq(all) {
				url += "&" + timeout + "=1h"
			}
			s := mustOpen(t, url, testLevel, indexed)
			snapshot, err := s.NewSnapshot(t.Context())
			must(t, err)
			var got string
			for takes := range 3 {
				must(t, snapshot.tx.conn.QueryRow(t.Context(), active).Scan(&got))
				if got != "" {
					t.Errorf("after %d calls of Take, a snapshot has %s", takes, got)
				}
				must(t, snapshot.Take())
			}
			snapshot.Close()
			must(t, s.pool.QueryRow(t.Context(), active).Scan(&got))
			if got != all {
				t.Errorf("other transactions have %q, want %q", got, all)
			}
		})
	}
}

func TestSnapshotReturnsDatabaseError(t *testing.T) {
	url := postgres.StartPostgreSQL(t).Empty(t)
	snapshot, err := mustOpen(t, url, testLevel, hot).NewSnapshot(t.Context())
	must(t, err)
	defer snapshot.Close()
	psql(t, url, "DROP TABLE hot")
	must(t, snapshot.Take())
	_, err = snapshot.Scan(hot, record.Range{Limit: 1})
	wantError(t, err, "SQLSTATE 42P01")
}
