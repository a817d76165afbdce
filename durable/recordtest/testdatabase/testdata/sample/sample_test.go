// Package sample_test has a test for each outcome that make test-database must handle.
package sample_test

import (
	"os"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	other "github.com/thronggrid/throng/durable/recordtest/testdatabase/testdata/wrapper"
)

// write creates a table, and leaves its connection open.
func write(t *testing.T, url string) {
	conn, err := pgconn.Connect(t.Context(), url)
	if err == nil {
		_, err = conn.Exec(t.Context(), "CREATE TABLE written ()").ReadAll()
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestGoodThroughAProxy(t *testing.T) {
	proxy, url := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	proxy.Up(t)
	write(t, url)
}

var subtests = map[string]func(*testing.T){
	"named": func(t *testing.T) { write(t, new(other.World).Open(t)) },
	"own":   func(t *testing.T) { postgres.StartOwn(t) },
}

func TestGoodThroughHelpers(t *testing.T) {
	for name, test := range subtests {
		t.Run(name, test)
	}
}

func TestGoodOnAStandby(t *testing.T) { postgres.StartStandby(t) }

func TestGoodWithoutADatabase(t *testing.T) { t.Error("this test must not run") }

func TestBadFails(t *testing.T) { t.Error("wrong result from", postgres.Start(t).URL()) }

// A timeout ends the tests in the same way, without their cleanup.
func TestBadCrashes(t *testing.T) {
	write(t, postgres.Start(t).URL())
	time.AfterFunc(0, func() { panic("out of time") })
	time.Sleep(time.Hour)
}

func TestHangs(t *testing.T) {
	write(t, postgres.Start(t).URL())
	if err := os.WriteFile(os.Getenv("SAMPLE_HANGS"), []byte(t.TempDir()), 0o600); err != nil {
		t.Fatal(err)
	}
	time.Sleep(time.Hour)
}
