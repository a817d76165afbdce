// Package gamedb runs the SQL of scripts on a game's own PostgreSQL or CockroachDB database. It
// shares no connection or budget with package sql, which stores Throng's tables.
//
//	G1  A connection is used only if its role has no access to Throng's tables (access.go).
//	G2  Each call has its own transaction, and leaves no state in the session (run.go).
//	G3  No error contains the database's address, and nothing logs its password.
//	G4  A transaction that has used one of Nakama's old tables does not commit (guard.go).
//
// A Database is safe for concurrent use. It connects on demand, so a node starts without it.
// Package gamesql defines the limits.
package gamedb

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"regexp"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

// Options configures New. All fields except IsLive and Hosts are required.
type Options struct {
	Connections int           // the size of the pool
	Timeout     time.Duration // the time limit of a call, including the wait for a connection
	Protected   []string      // Throng's tables, besides the ones whose names start with throng_
	Budgets     *budget.Set
	Clock       clock.Clock
	Logger      *slog.Logger
	// IsLive reports whether an export follows this game, given the ID of its cluster and its time
	// in Unix microseconds. If it is nil, every export does.
	IsLive func(ctx context.Context, cluster string, snapshot int64) (bool, error)
	// Hosts returns the hosts at which the cluster uses its own database. If the URL lists one of
	// them, its other hosts are skipped, because they may be former primaries.
	Hosts func() []string
}

// Database implements gamesql.Database.
type Database struct {
	options Options
	pool    atomic.Pointer[pool] // nil if there is no URL
	nextLog atomic.Int64         // when a failed connection may be logged again, in microseconds
}

type pool struct {
	*pgxpool.Pool
	url      string
	settings *pgserver.Settings
	budget   *budget.Budget
	isCopy   atomic.Bool // the database is known to be an exported copy
}

func (p *pool) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	return pgserver.Connect(ctx, p.settings, p.Acquire)
}

// New returns a Database, which fails with gamesql.ErrNone until SetURL is called.
func New(o Options) *Database { return &Database{options: o} }

// SetURL selects the database for later calls, or none if the URL is empty. It does not connect.
func (d *Database) SetURL(url string) (err error) {
	var next *pool
	if current := d.pool.Load(); current != nil && current.url == url {
		return nil
	}
	if url != "" {
		if next, err = d.open(url); err != nil {
			return err
		}
	}
	if old := d.pool.Swap(next); old != nil {
		go old.Close() // Close can block on running calls or on an unresponsive database
	}
	return nil
}

// Close closes the connections in the background.
func (d *Database) Close() { _ = d.SetURL("") }

var wantsPrimary = regexp.MustCompile(`target_session_attrs=(read-write|primary)`)

func (d *Database) open(url string) (*pool, error) {
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		if e, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
			e.ConnString = "script_sql_url" // pgx may fail to redact a malformed URL
		}
		return nil, err
	}
	o, conn := &d.options, c.ConnConfig
	conn.ConnectTimeout = cmp.Or(conn.ConnectTimeout, 2*time.Second)
	conn.MaxProtocolMessageBodyLen = gamesql.BytesMax
	conn.DefaultQueryExecMode = pgx.QueryExecModeExec // poolers reject named statements
	conn.RuntimeParams["client_encoding"] = "UTF8"
	findsPrimary := len(pgserver.Hosts(&conn.Config)) > 1 &&
		(!strings.Contains(url, "target_session_attrs=") || wantsPrimary.MatchString(url))
	if findsPrimary && conn.ValidateConnect == nil {
		conn.ValidateConnect = pgconn.ValidateConnectTargetSessionAttrsReadWrite
	}
	// discard instead of queuing
	conn.OnNotification = func(*pgconn.PgConn, *pgconn.Notification) {}
	c.MaxConns, c.PingTimeout = int32(o.Connections), conn.ConnectTimeout
	// Replace connections regularly, to notice changed privileges and database failovers.
	c.MaxConnLifetime, c.MaxConnLifetimeJitter = time.Minute, 10*time.Second
	p := &pool{url: url, settings: pgserver.NewSettings(conn), budget: o.Budgets.Get(budget.Options{
		Name: "game database", Running: o.Connections, Wait: 2 * time.Second, Stall: time.Second})}
	c.BeforeConnect = func(ctx context.Context, c *pgx.ConnConfig) error {
		if findsPrimary && o.Hosts != nil {
			pgserver.KeepHosts(&c.Config, o.Hosts()...)
		}
		return p.settings.BeforeConnect(ctx, c)
	}
	c.AfterConnect = func(ctx context.Context, c *pgx.Conn) error {
		err := d.inspect(ctx, c, p.settings)
		if err != nil {
			_ = c.Close(ctx) // package stdlib would leave it open
		}
		return err
	}
	p.Pool, err = pgxpool.NewWithConfig(context.Background(), c)
	return p, err
}

// Run implements gamesql.Database.
func (d *Database) Run(ctx context.Context, s gamesql.Statement) (r gamesql.Result, err error) {
	p := d.pool.Load()
	if p == nil {
		return r, gamesql.ErrNone
	}
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	err = p.budget.Do(ctx, func() error {
		r, err = d.retry(ctx, p, s)
		return err
	})
	return r, err
}

// attemptsMax is how often a statement is tried if it conflicts with other transactions.
const attemptsMax = 5

// retry runs a statement, and repeats it after a failure that changed nothing and may not recur.
func (d *Database) retry(
	ctx context.Context, p *pool, s gamesql.Statement,
) (gamesql.Result, error) {
	for n, bare := 1, false; ; n++ {
		conn, err := p.acquire(ctx)
		if err != nil {
			return gamesql.Result{}, d.unreachable(ctx, err)
		}
		a := attempt{Statement: s, database: d, conn: conn.Conn(), bare: bare}
		err = a.run(ctx)
		conn.Release()
		again := n < attemptsMax && !a.mayHaveCommitted && ctx.Err() == nil
		switch {
		case err == nil:
			return a.result, nil
		case again && !a.began:
			p.Reset() // the server has probably closed the other connections too
		case again && forbidsTransaction(err):
			bare = true
		case again && isConflict(err):
		default:
			return gamesql.Result{}, d.explain(ctx, err, a.mayHaveCommitted)
		}
	}
}

// unreachable logs why there is no connection, and returns an error for the script.
func (d *Database) unreachable(ctx context.Context, cause error) error {
	if e, ok := errors.AsType[*pgconn.ConnectError](cause); ok {
		cause = e.Unwrap()
	}
	now, next := d.options.Clock.Micros(), d.nextLog.Load()
	if now >= next && ctx.Err() != context.Canceled &&
		d.nextLog.CompareAndSwap(next, now+(10*time.Second).Microseconds()) {
		d.options.Logger.Error("cannot use the database in script_sql_url", "error", cause)
	}
	if errors.Is(cause, errAccess) {
		return errAccess
	}
	return &fault.Error{Code: fault.Unavailable, Retry: time.Second,
		Message: "cannot connect to the game's database (script_sql_url); see the server log"}
}
