package sql

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid"
)

// Check tries what a node needs of the database, in a transaction that it rolls back, and describes
// the database. It needs no owner.
func (s *Store) Check(ctx context.Context) (found string, err error) {
	existing, err := s.preflight(ctx)
	if err != nil {
		return "", withRemedy(err)
	}
	is, err := s.Status(ctx)
	if err = cmp.Or(err, s.checkSchema(ctx, false), s.checkPrivate(ctx)); err != nil {
		return "", withRemedy(err)
	}
	conn, err := s.pool.acquire(ctx)
	if err != nil {
		return "", err
	}
	defer s.pool.release(conn)
	state, names, missing := stateOf(conn), s.tableNames(), false
	// A pooler in statement mode refuses a transaction that outlasts a round trip.
	if _, err := conn.Exec(ctx, "BEGIN ISOLATION LEVEL SERIALIZABLE"); err != nil {
		return "", err
	}
	statements := []string{state.setup}
	if state.Cockroach {
		statements = append(statements, pgserver.KeepDDLInTransaction)
	}
	for _, name := range names {
		if slices.Contains(existing, name) {
			statements = append(statements, fmt.Sprintf(useTable, quote(name)))
		} else {
			missing = true
		}
	}
	if missing {
		statements = append(statements, "CREATE TABLE throng_check (n BIGINT PRIMARY KEY)")
	}
	// One message, so that the locks do not last for a round trip.
	if _, err := conn.Exec(ctx, strings.Join(append(statements, "ROLLBACK"), "; ")); err != nil {
		return "", withRemedy(err)
	}
	found = fmt.Sprintf("%v, not used by a cluster yet", state.Server)
	if is.Cluster != (grid.ID{}) {
		found = fmt.Sprintf("%v, used by the cluster %v", state.Server, is.Cluster)
	}
	return found, nil
}

// useTable needs all privileges that a node needs, and touches no row.
const useTable = "INSERT INTO %s SELECT * FROM %[1]s WHERE FALSE; DELETE FROM %[1]s WHERE FALSE; " +
	"SELECT 1 FROM %[1]s WHERE FALSE FOR UPDATE"
