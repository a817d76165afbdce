package sql

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/durable/pgserver"
)

// No stored value can tell a database from a fresh copy of it. A server's ID is therefore made of
// what is not copied: the time at which the server started, and the names of the database and the
// schema. A direct connection is checked once. A pooler may switch servers under a connection, so
// there the first round trip of each transaction includes a check.
const (
	runningDatabase = `(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::BIGINT ` +
		`|| '/' || current_database()`
	selectNames = `SELECT version(), current_database(), coalesce(current_schema(), '')`
	selectRun   = `SELECT ` + runningDatabase + `, ` +
		`to_char(pg_postmaster_start_time() AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS"Z"'), ` +
		`host(inet_server_addr()) || ':' || inet_server_port()`
	// CockroachDB's nodes start at different times, but share one history. Its public catalog has
	// no ID of the cluster, so the database's number must do.
	selectDatabaseOID = `SELECT oid FROM pg_catalog.pg_database WHERE datname = current_database()`

	// guardFormat fails with otherServer, so that the statements sent with it do not run.
	guardFormat = `(CASE WHEN ` + runningDatabase + ` = %s THEN 'true' ` +
		`ELSE '` + otherServer + `' END)::BOOLEAN`
	otherServer = "the cluster does not use this database server"
)

// changeWait is how long transactions wait for the cluster to move to another server. After that
// they fail at once.
const changeWait = 3 * time.Second

var errOtherServer = errors.New(otherServer)

// identity describes the server at the other end of a connection.
type identity struct {
	id       string
	database string
	started  string // as a UTC timestamp; empty on CockroachDB
	address  string // the server's own TCP address, if it has one
	guard    string // an expression that fails on any other server; empty on CockroachDB
}

const identityKey = "throng.identity"

func identityOf(c *pgconn.PgConn) identity {
	is, _ := c.CustomData()[identityKey].(identity) // there is none without Options.Admits
	return is
}

// UseServer limits the store's connections to the server with the given Server.ID.
func (s *Store) UseServer(id string) {
	was := s.pool.pinned.Swap(&id)
	if was != nil && *was == id {
		return
	}
	s.pool.conns.Reset()
	if was == nil { // the tables may have been set up on another server
		s.stored.Store(nil)
	}
}

// Refusals signals that a transaction is waiting for the cluster to move to another server.
func (s *Store) Refusals() <-chan struct{} { return s.refusals }

// acquire waits for a connection on which transactions may run.
func (s *Store) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	conn, err := s.pool.acquire(ctx)
	if err == nil && !s.admits(stateOf(conn).serverID) {
		s.pool.release(conn)
		return nil, errOtherServer
	}
	return conn, err
}

func (s *Store) admits(server string) bool {
	return s.options.Admits == nil || s.options.Admits(server)
}

// noteRefusal signals Refusals, and returns the time in µs until which the transaction should wait.
func (s *Store) noteRefusal() int64 {
	now := s.options.Clock.Micros()
	until := s.waitUntil.Load()
	if until == 0 {
		until = now + changeWait.Microseconds()
		s.waitUntil.Store(until)
	}
	if now < until {
		select {
		case s.refusals <- struct{}{}:
		default:
		}
	}
	return until
}

// allows reports whether the pool may use a server. Before Store.UseServer it may use any, so that
// a new database can be set up.
func (p *pool) allows(server string) bool {
	pinned := p.pinned.Load()
	return pinned == nil || *pinned == server
}

// requirePinned rejects a connection to the wrong server, so that pgx tries the next host.
func (p *pool) requirePinned(ctx context.Context, c *pgconn.PgConn) error {
	if p.validate != nil {
		if err := p.validate(ctx, c); err != nil {
			return err
		}
	}
	is, err := p.identify(ctx, c, "; COMMIT")
	if err != nil {
		return fmt.Errorf("%w: %w", errHandshake, err)
	}
	if !p.allows(is.id) {
		return errOtherServer
	}
	c.CustomData()[identityKey] = is
	return nil
}

// identify begins a transaction, and asks in it which server the connection leads to. It sends the
// statements in "then" with its last round trip.
func (p *pool) identify(ctx context.Context, c *pgconn.PgConn, then string) (identity, error) {
	names, err := firstRow(ctx, c, "BEGIN"+p.settings.SetLocal()+"; "+selectNames)
	if err != nil {
		return identity{}, err
	}
	version, database, schema := names[0], names[1], names[2]
	if strings.Contains(version, "CockroachDB") {
		oid, err := firstRow(ctx, c, selectDatabaseOID+then)
		if err != nil {
			return identity{}, err
		}
		return identity{id: oid[0] + "/" + database + "/" + schema, database: database}, nil
	}
	run, err := firstRow(ctx, c, selectRun+then)
	if err != nil {
		return identity{}, err
	}
	return identity{
		id:       run[0] + "/" + schema,
		database: database,
		started:  run[1],
		address:  run[2],
		guard:    fmt.Sprintf(guardFormat, pgserver.Literal(run[0])),
	}, nil
}

// firstRow runs statements in one round trip, and returns the first row of their results.
func firstRow(ctx context.Context, c *pgconn.PgConn, statements string) (row []string, err error) {
	results, err := c.Exec(ctx, statements).ReadAll()
	if err != nil {
		return nil, err
	}
	for _, result := range results {
		if len(result.Rows) > 0 {
			for _, value := range result.Rows[0] {
				row = append(row, string(value))
			}
			return row, nil
		}
	}
	return nil, errors.New("the server returned no row")
}
