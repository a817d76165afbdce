// Package postgres provides a real database for tests. It starts a PostgreSQL server, unless
// THRONG_TEST_SQL_URL points to an existing PostgreSQL or CockroachDB server.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/postgres"
)

// Server is a database server.
type Server struct {
	// Process is the server process, and Dir is its data and socket directory. Only StartOwn sets
	// them.
	Process *postgres.Server
	Dir     string

	url string
}

// Start returns the database server named by THRONG_TEST_SQL_URL. If that is unset, it starts a
// PostgreSQL server for the duration of the test.
func Start(t testing.TB) *Server {
	t.Helper()
	if named := os.Getenv("THRONG_TEST_SQL_URL"); named != "" {
		return &Server{url: named}
	}
	return StartOwn(t)
}

// StartOwn starts a private PostgreSQL server, which the test may reconfigure or stop. It ignores
// THRONG_TEST_SQL_URL.
func StartOwn(t testing.TB) *Server {
	t.Helper()
	needs.Met(t, nil) // not a quick test
	dir := shortTempDir(t)
	server, err := openNew(t.Context(), dir)
	if errors.Is(err, postgres.ErrMissing) {
		needs.Met(t, err)
	}
	check(t, err)
	t.Cleanup(server.Stop)
	return &Server{url: server.URL(), Process: server, Dir: filepath.Join(dir, "data")}
}

// shortTempDir returns a directory whose path is short enough for a Unix socket.
func shortTempDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "throng-postgres-")
	check(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	check(t, os.Chmod(dir, 0o711)) // under root, standbys and poolers run as another user
	return dir
}

// StartStandby starts a private server that accepts no writes.
func StartStandby(t testing.TB) *Server {
	s := StartOwn(t)
	s.Process.Stop()
	check(t, os.WriteFile(filepath.Join(s.Dir, "standby.signal"), nil, 0o644))
	check(t, s.Process.Start(t.Context()))
	return s
}

// URL returns the address of the server's default database.
func (s *Server) URL() string { return s.url }

// Empty returns the URL of a new, empty schema, which is dropped when the test ends.
func (s *Server) Empty(t testing.TB) string {
	t.Helper()
	name := fmt.Sprintf("t%x", rand.Uint64()) // several Servers can share one database
	s.exec(t, "CREATE SCHEMA "+name)
	t.Cleanup(func() { s.exec(t, "DROP SCHEMA "+name+" CASCADE") })
	u, err := url.Parse(s.url)
	check(t, err)
	q := u.Query()
	q.Set("search_path", name)
	u.RawQuery = q.Encode()
	return u.String()
}

func (s *Server) exec(t testing.TB, statement string) {
	t.Helper()
	conn, err := pgx.Connect(context.Background(), s.url)
	if err == nil {
		_, err = conn.Exec(context.Background(), statement)
		_ = conn.Close(context.Background())
	}
	if err != nil {
		t.Errorf("%s: %v", statement, err)
	}
}
