package postgres

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
)

// Local is a server for tests that use PostgreSQL's own tools. It is private, as with StartOwn.
type Local struct {
	url       url.URL
	databases atomic.Int64
}

// StartLocal starts a PostgreSQL server and stops it when the test ends.
func StartLocal(t testing.TB) *Local {
	t.Helper()
	u, err := url.Parse(StartOwn(t).URL())
	check(t, err)
	return &Local{url: *u}
}

// Env returns the environment variables that point PostgreSQL's clients at the server.
func (l *Local) Env() []string {
	return []string{"PGHOST=" + l.url.Query().Get("host"), "PGPORT=5432", "PGUSER=" + l.url.User.Username()}
}

// Create creates an empty database and returns its URL.
func (l *Local) Create(t testing.TB) string {
	t.Helper()
	u := l.url
	u.Path = fmt.Sprint("/db", l.databases.Add(1))
	l.run(t, "createdb", u.Path[1:])
	return u.String()
}

// Copy dumps a database, restores the dump into a new one, and returns the URL of the copy.
func (l *Local) Copy(t testing.TB, from string) string {
	t.Helper()
	dump := filepath.Join(t.TempDir(), "dump")
	to := l.Create(t)
	l.run(t, "pg_dump", "--format=custom", "--file", dump, from)
	l.run(t, "pg_restore", "--single-transaction", "--dbname", to, dump)
	return to
}

func (l *Local) run(t testing.TB, tool string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), tool, args...)
	cmd.Env = append(os.Environ(), l.Env()...)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", tool, err, out)
	}
}
