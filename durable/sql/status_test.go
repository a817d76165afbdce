package sql

import (
	"log/slog"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// TestPrepare checks that Prepare creates the tables without taking ownership of the database. Once a cluster owns the
// database, Prepare must not migrate tables beyond the lowest level at which that cluster can serve.
func TestPrepare(t *testing.T) {
	table := func(name string) *record.Table {
		return &record.Table{Name: name, Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	}
	grown := table("grown")
	grown.Columns = []record.Column{{Name: "more", Type: record.TypeUint}}
	grown.Versions = []record.Version{{Level: 3, Defaults: []record.Value{record.Uint(7)}}}
	first, second, url := table("first"), table("second"), postgres.Start(t).Empty(t)
	open := func(tables ...*record.Table) *Store {
		s, err := Open(t.Context(), Options{
			URL: url, Tables: tables, Clock: clock.Real(), Random: rand.Int64N, Logger: slog.Default()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(s.Close)
		return s
	}
	check := func(s *Store, cluster grid.ID, versions ...int) {
		t.Helper()
		is, err := s.Status(t.Context())
		if err != nil || is.Cluster != cluster || !slices.Equal(is.Versions, versions) {
			t.Errorf("the database is %+v, %v, want %v, %v", is, err, cluster, versions)
		}
	}
	s := open(first, second)
	check(s, grid.ID{}, 0, 0)
	for range 2 {
		if err := s.Prepare(t.Context(), 1, 2); err != nil {
			t.Fatal(err)
		}
		check(s, grid.ID{}, 1, 1)
	}
	mustOpen(t, url, 2, first, second)
	check(s, grid.ID{1}, 1, 1)
	s = open(first, grown)
	if err := s.Prepare(t.Context(), 1, 3); err != nil {
		t.Fatal(err)
	}
	check(s, grid.ID{1}, 1, 1)
	must(t, s.Prepare(t.Context(), 3, 4)) // a node with a restricted role could not add the column
	check(s, grid.ID{1}, 1, 2)
}
