package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/pgserver"
)

const connectTimeout = 10 * time.Second

// ErrAddress means that the source's address is malformed. It does not quote the address, which may
// contain a password.
var ErrAddress = errors.New("invalid database address: want USER:PASSWORD@HOST:PORT/DATABASE, " +
	"optionally starting with postgres://; percent-encode special characters in the password, " +
	"and check any parameters and the certificate files that they name")

// parseAddress parses a database URL. Like Nakama's database.address, it may omit the scheme, the
// user (root) and the database (nakama).
func parseAddress(address string) (*pgx.ConnConfig, error) {
	if !strings.Contains(address, "://") {
		address = "postgres://" + address
	}
	u, err := url.Parse(address)
	// A later "@" means that part of the password was taken for something that errors would show.
	if err != nil || u.Scheme != "postgres" && u.Scheme != "postgresql" ||
		strings.Contains(u.Path+u.RawQuery+u.Fragment, "@") {
		return nil, ErrAddress
	}
	if u.User == nil {
		u.User = url.User(cmp.Or(os.Getenv("PGUSER"), "root"))
	}
	if len(u.Path) <= 1 {
		u.Path = "/nakama"
	}
	c, err := pgx.ParseConfig(u.String())
	if err != nil {
		return nil, ErrAddress
	}
	c.ConnectTimeout = cmp.Or(c.ConnectTimeout, connectTimeout)
	c.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe // safe behind a pooler
	c.RuntimeParams["client_encoding"] = "UTF8"
	return c, nil
}

// connection is a connection to Nakama's database, which may lead through a pooler.
type connection struct {
	*pgx.Conn
	pgserver.Server
	address  *pgx.ConnConfig
	settings *pgserver.Settings
}

func connect(ctx context.Context, address *pgx.ConnConfig) (c connection, err error) {
	c = connection{address: address, settings: pgserver.NewSettings(address)}
	c.Conn, err = pgserver.Connect(ctx, c.settings, func(ctx context.Context) (*pgx.Conn, error) {
		config := address.Copy()
		_ = c.settings.BeforeConnect(ctx, config) // never fails
		return pgx.ConnectConfig(ctx, config)
	})
	if err == nil {
		if c.Server, err = pgserver.Identify(ctx, c.Conn); err != nil {
			_ = c.Close(ctx)
		}
	}
	return c, err
}

// begin begins a long transaction with the address's settings, and then the given ones.
func (c connection) begin(ctx context.Context, mode, settings string) error {
	_, err := c.Exec(ctx, c.BeginLong(mode, c.settings.SetLocal()+"; "+settings))
	return err
}

// openSnapshot connects to the source and begins a read-only transaction. Closing the connection
// ends it.
func openSnapshot(ctx context.Context, c *pgx.ConnConfig) (*pgx.Conn, error) {
	conn, err := connect(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("connect to Nakama's database: %w", err)
	}
	// With row_security off, a policy that would hide rows causes an error instead.
	mode, settings := "ISOLATION LEVEL REPEATABLE READ READ ONLY", "SET LOCAL row_security = off"
	if conn.Cockroach {
		// In CockroachDB, only a read of the past avoids conflicts with the live game's writes.
		mode, settings = "AS OF SYSTEM TIME '-1s'", ""
	}
	if err = conn.begin(ctx, mode, settings); err == nil {
		err = conn.settings.CheckSchema(ctx, conn.Conn)
	}
	if err != nil {
		_ = conn.Close(ctx)
		return nil, fmt.Errorf("begin a snapshot of Nakama's database: %w", err)
	}
	return conn.Conn, nil
}
