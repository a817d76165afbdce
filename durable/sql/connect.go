package sql

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/thronggrid/throng/durable/pgserver"
)

// connState is the state that this package attaches to each database connection.
type connState struct {
	pgserver.Server
	id      [16]byte
	number  int64 // number of the last write transaction
	cleaned int64 // throng_commits rows up to this transaction number are deleted

	// setup is SQL that applies our settings for the duration of one transaction. It is used behind
	// a connection pooler, which shares server sessions between clients. Settings on the session
	// would leak to other clients, and might be missing in our next transaction.
	setup string
	// setupFirst is true if the setup SQL sets search_path. It must then run before any other
	// statement is prepared.
	setupFirst bool

	serverID string // the Server.ID that the connection was opened for
	guard    string // behind a pooler, the part of setup that fails on any other server
}

const stateKey = "throng"

func stateOf(c *pgxpool.Conn) *connState {
	return c.Conn().PgConn().CustomData()[stateKey].(*connState)
}

func serverOf(c *pgx.Conn) pgserver.Server {
	return c.PgConn().CustomData()[stateKey].(*connState).Server
}

// plannerSettings returns settings that make PostgreSQL use indexes and plan each statement once.
// By default PostgreSQL scans small tables sequentially, and a serializable transaction that has
// done so conflicts with every writer of the table.
//
// Sorting is off so that a page is always read in index order. A plan that is made once assumes a
// list of average length, and would otherwise read and sort all of a long list for every page.
//
// The settings also turn off JIT compilation. Disabling sequential scans inflates the estimated
// cost of any that remain necessary, and the high cost would trigger JIT.
func plannerSettings() map[string]string {
	return map[string]string{"plan_cache_mode": "force_generic_plan", "enable_seqscan": "off",
		"enable_hashjoin": "off", "enable_mergejoin": "off", "enable_sort": "off", "jit": "off"}
}

// errPooler makes pgx discard a new connection when a pooler such as PgBouncer is first detected.
// The connection is then reopened with settings that suit the pooler.
var errPooler = errors.New("the server is a connection pooler")

// connect takes a connection from pgx's pool. If the server turns out to be a pooler such as
// PgBouncer, connect adjusts the settings and reconnects.
func (p *pool) connect(ctx context.Context) (*pgxpool.Conn, error) {
	for {
		conn, err := pgserver.Connect(ctx, p.settings, p.conns.Acquire)
		if errors.Is(err, pgserver.ErrRejected) {
			return nil, fmt.Errorf("%w: %w", errUnusable, err)
		} else if !errors.Is(err, errPooler) {
			return conn, err
		}
	}
}

func (p *pool) beforeConnect(ctx context.Context, c *pgx.ConnConfig) error {
	if now := p.credentials.Load(); now != nil {
		c.User, c.Password = now.User, now.Password
		c.TLSConfig, c.Fallbacks = now.TLSConfig, now.Fallbacks
	}
	if p.unnamed.Load() {
		c.DefaultQueryExecMode = pgx.QueryExecModeCacheDescribe
	}
	return p.settings.BeforeConnect(ctx, c)
}

// afterConnect detects whether a new connection leads to PostgreSQL, CockroachDB or a pooler, and
// applies the matching settings.
func (p *pool) afterConnect(ctx context.Context, c *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, txTimeout) // pgx sets no deadline here
	defer cancel()
	server, err := pgserver.Identify(ctx, c)
	is := identityOf(c.PgConn())
	state := &connState{Server: server, serverID: is.id}
	if err == nil {
		err = c.QueryRow(ctx, "SELECT gen_random_uuid()", pgx.QueryExecModeExec).Scan(&state.id)
	}
	if err != nil {
		return err
	}
	named := c.Config().DefaultQueryExecMode == pgx.QueryExecModeCacheStatement
	if server.Pooled && named && !p.keepNames {
		if !p.unnamed.Swap(true) {
			p.log.Info("the database is behind a connection pooler: no session state is used")
		}
		return errPooler
	}
	settings := plannerSettings()
	if server.Cockroach {
		p.cockroach.Store(true)
		// Its generic plans cannot seek to a pagination cursor, or stop at a page's limit.
		settings = map[string]string{"plan_cache_mode": "force_custom_plan"}
	} else if err := preferLZ4(ctx, c, settings); err != nil {
		return err
	}
	if server.LocksNewTables {
		settings[pgserver.SchemaLocked] = "off"
	}
	maps.Copy(settings, p.settings.Unsent())
	if server.Pooled || !named {
		state.setup = setStatement(settings, true)
		state.guard = is.guard
		if is.guard != "" {
			state.setup += ", " + is.guard
		}
		_, state.setupFirst = settings["search_path"]
	} else {
		_, err = c.Exec(ctx, setStatement(settings, false))
	}
	c.PgConn().CustomData()[stateKey] = state
	return err
}

// preferLZ4 adds the setting that compresses large documents with LZ4, which is several times
// faster than PostgreSQL's default. It does nothing if the server has no LZ4, or if the operator
// has chosen a method.
func preferLZ4(ctx context.Context, c *pgx.Conn, settings map[string]string) error {
	const name = "default_toast_compression"
	found, err := c.Exec(ctx, "SELECT FROM pg_settings WHERE name = '"+name+
		"' AND source = 'default' AND 'lz4' = ANY (enumvals)")
	if found.RowsAffected() > 0 {
		settings[name] = "lz4"
	}
	return err
}

// setStatement returns a statement that applies settings to the session, or if local is true, to
// the current transaction.
func setStatement(settings map[string]string, local bool) string {
	var calls []string
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		calls = append(calls, fmt.Sprintf("set_config(%s, %s, %t)",
			pgserver.Literal(name), pgserver.Literal(settings[name]), local))
	}
	return "SELECT " + strings.Join(calls, ", ")
}
