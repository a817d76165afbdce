package sql

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/pgserver"
	"github.com/thronggrid/throng/grid"
)

// Server describes a running server that accepts writes.
type Server struct {
	ID   string // differs for a copy of the database, and after a restart; see pin.go
	Host string // the element of Store.Hosts that leads to it
	Name string // for operators

	// Both are empty if Host is a Unix socket.
	Address       string   // the address of Host that leads to it
	HostAddresses []string // all addresses of Host, also those that do not answer

	Ours    bool            // it has this cluster's database, or a copy of it
	Marks   map[uint32]Mark // by node
	LastUse int64           // when the cluster last wrote to it, in µs
}

// Hosts returns the hosts of the URL.
func (s *Store) Hosts() []string { return pgserver.Hosts(&s.pool.conns.Config().ConnConfig.Config) }

// Survey connects to all hosts of the URL, outside the pool, and returns the servers that accept
// writes, in the URL's order. The error explains why the other hosts are missing.
func (s *Store) Survey(ctx context.Context) ([]Server, error) {
	if s.pool.pinned.Load() == nil { // the pool is of no use yet, and the server may be full
		s.pool.conns.Reset()
	}
	hosts := s.Hosts()
	servers := make([][]Server, len(hosts))
	errs := make([]error, len(hosts))
	var visits sync.WaitGroup
	for i, host := range hosts {
		visits.Go(func() { servers[i], errs[i] = s.surveyHost(ctx, host) })
	}
	visits.Wait()
	return slices.Concat(servers...), errors.Join(errs...)
}

// surveyHost visits each address of a host, because a name may resolve to several servers.
func (s *Store) surveyHost(ctx context.Context, host string) (servers []Server, err error) {
	ctx, cancel := s.withTimeout(ctx)
	defer cancel(nil)
	var addresses []string
	next := 0
	connect := func(ctx context.Context) (*pgx.Conn, error) {
		c := s.pool.conns.Config().ConnConfig
		if err := s.pool.beforeConnect(ctx, c); err != nil {
			return nil, err
		}
		pgserver.KeepHosts(&c.Config, host)
		c.ValidateConnect = requireWritable
		c.DefaultQueryExecMode = pgx.QueryExecModeExec // the host may be a pooler
		c.LookupFunc = lookUpOne(c.LookupFunc, &addresses, next)
		return pgx.ConnectConfig(ctx, c)
	}
	var errs []error
	for ; next == 0 || next < len(addresses); next++ {
		conn, err := pgserver.Connect(ctx, s.pool.settings, connect)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		server, err := s.describe(ctx, conn, host)
		_ = conn.Close(ctx) // nothing was written
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", host, err))
			continue
		}
		if len(addresses) > 0 {
			server.Address = addresses[next]
			server.HostAddresses = addresses
		}
		servers = append(servers, server)
	}
	return servers, errors.Join(errs...)
}

// lookUpOne returns a resolver that yields only the address with the given index. It fills in all
// addresses if they are not known yet.
func lookUpOne(lookUp pgconn.LookupFunc, all *[]string, index int) pgconn.LookupFunc {
	return func(ctx context.Context, name string) (_ []string, err error) {
		if len(*all) == 0 {
			*all, err = lookUp(ctx, name)
		}
		if index >= len(*all) {
			return nil, err
		}
		return (*all)[index : index+1], nil
	}
}

// describe reads a server's identity and marks.
func (s *Store) describe(ctx context.Context, c *pgx.Conn, host string) (Server, error) {
	// One transaction, so that a pooler cannot mix the answers of two servers.
	is, err := s.pool.identify(ctx, c.PgConn(), "")
	if err != nil {
		return Server{}, err
	}
	server := Server{ID: is.id, Host: host, Name: is.name(host), Marks: map[uint32]Mark{}}
	err = s.readUse(ctx, c, &server)
	// Missing tables and privileges are reported by the migration, with their remedies.
	if err != nil && !errors.Is(err, pgx.ErrNoRows) && classify(err) != permanent {
		return server, err
	}
	_, err = c.Exec(ctx, "ROLLBACK")
	return server, err
}

// readUse fills in what this cluster has written to a server.
func (s *Store) readUse(ctx context.Context, c *pgx.Conn, server *Server) error {
	var cluster, id grid.ID
	err := c.QueryRow(ctx, "SELECT cluster, id FROM throng_owner").Scan(&cluster, &id)
	if err != nil {
		return err
	}
	expected := s.expectedID()
	hasExpectedID := expected == grid.ID{} || expected == id
	server.Ours = cluster == *s.owner.Load() && hasExpectedID
	if err := c.QueryRow(ctx, selectLastUse).Scan(&server.LastUse); err != nil {
		return err
	}
	var node uint32
	var mark Mark
	var latest int64
	rows, _ := c.Query(ctx, selectMarks, cluster.String()) // ForEachRow returns the error
	_, err = pgx.ForEachRow(rows, []any{&node, &mark.Number, &mark.At}, func() error {
		server.Marks[node] = mark
		latest = max(latest, mark.At)
		return nil
	})
	if latest != 0 { // more exact than the heartbeat, and by the nodes' clocks
		server.LastUse = latest
	}
	return err
}

// name describes a server so that an operator can tell it from another one behind the same host.
func (is identity) name(host string) string {
	name := host + "/" + is.database
	switch {
	case is.started == "":
		return name
	case is.address == "" || is.address == host:
		return fmt.Sprintf("%s (started %s)", name, is.started)
	}
	return fmt.Sprintf("%s (at %s, started %s)", name, is.address, is.started)
}
