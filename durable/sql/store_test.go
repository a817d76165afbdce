package sql

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/thronggrid/throng/durable/internal/conform"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// open opens a database and migrates its tables to a feature level.
const testLevel = uint64(len(grid.FeatureLevels))

func open(t testing.TB, url string, level uint64, tables ...*record.Table) (*Store, error) {
	s, err := Open(t.Context(), Options{
		URL: url, Tables: tables, Clock: clock.Real(), Random: rand.Int64N, Logger: slog.Default()})
	if err != nil {
		return nil, err
	}
	t.Cleanup(s.Close)
	s.SetOwner(grid.ID{1})
	return s, s.Raise(t.Context(), level)
}

func mustOpen(t testing.TB, url string, level uint64, tables ...*record.Table) *Store {
	t.Helper()
	s, err := open(t, url, level, tables...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestStoreConforms(t *testing.T) {
	server := postgres.Start(t)
	conform.Run(t, func(t *testing.T, tables ...*record.Table) record.Store {
		return mustOpen(t, server.Empty(t), testLevel, tables...)
	})
}

// TestStoreConformsBehindFaults checks that the store hides network faults and serialization failures from its callers.
func TestStoreConformsBehindFaults(t *testing.T) {
	server := postgres.Start(t)
	conform.Run(t, func(t *testing.T, tables ...*record.Table) record.Store {
		p, through := postgres.NewProxy(t, server.Empty(t))
		p.Up(t)
		p.Cuts.Store(150)
		p.Conflicts.Store(20)
		p.Delays.Store(1000)
		return mustOpen(t, through, testLevel, tables...)
	})
}

func TestVersionsConform(t *testing.T) {
	server := postgres.Start(t)
	conform.Versions(t, func(t *testing.T) conform.Reopen {
		url := server.Empty(t)
		return func(level uint64, tables ...*record.Table) (record.Store, error) {
			return open(t, url, level, tables...)
		}
	})
}

// TestAdd checks that Add skips existing rows, including rows written by the same transaction.
func TestAdd(t *testing.T) {
	table := &record.Table{Name: "coins", Key: []record.Column{{Name: "n", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "coins", Type: record.TypeInt}}}
	s := mustOpen(t, postgres.Start(t).Empty(t), 1, table)
	row := func(n uint64, coins int64) *record.Row {
		return &record.Row{Key: []record.Value{record.Uint(n)}, Columns: []record.Value{record.Int(coins)}}
	}
	keys := [][]record.Value{row(1, 0).Key, row(2, 0).Key, row(3, 0).Key, row(4, 0).Key, row(5, 0).Key}
	want := func(r record.Reader, coins ...int64) error {
		rows, err := r.GetMany(table, keys...)
		for i, row := range rows {
			if i < len(coins) && (row == nil || row.Columns[0].Int() != coins[i]) {
				t.Errorf("row %d is %v, want %d coins", i+1, row, coins[i])
			}
		}
		return err
	}
	for _, update := range []func(tx record.Tx) error{
		func(tx record.Tx) error { return errors.Join(tx.Put(table, row(1, 1)), tx.Put(table, row(2, 2))) },
		func(tx record.Tx) error {
			to := tx.(record.Adder)
			err := errors.Join(tx.Delete(table, row(2, 0).Key...), tx.Put(table, row(3, 30)),
				to.Add(table, row(1, 10), row(2, 20), row(3, 33), row(4, 40), row(4, 44)))
			return errors.Join(err, want(tx, 1, 20, 30, 40))
		},
		func(tx record.Tx) error { return tx.(record.Adder).Add(table, row(4, 44), row(5, 50), row(5, 55)) },
	} {
		if err := s.Update(t.Context(), update); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.View(t.Context(), func(r record.Reader) error { return want(r, 1, 20, 30, 40, 50) }); err != nil {
		t.Error(err)
	}
}

// TestADatabaseHasOneOwner checks that a second cluster cannot use the same database, because the two clusters would
// mix their accounts.
func TestADatabaseHasOneOwner(t *testing.T) {
	table := &record.Table{Name: "writes", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	url := postgres.Start(t).Empty(t)
	mustOpen(t, url, 1, table)
	s, err := Open(t.Context(), Options{
		URL: url, Tables: []*record.Table{table}, Clock: clock.Real(), Random: rand.Int64N})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Close)
	put := func() error {
		return s.Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(table, &record.Row{Key: []record.Value{record.Uint(1)}})
		})
	}
	if err := put(); fault.CodeOf(err) != fault.Unavailable {
		t.Errorf("before it is known which cluster it is: %v", err)
	}
	s.SetOwner(grid.ID{2})
	if err := s.Raise(t.Context(), 1); err == nil || !strings.Contains(err.Error(), "cluster 01000000") {
		t.Errorf("another cluster's database was taken: %v", err)
	}
	if err := put(); fault.CodeOf(err) != fault.Internal {
		t.Errorf("a write to another cluster's database: %v", err)
	}
}

// TestATableOfSomebodyElse checks that opening fails if another application has a table with one of our names. That
// table must stay unchanged.
func TestATableOfSomebodyElse(t *testing.T) {
	table := &record.Table{Name: "profiles", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	url := postgres.Start(t).Empty(t)
	conn, err := pgx.Connect(t.Context(), url)
	if err == nil {
		_, err = conn.Exec(t.Context(), "CREATE TABLE profiles (n BIGINT, name TEXT)")
	}
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if _, err := open(t, url, 1, table); err == nil || !strings.Contains(err.Error(), "profiles: ") ||
		!strings.Contains(err.Error(), "do not belong to Throng") {
		t.Errorf("a table that is not ours was taken: %v", err)
	}
}

// TestAClusterThatWasReplaced checks that once a new cluster takes over the database, the old cluster cannot write,
// even over connections that are already open.
func TestAClusterThatWasReplaced(t *testing.T) {
	table := &record.Table{Name: "writes", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	url := postgres.Start(t).Empty(t)
	was, is := mustOpen(t, url, 1, table), mustOpen(t, url, 1, table)
	put := func(s *Store, n uint64) error {
		return s.Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(table, &record.Row{Key: []record.Value{record.Uint(n)}})
		})
	}
	if err := put(was, 1); err != nil {
		t.Fatal(err)
	}
	is.TakeOver(grid.ID{2})
	if err := is.Raise(t.Context(), 2); err != nil {
		t.Fatal(err)
	}
	if err := put(was, 2); fault.CodeOf(err) != fault.Internal {
		t.Errorf("the old cluster's write: %v", err)
	}
	if err := put(is, 3); err != nil {
		t.Errorf("the new cluster's write: %v", err)
	}
	err := is.View(t.Context(), func(r record.Reader) error {
		page, err := r.Scan(table, record.Range{Limit: 9})
		if err == nil && len(page.Rows) != 2 {
			t.Errorf("there are %d rows, want 2", len(page.Rows))
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}

// TestOthersRowsAreNoConflict checks that writes to other rows of a small table do not cause serialization failures.
func TestOthersRowsAreNoConflict(t *testing.T) {
	table := &record.Table{Name: "coins", Key: []record.Column{{Name: "n", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "coins", Type: record.TypeInt}}}
	s := mustOpen(t, postgres.Start(t).Empty(t), 1, table)
	put := func(tx record.Tx, coins int64, from, to uint64) error {
		for n := from; n < to; n++ {
			err := tx.Put(table, &record.Row{Key: []record.Value{record.Uint(n)},
				Columns: []record.Value{record.Int(coins)}})
			if err != nil {
				return err
			}
		}
		return nil
	}
	// add reads two rows, runs the callback, and then writes the rows. It returns the number of attempts.
	add := func(from uint64, meanwhile func()) (calls int) {
		err := s.Update(t.Context(), func(tx record.Tx) error {
			calls++
			_, err := tx.GetMany(table, []record.Value{record.Uint(from)}, []record.Value{record.Uint(from + 1)})
			if err != nil {
				return err
			}
			meanwhile()
			return put(tx, int64(calls), from, from+2)
		})
		if err != nil {
			t.Error(err)
		}
		return calls
	}
	if err := s.Update(t.Context(), func(tx record.Tx) error { return put(tx, 0, 0, 20) }); err != nil {
		t.Fatal(err)
	}
	// Let the planner see that the table fits in one page, which would normally favour a sequential scan.
	if _, err := s.pool.Exec(t.Context(), "ANALYZE coins"); err != nil {
		t.Fatal(err)
	}
	calls := add(0, func() {
		if n := add(10, func() {}); n != 1 {
			t.Errorf("the one that ended first was called %d times", n)
		}
	})
	if calls != 1 {
		t.Errorf("the one that began first was called %d times", calls)
	}
}
