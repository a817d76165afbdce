package sql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/durable/pgserver"
)

// Defaults that the URL can override.
const (
	// connectTimeout is short, because the URL's next host is tried only after it.
	connectTimeout = 2 * time.Second
	// idleTimeout closes connections left over from a burst, so that other nodes can use the
	// capacity.
	idleTimeout = time.Minute
	// pingAfter is how long a connection may be idle before it costs a round trip to check it. A
	// node's heartbeat keeps one connection fresher than that.
	pingAfter = 2 * time.Second
)

// openPool configures a pool from the URL. It does not connect yet.
func openPool(ctx context.Context, o *Options) (*pool, error) {
	c, err := parseURL(o.URL)
	if err != nil {
		return nil, err
	}
	given := func(parameter string) bool { return strings.Contains(o.URL, parameter+"=") }
	conn := c.ConnConfig
	conn.ConnectTimeout = cmp.Or(conn.ConnectTimeout, connectTimeout)
	if o.LookUp != nil {
		conn.LookupFunc = o.LookUp
	}
	// After a failover, idle connections may lead to a machine that no longer responds.
	c.PingTimeout = cmp.Or(c.PingTimeout, conn.ConnectTimeout)
	c.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > pingAfter
	}
	if !given("pool_max_conns") {
		c.MaxConns = connectionsMax
	}
	if !given("pool_max_conn_idle_time") {
		c.MaxConnIdleTime = idleTimeout
	}
	urlChoosesServers := conn.ValidateConnect != nil || given("target_session_attrs")
	if !urlChoosesServers && !o.AllowStandby {
		conn.ValidateConnect = requireWritable
	}
	p := &pool{clock: o.Clock, log: o.Logger, permits: make(chan struct{}, c.MaxConns),
		keepNames: given("default_query_exec_mode"), settings: pgserver.NewSettings(conn),
		fixed: given("pool_max_conns")}
	p.adjust(1)
	if o.Admits != nil {
		p.validate = conn.ValidateConnect
		conn.ValidateConnect = p.requirePinned
	}
	// A non-default query mode in the URL suggests a connection pooler. In that case always use
	// pgx's cache_describe mode, because the other non-default modes cannot encode our arguments.
	p.unnamed.Store(conn.DefaultQueryExecMode != pgx.QueryExecModeCacheStatement)
	c.BeforeConnect = p.beforeConnect
	c.AfterConnect = p.afterConnect
	keepOpen := conn.OnPgError
	conn.OnPgError = func(c *pgconn.PgConn, e *pgconn.PgError) bool {
		if isReadOnly(e) && c.CustomData()[stateKey] != nil {
			// The server has become read-only, as after a failover. Drop all connections, since
			// they lead to the same server.
			p.conns.Reset()
		}
		return keepOpen(c, e)
	}
	if p.conns, err = pgxpool.NewWithConfig(ctx, c); err != nil {
		return nil, fmt.Errorf("connect to the database: %w", err)
	}
	return p, nil
}

// errHandshake marks a connection that the server accepted but that failed its first query.
var errHandshake = errors.New("check whether the server accepts writes")

// requireWritable rejects standbys and read-only databases, so that pgx tries the next host.
func requireWritable(ctx context.Context, c *pgconn.PgConn) error {
	err := pgconn.ValidateConnectTargetSessionAttrsReadWrite(ctx, c)
	switch {
	case errors.Is(err, pgconn.ErrReadOnlyConnection):
		return pgserver.ErrReadOnly
	case err != nil:
		return fmt.Errorf("%w: %w", errHandshake, err)
	}
	return nil
}

func parseURL(url string) (*pgxpool.Config, error) {
	c, err := pgxpool.ParseConfig(url)
	if err != nil {
		if e, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
			e.ConnString = "the URL" // pgx may fail to redact the password in a malformed URL
		}
		return nil, fmt.Errorf("the address of the database: %w", err)
	}
	return c, nil
}

// ReloadCredentials makes new connections use the user, password and TLS files of a URL, which
// must name the same database. Open connections are kept, so a wrong password does not cause an
// outage at once.
func (s *Store) ReloadCredentials(url string) error {
	c, err := parseURL(url)
	if err != nil {
		return err
	}
	was := s.pool.conns.Config().ConnConfig
	now := c.ConnConfig
	isSameDatabase := now.Host == was.Host && now.Port == was.Port && now.Database == was.Database
	if url == "" || !isSameDatabase {
		return errors.New("the database's host, port and name change only with a restart")
	}
	s.pool.credentials.Store(now)
	return nil
}
