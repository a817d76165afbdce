package sql

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// seats has a row for each guest of a room. Both are owners.
var seats = &record.Table{Name: "seats",
	Key:     []record.Column{{Name: "room", Type: record.TypeUint}, {Name: "guest", Type: record.TypeUint}},
	Columns: []record.Column{{Name: "rank", Type: record.TypeUint}},
	Indexes: []record.Index{
		{Name: "by_guest", Columns: []string{"guest"}}, {Name: "by_rank", Columns: []string{"room", "rank"}}},
	Owners: [][]string{{"room"}, {"guest"}}}

func seat(room, guest, rank uint64) *record.Row {
	return &record.Row{Key: []record.Value{record.Uint(room), record.Uint(guest)}, Columns: key(rank)}
}

// sit seats a guest if the range has fewer than limit rows. It calls between after the read.
func sit(tx record.Tx, r record.Range, row *record.Row, between func()) error {
	page, err := tx.Scan(seats, r)
	if between(); err != nil || len(page.Rows) == r.Limit {
		return err
	}
	return tx.Put(seats, row)
}

func allSeats(t *testing.T, s *Store) (rows []*record.Row) {
	must(t, s.View(t.Context(), func(r record.Reader) error {
		page, err := r.Scan(seats, record.Range{Limit: record.RowsMax})
		rows = page.Rows
		return err
	}))
	return rows
}

func TestLocks(t *testing.T) {
	server := postgres.StartPostgreSQL(t)
	for name, test := range map[string]func(*testing.T, string){
		"strangers": testStrangers, "limits": testLimits, "frozen": testFrozenNode, "shared": testSharedRow,
		"loose": testLooseScan, "fetched ranges": testFetchedRanges,
	} {
		// Not in parallel: all schemas of a database share its advisory locks.
		t.Run(name, func(t *testing.T) { test(t, server.Empty(t)) })
	}
}

// testStrangers overlaps transactions on an empty table, all but one of which SERIALIZABLE would abort.
func testStrangers(t *testing.T, url string) {
	const n = 4
	s := mustOpen(t, url, testLevel, seats)
	var all sync.WaitGroup
	var runs atomic.Int32
	overlap := make(chan struct{})
	for i := range uint64(n) {
		all.Go(func() {
			err := s.Update(t.Context(), func(tx record.Tx) error {
				return sit(tx, record.Range{Prefix: key(i), Limit: 1}, seat(i, 100+i, 0), func() {
					if runs.Add(1) == n {
						close(overlap)
					}
					<-overlap
				})
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	if all.Wait(); runs.Load() != n {
		t.Errorf("%d transactions took %d attempts", n, runs.Load())
	}
}

// testLimits fills a room, and gives a guest rooms, in every way of isolating a transaction at once.
func testLimits(t *testing.T, url string) {
	stores := []*Store{mustOpen(t, url, testLevel, seats), mustOpen(t, url, testLevel, seats)}
	const rounds, writers = 20, 8
	for round := range uint64(rounds) {
		var all sync.WaitGroup
		for i := range uint64(writers) {
			r, row := record.Range{Prefix: key(round), Limit: 1}, seat(round, 100+i, 0)
			if round%2 == 1 {
				r.Index, row = "by_guest", seat(100+i, round, 0)
			}
			if rand.IntN(4) == 0 { // the same rows, without an owner
				r.Prefix, r.From, r.To = nil, r.Prefix, r.Prefix
			}
			s := stores[rand.IntN(4)/3]
			all.Go(func() {
				err := s.Update(t.Context(), func(tx record.Tx) error {
					return sit(tx, r, row, func() { time.Sleep(time.Millisecond) })
				})
				if err != nil {
					t.Error(err)
				}
			})
		}
		all.Wait()
	}
	if rows := allSeats(t, stores[0]); len(rows) != rounds {
		t.Errorf("%d rounds seated %d guests", rounds, len(rows))
	}
}

// testFrozenNode checks that the database takes the locks from a node that stops in a transaction.
func testFrozenNode(t *testing.T, url string) {
	s, room := mustOpen(t, url, testLevel, seats), record.Range{Prefix: key(1), Limit: 1}
	var once sync.Once
	must(t, s.Update(t.Context(), func(tx record.Tx) error {
		return sit(tx, room, seat(1, 2, 0), func() {
			once.Do(func() {
				other := func(tx record.Tx) error { return sit(tx, room, seat(1, 3, 0), func() {}) }
				must(t, s.Update(t.Context(), other))
			})
		})
	}))
	if rows := allSeats(t, s); len(rows) != 1 || rows[0].Key[1].Uint() != 3 {
		t.Errorf("the room has %v, want only guest 3", rows)
	}
}

// testSharedRow checks that readers of a shared row overlap, and that its writers lose no update.
func testSharedRow(t *testing.T, url string) {
	s, at := mustOpen(t, url, testLevel, seats), seat(1, 2, 0).Key
	shared := func(f func(record.Tx, *record.Row) error) error {
		var p record.Plan
		p.Share(seats, at...)
		return record.Update(t.Context(), s, &p, func(tx record.Tx) error {
			row, err := tx.Get(seats, at...)
			if err != nil {
				return err
			}
			return f(tx, row)
		})
	}
	runs := 0
	must(t, shared(func(tx record.Tx, _ *record.Row) error {
		runs++
		return errors.Join(shared(func(record.Tx, *record.Row) error { return nil }), tx.Put(seats, seat(7, 8, 0)))
	}))
	if runs != 1 {
		t.Error("a reader waited for another until that lost its connection")
	}
	var all sync.WaitGroup
	for range 8 {
		all.Go(func() {
			err := shared(func(tx record.Tx, row *record.Row) error {
				if row == nil {
					row = seat(1, 2, 0)
				}
				return tx.Put(seats, seat(1, 2, row.Columns[0].Uint()+1))
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	if all.Wait(); allSeats(t, s)[0].Columns[0].Uint() != 8 {
		t.Errorf("eight increments gave %v", allSeats(t, s)[0])
	}
}

// testLooseScan checks that a loose scan holds up no strangers, but locks the rows that it returns.
func testLooseScan(t *testing.T, url string) {
	s := mustOpen(t, url, testLevel, seats)
	must(t, s.Update(t.Context(), func(tx record.Tx) error { return tx.Put(seats, seat(1, 2, 0)) }))
	must(t, s.run(t.Context(), new(needs), func(x *tx) error {
		page, err := x.Scan(seats, record.Range{Limit: 5, Loose: true})
		if held := psql(t, url, "SELECT count(*)::TEXT FROM pg_locks WHERE locktype = 'advisory' AND database = "+
			"(SELECT oid FROM pg_database WHERE datname = current_database())"); len(page.Rows) != 1 || held != "2" ||
			x.began != locking {
			t.Errorf("%d rows, %s locks, isolation %d", len(page.Rows), held, x.began)
		}
		return err
	}))
}

// testFetchedRanges scans the same ranges repeatedly between writes, and compares the pages with the memory store's.
func testFetchedRanges(t *testing.T, url string) {
	model, err := memory.New(seats)
	must(t, err)
	stores := []record.Store{mustOpen(t, url, testLevel, seats), model}
	for seed := range uint64(12) {
		var seen [2]string
		for i, s := range stores {
			must(t, s.Update(t.Context(), func(tx record.Tx) (err error) {
				random := rand.New(rand.NewPCG(seed, 0))
				seen[i] = ""
				for step := 0; step < 300 && err == nil; step++ {
					row := seat(random.Uint64N(2), 10+random.Uint64N(4*scanAhead), random.Uint64N(50))
					if random.IntN(3) > 0 {
						err = tx.Put(seats, row)
						continue
					}
					var page record.Page
					page, err = tx.Scan(seats, record.Range{Index: "by_rank", Prefix: row.Key[:1],
						Backward: seed%2 == 0, Limit: []int{1, 2, scanAhead, 200}[random.IntN(4)]})
					for _, row := range page.Rows {
						seen[i] += fmt.Sprint(row.Key, row.Columns)
					}
					if seen[i] += fmt.Sprintln(page.Next); len(page.Rows) > 0 && random.IntN(2) == 0 {
						err = errors.Join(err, tx.Delete(seats, page.Rows[0].Key...))
					}
				}
				return err
			}))
		}
		if seen[0] != seen[1] {
			t.Fatalf("seed %d: the pages are\n%s\nwant:\n%s", seed, seen[0], seen[1])
		}
	}
}

type steppedClock struct {
	clock.Clock
	now int64
}

func (c *steppedClock) Micros() int64 { return c.now }

func TestConcurrencyFollowsLatency(t *testing.T) {
	for url, want := range map[string]string{
		"postgres://nowhere":                  "14 1 2, 14 1 2, 16 2 3, 32 10 11, 32 16 16, 14 1 2, ",
		"postgres://nowhere?pool_max_conns=6": "6 1 2, 6 1 2, 6 2 3, 6 3 3, 6 3 3, 6 1 2, ",
	} {
		c, got := &steppedClock{Clock: clock.Real()}, ""
		s, err := Open(t.Context(), Options{URL: url, Clock: c, Random: rand.Int64N})
		must(t, err)
		s.stored.Store(&shapes{level: testLevel})
		for _, micros := range []int64{300, 1900, 2500, 10_500, 80_000, 300} {
			for range 2 {
				c.now += latencyWindow.Microseconds()
				s.pool.observe(c.now - micros)
				s.pool.observe(c.now - 1e6) // a commit that waited for a lock
			}
			got += fmt.Sprintf("%d %d %d, ", s.pool.size(), s.WriteBatches(), s.readBatches())
		}
		if s.Close(); got != want {
			t.Errorf("%s: connections, write batches and read batches are %s\nwant %s", url, got, want)
		}
	}
}
