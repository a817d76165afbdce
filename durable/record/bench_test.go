package record

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/internal/conform"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/record"
)

// plain returns the test table "logs" without its secondary index.
func plain() *record.Table {
	table := logs()
	table.Indexes = nil
	return table
}

func openBench(b *testing.B, table *record.Table) *Store {
	b.Helper()
	s := mustOpen(b, Options{FS: vfs.Default, Dir: b.TempDir(), Tables: []*record.Table{table},
		Clock: clock.Real(),
		Fatal: func(err error) { b.Errorf("fatal: %v", err) }})
	b.Cleanup(func() { must(b, s.Close()) })
	return s
}

// BenchmarkPut stores new 100-byte rows, with one fsync per batch. Each op is one row. The "looked up" variant reads
// each key first, as a versioned write does.
func BenchmarkPut(b *testing.B) {
	for _, table := range []*record.Table{plain(), logs()} {
		for _, batch := range []int{1000, 100, 1} {
			for _, look := range []bool{false, true} {
				name := fmt.Sprintf("%d indexes, batches of %d", len(table.Indexes), batch)
				if look {
					name += ", looked up"
				}
				b.Run(name, func(b *testing.B) { benchPut(b, table, batch, look) })
			}
		}
	}
}

func benchPut(b *testing.B, table *record.Table, batch int, look bool) {
	s := openBench(b, table)
	row := logRow(1, 1, 1, 70)
	b.ReportAllocs()
	b.ResetTimer()
	for n := 0; n < b.N; n += batch {
		must(b, s.Update(context.Background(), func(tx record.Tx) error {
			for i := range min(batch, b.N-n) {
				row.Key[1], row.Columns[0] = record.Uint(uint64(n+i)), record.Uint(uint64(n^i))
				if look {
					if _, err := tx.Get(table, row.Key...); err != nil {
						return err
					}
				}
				if err := tx.Put(table, row); err != nil {
					return err
				}
			}
			return nil
		}))
	}
}

// BenchmarkConcurrent measures group commit with many concurrent single-row writers.
func BenchmarkConcurrent(b *testing.B) {
	table := plain()
	s := openBench(b, table)
	b.SetParallelism(128)
	var writer atomic.Uint64
	b.RunParallel(func(p *testing.PB) {
		w := writer.Add(1)
		for n := uint64(1); p.Next(); n++ {
			put(b, s, table, logRow(w, n, n, 70))
		}
	})
}

// BenchmarkScan reads pages of 100 rows out of 100,000; an op is a page.
func BenchmarkScan(b *testing.B) {
	for _, index := range []string{"", "by_last"} {
		b.Run("index "+index, func(b *testing.B) {
			table := logs()
			s := openBench(b, table)
			const rows, page = 100_000, 100
			for n := uint64(0); n < rows; n += 1000 {
				must(b, s.Update(context.Background(), func(tx record.Tx) error {
					for i := range uint64(1000) {
						if err := tx.Put(table, logRow(1, n+i, n+i, 70)); err != nil {
							return err
						}
					}
					return nil
				}))
			}
			b.ReportAllocs()
			b.ResetTimer()
			for n := range uint64(b.N) {
				from := record.Uint(n * 7919 % (rows - page))
				r := record.Range{Index: index, Limit: page, From: []record.Value{from}}
				if index == "" {
					r.Prefix = []record.Value{record.Uint(1)}
				}
				must(b, s.View(context.Background(), func(rd record.Reader) error {
					got, err := rd.Scan(table, r)
					if len(got.Rows) != page {
						b.Fatalf("%d rows", len(got.Rows))
					}
					return err
				}))
			}
		})
	}
}

// BenchmarkArchive stores chat messages; an op is a message.
func BenchmarkArchive(b *testing.B) {
	s := openBench(b, history.Table)
	must(b, s.Raise(history.Table.Versions[0].Level))
	conform.BenchArchive(b, s)
}

// BenchmarkGet looks up random existing and missing keys in a table of 300,000 rows.
func BenchmarkGet(b *testing.B) {
	table := plain()
	s := openBench(b, table)
	const rows = 300_000
	for n := uint64(0); n < rows; n += 1000 {
		must(b, s.Update(context.Background(), func(tx record.Tx) error {
			for i := range uint64(1000) {
				if err := tx.Put(table, logRow(1, 2*(n+i), n, 70)); err != nil {
					return err
				}
			}
			return nil
		}))
	}
	for other, name := range []string{"there", "not there"} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for n := range uint64(b.N) {
				row, err := read(s, table, record.Uint(1), record.Uint(2*(n*7919%rows)+uint64(other)))
				if err != nil || (row != nil) != (other == 0) {
					b.Fatalf("%v, %v", row, err)
				}
			}
		})
	}
}
