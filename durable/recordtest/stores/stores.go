// Package stores provides record stores for feature tests. The stores are in memory unless
// THRONG_TEST_STORE names a database. TestFeaturesOnADatabase sets that variable to rerun the tests
// with injected faults.
package stores

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"net/url"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/recordtest/named"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// Variable is the environment variable that holds the database URL.
const Variable = "THRONG_TEST_STORE"

// createAttempts is above 1 because injected faults can hit the creation of a schema too.
const createAttempts = 10

// New returns an empty store with the given tables.
func New(tables ...*record.Table) (record.Store, error) {
	address := os.Getenv(Variable)
	if address == "" {
		return memory.New(tables...)
	}
	u, err := url.Parse(address)
	if err != nil {
		return nil, err
	}
	ctx := context.Background()
	schema := fmt.Sprintf("s%x", rand.Uint64())
	for range createAttempts {
		if err = create(ctx, address, schema); err == nil {
			break
		}
	}
	if err != nil {
		return nil, err
	}
	q := u.Query()
	q.Set("search_path", schema)
	q.Set("pool_max_conns", "4")
	q.Set("pool_max_conn_idle_time", "1s") // free connections early: a test may open many stores
	q.Set("pool_health_check_period", "1s")
	named.SetQuery(u, q)
	return Open(ctx, u.String(), tables...)
}

// Open returns a store on the given database. Several stores can share one, like a cluster's nodes.
func Open(ctx context.Context, address string, tables ...*record.Table) (*sql.Store, error) {
	s, err := sql.Open(ctx, sql.Options{URL: address, Tables: tables, Clock: clock.Real(),
		Random: rand.Int64N})
	if err != nil {
		return nil, err
	}
	s.SetOwner(grid.ID{1})
	return s, s.Raise(ctx, math.MaxInt32) // the newest schema, as in memory
}

func create(ctx context.Context, address, schema string) error {
	conn, err := pgx.Connect(ctx, address)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, "CREATE SCHEMA IF NOT EXISTS "+schema)
	return err
}
