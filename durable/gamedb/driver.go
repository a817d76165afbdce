package gamedb

import (
	"cmp"
	"context"
	"database/sql/driver"
	"regexp"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/thronggrid/throng/grid/script/gamesql"
)

// Connect opens a connection for database/sql, which Go modules use. It keeps G1, but the module
// controls the transactions and sees the driver's own errors. Without a URL, every statement on the
// connection fails with an explanation.
func (d *Database) Connect(ctx context.Context) (driver.Conn, error) {
	p := d.pool.Load()
	if p == nil {
		return noConn{}, nil
	}
	config := p.Config().ConnConfig
	config.DefaultQueryExecMode = pgx.QueryExecModeDescribeExec // parameters may have any type
	c, err := stdlib.GetConnector(*config, stdlib.OptionAfterConnect(d.inspect)).Connect(ctx)
	if err != nil {
		return nil, d.unreachable(ctx, err)
	}
	return checkedConn{c.(*stdlib.Conn), d}, nil
}

// checkedConn rejects statements that were written for Nakama's tables.
type checkedConn struct {
	*stdlib.Conn
	database *Database
}

var (
	reads  = regexp.MustCompile(`(?is)^(\s|\(|/\*.*?\*/|--[^\n]*)*(select|with)\b`)
	writes = regexp.MustCompile(`(?i)\b(insert|update|delete|merge|truncate)\b`)
)

func (c checkedConn) check(ctx context.Context, text string) error {
	err := gamesql.CheckTables(text)
	if err != nil && reads.MatchString(text) && !writes.MatchString(text) &&
		c.database.IsCopy(ctx) {
		return nil
	}
	return err
}

func (c checkedConn) PrepareContext(ctx context.Context, text string) (driver.Stmt, error) {
	if err := c.check(ctx, text); err != nil {
		return nil, err
	}
	return c.Conn.PrepareContext(ctx, text)
}

func (c checkedConn) ExecContext(
	ctx context.Context, text string, args []driver.NamedValue,
) (driver.Result, error) {
	if err := c.check(ctx, text); err != nil {
		return nil, err
	}
	return c.Conn.ExecContext(ctx, text, args)
}

func (c checkedConn) QueryContext(
	ctx context.Context, text string, args []driver.NamedValue,
) (driver.Rows, error) {
	if err := c.check(ctx, text); err != nil {
		return nil, err
	}
	return c.Conn.QueryContext(ctx, text, args)
}

// noConn is the connection of a Database without a URL.
type noConn struct{}

func (noConn) Prepare(text string) (driver.Stmt, error) {
	return nil, cmp.Or[error](gamesql.CheckTables(text), gamesql.ErrNone)
}
func (noConn) Begin() (driver.Tx, error)  { return nil, gamesql.ErrNone }
func (noConn) Ping(context.Context) error { return gamesql.ErrNone }
func (noConn) IsValid() bool              { return false } // a reload may set the URL
func (noConn) Close() error               { return nil }
