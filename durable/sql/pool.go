package sql

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/core/clock"
)

// pool wraps pgxpool and lowers its limit while the server refuses more connections. Callers then
// wait for an existing connection, whereas pgxpool alone would try to open a new one for each
// caller.
type pool struct {
	conns *pgxpool.Pool
	clock clock.Clock
	log   *slog.Logger

	credentials atomic.Pointer[pgx.ConnConfig] // set by ReloadCredentials; otherwise nil
	pinned      atomic.Pointer[string]         // set by UseServer; otherwise nil
	validate    pgconn.ValidateConnectFunc     // the URL's condition for a server, or nil

	// permits is a semaphore that limits the connections in use. To lower the limit, the pool holds
	// some permits itself.
	permits  chan struct{}
	withheld atomic.Int32 // permits held because the server has refused a connection
	reserved atomic.Int32 // permits held because the database is near
	fixed    bool         // the URL sets the pool's size

	latency latency
	batches atomic.Int32 // the number of batches in flight that the latency calls for

	// These flags record what earlier connections detected about the server. See connect.go.
	cockroach atomic.Bool
	unnamed   atomic.Bool // prepared statements must not have names

	keepNames bool // the URL asks for named statements even behind a pooler
	settings  *pgserver.Settings
}

// shrinkFor is how long the pool lowers its connection limit by one after the server has refused a
// connection.
const shrinkFor = 2 * time.Second

// size returns how many connections may be in use at the moment.
func (p *pool) size() int {
	return max(1, cap(p.permits)-int(p.withheld.Load()+p.reserved.Load()))
}

// acquire waits for a connection, which must be returned with release.
func (p *pool) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	for {
		select {
		case p.permits <- struct{}{}:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
		conn, err := p.connect(ctx)
		if err == nil {
			return conn, nil
		}
		if classify(err) != full || !p.withhold(err) {
			<-p.permits
			return nil, err
		}
	}
}

// withhold shrinks the pool by keeping the caller's semaphore permit for shrinkFor. It returns
// false if that would leave no permits.
func (p *pool) withhold(cause error) bool {
	n := int(p.withheld.Add(1))
	if n+int(p.reserved.Load()) >= cap(p.permits) {
		p.withheld.Add(-1)
		return false
	}
	if n == 1 {
		p.log.Warn("the database accepts no more connections, so requests wait for the open "+
			"ones; raise its limit or lower pool_max_conns", "error", cause)
	}
	p.clock.AfterFunc(shrinkFor, func() {
		p.withheld.Add(-1)
		<-p.permits
	})
	return true
}

func (p *pool) release(conn *pgxpool.Conn) {
	conn.Release()
	<-p.permits
}

// with runs the callback on a pooled connection, for a single statement outside a record
// transaction.
func (p *pool) with(ctx context.Context, f func(*pgx.Conn) error) error {
	conn, err := p.acquire(ctx)
	if err != nil {
		return err
	}
	defer p.release(conn)
	state := stateOf(conn)
	var begin string
	switch {
	case state.setupFirst:
		begin = "BEGIN; " + state.setup
	case state.guard != "":
		begin = "BEGIN; SELECT " + state.guard
	default:
		return f(conn.Conn())
	}
	if state.Cockroach {
		begin += "; " + pgserver.KeepDDLInTransaction
	}
	if _, err := conn.Exec(ctx, begin); err != nil {
		return err
	}
	err = f(conn.Conn())
	_, ended := conn.Exec(ctx, "COMMIT") // rolls back if the statement failed
	return errors.Join(err, ended)
}

// Exec runs a statement in a transaction of its own.
func (p *pool) Exec(
	ctx context.Context, statement string, args ...any,
) (tag pgconn.CommandTag, err error) {
	err = p.with(ctx, func(c *pgx.Conn) error {
		tag, err = c.Exec(ctx, statement, args...)
		return err
	})
	return tag, err
}

// QueryRow returns a handle to a query's first row. The query does not run until Scan is called on
// the handle.
func (p *pool) QueryRow(ctx context.Context, query string, args ...any) pgx.Row {
	return lazyRow(func(into ...any) error {
		return p.with(ctx, func(c *pgx.Conn) error {
			return c.QueryRow(ctx, query, args...).Scan(into...)
		})
	})
}

type lazyRow func(into ...any) error

// Scan implements pgx.Row.
func (r lazyRow) Scan(into ...any) error { return r(into...) }

// queryAll returns all rows of a query.
func queryAll[T any](
	ctx context.Context, p *pool, convert pgx.RowToFunc[T], query string, args ...any,
) (all []T, err error) {
	err = p.with(ctx, func(c *pgx.Conn) error {
		rows, _ := c.Query(ctx, query, args...) // CollectRows returns the error
		all, err = pgx.CollectRows(rows, convert)
		return err
	})
	return all, err
}
