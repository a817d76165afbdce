package sql

import (
	"bytes"
	"context"
	"fmt"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// TestEachTransactionCountsOnce checks that despite connection faults, acknowledged writes are stored once and failed
// writes not at all.
func TestEachTransactionCountsOnce(t *testing.T) {
	server := postgres.Start(t)
	table := &record.Table{Name: "writes",
		Key:     []record.Column{{Name: "writer", Type: record.TypeUint}, {Name: "n", Type: record.TypeUint}},
		Columns: []record.Column{{Name: "times", Type: record.TypeUint}}}
	home := server.Empty(t)
	direct := mustOpen(t, home, testLevel, table)
	p, through := postgres.NewProxy(t, home)
	p.Up(t)
	s := mustOpen(t, through, testLevel, table)
	p.Cuts.Store(12)
	p.Conflicts.Store(12)
	p.Delays.Store(12)
	const writers, each = 12, 40
	var acknowledged, refused, unknown atomic.Int64
	outcomes := [writers][each]error{}
	key := func(w, n int) []record.Value {
		return []record.Value{record.Uint(uint64(w)), record.Uint(uint64(n))}
	}
	var all sync.WaitGroup
	for w := range writers {
		all.Go(func() {
			for n := range each {
				err := s.Update(context.Background(), func(tx record.Tx) error {
					row, err := tx.Get(table, key(w, n)...)
					if err != nil {
						return err
					}
					times := uint64(1)
					if row != nil {
						times += row.Columns[0].Uint()
					}
					err = tx.Put(table, &record.Row{Key: key(w, n), Columns: []record.Value{record.Uint(times)}})
					if err == nil && n%2 == 1 { // a scan sends the buffered writes before the commit
						_, err = tx.Scan(table, record.Range{Prefix: key(w, n), Limit: 1})
					}
					return err
				})
				outcomes[w][n] = err
			}
		})
	}
	all.Wait()
	err := direct.View(context.Background(), func(r record.Reader) error {
		for w := range writers {
			for n := range each {
				row, err := r.Get(table, key(w, n)...)
				if err != nil {
					return err
				}
				outcome := outcomes[w][n]
				switch {
				case outcome == nil:
					acknowledged.Add(1)
				case fault.Of(outcome).Unknown:
					unknown.Add(1)
					continue
				default:
					refused.Add(1)
				}
				if (row != nil) != (outcome == nil) || row != nil && row.Columns[0].Uint() != 1 {
					t.Errorf("write %d of %d ended with %v, and there is %v", n, w, outcome, row)
				}
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d connections were cut: %d writes were acknowledged, %d refused, %d are unknown",
		p.Cut.Load(), acknowledged.Load(), refused.Load(), unknown.Load())
	if p.Cut.Load() == 0 || acknowledged.Load() == 0 {
		t.Error("the test has shown nothing")
	}
	if unknown.Load() > 0 {
		t.Error("the database was there all the time, and could have said what became of each")
	}
}

// TestMessagesThroughFaults archives chat messages over connections that break during COPY. The caller must be able to
// reuse its row buffers as soon as a call returns.
func TestMessagesThroughFaults(t *testing.T) {
	server := postgres.Start(t)
	home := server.Empty(t)
	direct := history.New(mustOpen(t, home, testLevel, history.Table, history.Revisions))
	p, through := postgres.NewProxy(t, home)
	p.Up(t)
	archive := history.New(mustOpen(t, through, testLevel, history.Table, history.Revisions))
	p.Cuts.Store(5)
	const archivers, rounds, each = 4, 5, 200
	room := func(a int) string { return string(grid.AppendKey(nil, grid.StreamRoom, fmt.Sprint("room ", a))) }
	message := func(a int, seq uint64) []byte {
		b := pack.AppendUint(pack.AppendArray(nil, 6), seq)
		b = pack.AppendUint(pack.AppendInt(b, 1_700_000_000_000_000), 0)
		b = grid.AppendSession(pack.AppendBytes(b, make([]byte, 16)), 7)
		return pack.AppendString(b, strings.Repeat(fmt.Sprint(a, " ", seq, ", "), 100))
	}
	var all sync.WaitGroup
	for a := range archivers {
		all.Go(func() {
			for round := range rounds {
				var rows []grid.ArchiveRow
				for i := range each {
					seq := uint64(round*each + i + 1)
					rows = append(rows, grid.ArchiveRow{Key: room(a), Seq: seq, Message: message(a, seq)})
				}
				for archive.Store(rows) != nil { // retry until it succeeds, like the real archiver
				}
			}
		})
	}
	all.Wait()
	for a := range archivers {
		seen := uint64(0)
		err := direct.Read(room(a), grid.ArchiveRange{From: 1, To: math.MaxInt64, Limit: rounds*each + 1},
			func(seq uint64, stored []byte) bool {
				if seen++; seq != seen || !bytes.Equal(stored, message(a, seq)) {
					t.Errorf("message %d of room %d, behind %d, is %.60q", seq, a, seen-1, stored)
				}
				return !t.Failed()
			})
		if err != nil || seen != rounds*each {
			t.Errorf("room %d has %d messages, %v", a, seen, err)
		}
	}
	if p.Cut.Load() == 0 {
		t.Error("no connection was cut")
	}
}

// TestADatabaseThatComesLater checks that until the database is reachable, transactions fail with a retry delay.
func TestADatabaseThatComesLater(t *testing.T) {
	table := &record.Table{Name: "writes", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	p, through := postgres.NewProxy(t, postgres.Start(t).Empty(t))
	s := mustOpen(t, through, testLevel, table)
	put := func() error {
		return s.Update(t.Context(), func(tx record.Tx) error {
			return tx.Put(table, &record.Row{Key: []record.Value{record.Uint(1)}})
		})
	}
	if e := fault.Of(put()); e.Code != fault.Unavailable || e.Retry == 0 || e.Unknown {
		t.Errorf("without a database: %+v", e)
	}
	p.Up(t)
	if err := put(); err != nil {
		t.Errorf("as soon as it is there: %v", err)
	}
}

// TestWritersOfTheSameRows checks that transactions that write the same rows in different orders do not deadlock.
func TestWritersOfTheSameRows(t *testing.T) {
	table := &record.Table{Name: "writes", Key: []record.Column{{Name: "n", Type: record.TypeUint}}}
	s := mustOpen(t, postgres.Start(t).Empty(t), testLevel, table)
	const writers, rows, times = 4, 50, 10
	var all sync.WaitGroup
	for w := range writers {
		all.Go(func() {
			for range times {
				err := s.Update(context.Background(), func(tx record.Tx) error {
					for n := range rows {
						key := uint64((n*7*(w+1) + w) % rows)
						if err := tx.Put(table, &record.Row{Key: []record.Value{record.Uint(key)}}); err != nil {
							return err
						}
					}
					return nil
				})
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
}
