package gamedb

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
)

// Check runs a statement as a script would, and describes the database. Its error is for operators,
// and may contain the address. SetURL must have selected a database. Throng's own database, if
// there is one, may not have its tables yet, so its URL is compared too.
func (d *Database) Check(ctx context.Context, throngURL string) (found string, err error) {
	login := func(c *pgconn.Config) [4]any { return [...]any{c.Host, c.Port, c.Database, c.User} }
	if c, err := pgconn.ParseConfig(throngURL); throngURL != "" && err == nil &&
		login(c) == login(&d.pool.Load().Config().ConnConfig.Config) {
		return "", errAccess
	}
	conn, err := d.pool.Load().acquire(ctx)
	if err != nil {
		return "", err
	}
	defer conn.Release()
	ctx, cancel := context.WithTimeout(ctx, d.options.Timeout)
	defer cancel()
	s := sessionOf(conn.Conn().PgConn())
	if _, err := conn.Exec(ctx, "BEGIN"+s.setup); err != nil {
		return "", err
	}
	err = d.pool.Load().settings.CheckSchema(ctx, conn.Conn())
	if _, ended := conn.Exec(ctx, "ROLLBACK"); err != nil || ended != nil {
		return "", cmp.Or(err, ended)
	}
	a := attempt{database: d, conn: conn.Conn(), WantsRows: true,
		Text: "SELECT current_schema()::text, current_setting('transaction_read_only'), " +
			"has_schema_privilege(current_schema(), 'CREATE')"}
	if err := a.run(ctx); err != nil {
		return "", err
	}
	row := a.result.Cells
	found = fmt.Sprintf("%v, in the schema %v", s.Server, row[0].Value())
	if row[1].Value() == "on" {
		return "", pgserver.ErrReadOnly
	} else if row[2].Value() == false {
		found += ", where the role cannot create tables"
	}
	return found, nil
}

// Ping makes one round trip to the database that SetURL has selected.
func (d *Database) Ping(ctx context.Context) error { return d.pool.Load().Ping(ctx) }
