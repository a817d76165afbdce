package gamedb

import (
	"cmp"
	"context"
	"database/sql/driver"
	"net"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/script/gamesql"
)

// Connect opens a connection for database/sql, which Go modules use. It keeps G1 and G4, but the
// module controls the transactions and sees the driver's own errors. Without a URL, every statement
// on the connection fails with an explanation.
func (d *Database) Connect(ctx context.Context) (driver.Conn, error) {
	p := d.pool.Load()
	if p == nil {
		return noConn{}, nil
	}
	config := p.Config()
	config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe // see uncached
	config.ConnConfig.DescriptionCacheCapacity = 1
	c, err := pgserver.Connect(ctx, p.settings, stdlib.GetConnector(*config.ConnConfig,
		stdlib.OptionBeforeConnect(config.BeforeConnect),
		stdlib.OptionAfterConnect(config.AfterConnect)).Connect)
	if err != nil {
		return nil, d.unreachable(ctx, err)
	}
	return checkedConn{Conn: c.(*stdlib.Conn), database: d}, nil
}

// checkedConn rejects statements that use Nakama's tables.
type checkedConn struct {
	*stdlib.Conn
	database *Database
	prepared bool // the statement to run has a name on the server
}

// uncached makes a statement's text unique. Of pgx's modes, only CacheDescribe both accepts
// parameters of any type and is safe behind a pooler, but its cache would miss schema changes.
func (c checkedConn) uncached(text string) string {
	if c.prepared {
		return text
	}
	s := sessionOf(c.Conn.Conn().PgConn())
	s.described++
	return text + "\n-- " + strconv.Itoa(s.described)
}

func (c checkedConn) guard() *guard {
	return &guard{database: c.database, pg: c.Conn.Conn().PgConn(), language: gamesql.Go}
}

// start runs a module's SQL. Pass its result to finish.
func (c checkedConn) start(
	ctx context.Context, g *guard, text string, execute func(string) error,
) error {
	if err := gamesql.Check(ctx, c.database, text, gamesql.Go); err != nil {
		return err
	}
	if err := budget.BeginWrite(ctx); err != nil { // even a SELECT may write
		return err
	}
	ran, started := "", 0
	err := g.run(ctx, text, func(part string) error {
		ran, started = part, started+1
		return execute(part)
	})
	switch {
	case g.owns && ran == text && forbidsTransaction(err):
		if _ = g.finish(ctx, err); sessionOf(g.pg).needsPath {
			return errBare
		}
		return execute(text)
	case started > 1 && err == driver.ErrBadConn: // database/sql would repeat the earlier parts
		return cmp.Or(ctx.Err(), net.ErrClosed)
	case started == 0 && pgconn.SafeToRetry(err):
		return driver.ErrBadConn
	}
	return err
}

// finish checks the SQL that ended with err, and ends the guard's own transaction.
func (g *guard) finish(ctx context.Context, err error) error {
	if err == nil {
		err = g.check(ctx, g.owns)
	}
	if g.owns && err == nil && g.pg.TxStatus() != 'I' {
		err = g.pg.Exec(ctx, "COMMIT").Close()
	}
	if g.owns && g.pg.TxStatus() != 'I' && g.pg.Exec(ctx, "ROLLBACK").Close() != nil {
		_ = g.pg.Close(ctx)
	}
	return err
}

func (c checkedConn) ExecContext(
	ctx context.Context, text string, args []driver.NamedValue,
) (r driver.Result, err error) {
	g := c.guard()
	g.many = len(args) == 0
	err = c.start(ctx, g, text, func(part string) error {
		r, err = c.Conn.ExecContext(ctx, c.uncached(part), args)
		return err
	})
	return r, g.finish(ctx, err)
}

func (c checkedConn) QueryContext(
	ctx context.Context, text string, args []driver.NamedValue,
) (rows driver.Rows, err error) {
	g := c.guard()
	err = c.start(ctx, g, text, func(string) error {
		rows, err = c.Conn.QueryContext(ctx, c.uncached(text), args)
		return err
	})
	if err != nil || !g.needed() {
		return rows, g.finish(ctx, err)
	}
	return checkRows(rows.(*stdlib.Rows), func(err error) error { return g.finish(ctx, err) })
}

func (c checkedConn) PrepareContext(ctx context.Context, text string) (driver.Stmt, error) {
	if g := c.guard(); sessionOf(g.pg).Pooled { // only validate the statement
		err := c.start(ctx, g, text, func(string) error {
			_, err := g.pg.Prepare(ctx, "", text, nil)
			return err
		})
		return checkedStmt{unnamedStmt{}, c, text}, g.finish(ctx, err)
	}
	if err := gamesql.Check(ctx, c.database, text, gamesql.Go); err != nil {
		return nil, err
	}
	s, err := c.Conn.PrepareContext(ctx, text)
	c.prepared = true
	return checkedStmt{s, c, text}, err
}

// unnamedStmt has no state on the server. checkedStmt provides the methods that run it.
type unnamedStmt struct{ driver.Stmt }

func (unnamedStmt) NumInput() int { return -1 }
func (unnamedStmt) Close() error  { return nil }

// checkedStmt runs through its connection, which finds the prepared statement by its text.
type checkedStmt struct {
	driver.Stmt
	conn checkedConn
	text string
}

func (s checkedStmt) ExecContext(c context.Context, v []driver.NamedValue) (driver.Result, error) {
	return s.conn.ExecContext(c, s.text, v)
}

func (s checkedStmt) QueryContext(c context.Context, v []driver.NamedValue) (driver.Rows, error) {
	return s.conn.QueryContext(c, s.text, v)
}

func (c checkedConn) BeginTx(ctx context.Context, o driver.TxOptions) (driver.Tx, error) {
	tx, err := c.Conn.BeginTx(ctx, o)
	if err == nil {
		if err = c.guard().setUp(ctx); err != nil {
			_ = tx.Rollback() // a failure closes the connection
		}
	}
	return checkedTx{tx, func() error { return c.guard().check(ctx, true) }}, err
}

// checkedTx does not commit after the module has ignored a guard's error.
type checkedTx struct {
	driver.Tx
	check func() error
}

func (t checkedTx) Commit() error {
	if err := t.check(); err != nil {
		_ = t.Rollback() // a failure closes the connection
		return err
	}
	return t.Tx.Commit()
}

// noConn is the connection of a Database without a URL.
type noConn struct{}

func (noConn) Prepare(text string) (driver.Stmt, error) {
	return nil, cmp.Or[error](gamesql.FindUse(text).Explain(gamesql.Go), gamesql.ErrNone)
}
func (noConn) Begin() (driver.Tx, error)  { return nil, gamesql.ErrNone }
func (noConn) Ping(context.Context) error { return gamesql.ErrNone }
func (noConn) IsValid() bool              { return false } // a reload may set the URL
func (noConn) Close() error               { return nil }
