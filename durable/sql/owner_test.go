package sql

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// TestOwnerCopies runs the ownership check for CockroachDB on a PostgreSQL server. Writes must not read throng_owner.
// They must still fail once another cluster has taken over the database.
func TestOwnerCopies(t *testing.T) {
	table := &record.Table{Name: "writes", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	url := postgres.StartPostgreSQL(t).Empty(t) + ",pg_catalog"
	psql(t, url, "CREATE FUNCTION version() RETURNS TEXT AS $$SELECT 'CockroachDB CCL v25.2.0'$$ LANGUAGE SQL")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	put := func(s *Store) error {
		return s.Update(ctx, func(tx record.Tx) error {
			return tx.Put(table, &record.Row{Key: []record.Value{record.Uint(1)}})
		})
	}
	first := mustOpen(t, url, testLevel, table)

	locker, err := pgx.Connect(ctx, url)
	must(t, err)
	_, err = locker.Exec(ctx, "BEGIN; LOCK TABLE throng_owner")
	must(t, err)
	must(t, put(first))
	must(t, locker.Close(ctx))

	second, err := Open(ctx, Options{
		URL: url, Tables: []*record.Table{table}, Clock: clock.Real(), Random: rand.Int64N})
	must(t, err)
	t.Cleanup(second.Close)
	second.TakeOver(grid.ID{2})
	must(t, second.Raise(ctx, 1))
	must(t, put(second))
	if put(first) == nil {
		t.Error("the previous owner can still write")
	}
}
