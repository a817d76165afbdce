package postgres

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

// The functions in this file work on servers from StartOwn, and on their copies.

// Copy returns a stopped server with the present data of s, which must be running.
func (s *Server) Copy(t testing.TB) *Server {
	t.Helper()
	other := s.another(t)
	check(t, other.Process.CopyFrom(t.Context(), s.Process))
	return other
}

// MoveAside moves the data of a stopped server to a new one, which has another address.
func (s *Server) MoveAside(t testing.TB) *Server {
	t.Helper()
	other := s.another(t)
	check(t, os.Rename(s.Dir, other.Dir))
	return other
}

// another returns a server without data.
func (s *Server) another(t testing.TB) *Server {
	dir := filepath.Join(shortTempDir(t), "data")
	other := s.Process.At(dir)
	t.Cleanup(other.Stop)
	return &Server{url: other.URL(), Process: other, Dir: dir}
}

// Follow starts a fresh copy as a standby, and waits until it receives the primary's commits.
func (s *Server) Follow(t testing.TB, primary *Server) {
	t.Helper()
	settings := fmt.Appendf(nil, "primary_conninfo = 'user=throng host=%s'\n", primary.Dir)
	check(t, os.WriteFile(filepath.Join(s.Dir, "postgresql.auto.conf"), settings, 0o644))
	check(t, os.WriteFile(filepath.Join(s.Dir, "standby.signal"), nil, 0o644))
	check(t, s.Process.Start(t.Context()))
	const mustStream = "SELECT 1 / count(*) FROM pg_stat_replication WHERE state = 'streaming'"
	var err error
	process.Await(t.Context(), time.Minute, func() bool {
		err = primary.Process.Exec(t.Context(), mustStream)
		return err == nil
	})
	check(t, err)
}

// Promote makes a standby accept writes.
func (s *Server) Promote(t testing.TB) {
	t.Helper()
	check(t, s.Process.Exec(t.Context(), "SELECT pg_promote()"))
}

// ListURL returns a URL that lists the servers as its hosts.
func ListURL(servers ...*Server) string {
	return "postgres://throng@/postgres?host=" + hostList(servers)
}

func hostList(servers []*Server) string {
	var dirs []string
	for _, s := range servers {
		dirs = append(dirs, s.Dir)
	}
	return strings.Join(dirs, ",")
}
