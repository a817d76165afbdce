package sql

import (
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/thronggrid/throng/durable/internal/conform"
	"github.com/thronggrid/throng/durable/recordtest/postgres"
	"github.com/thronggrid/throng/grid/chat/history"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// BenchmarkArchive stores chat messages; an op is a message.
func BenchmarkArchive(b *testing.B) {
	server := postgres.Start(b)
	conform.BenchArchive(b, mustOpen(b, server.Empty(b), testLevel, history.Table))
}

// BenchmarkGet reads one of 300,000 rows per View: either a random row or a single hot one.
func BenchmarkGet(b *testing.B) {
	table := objects()
	s := mustOpen(b, postgres.Start(b).Empty(b), testLevel, table)
	const owners = 100_000
	fill(b, s, table, owners)
	for name, among := range map[string]uint64{"any": owners, "hot": 1} {
		b.Run(name, func(b *testing.B) {
			b.SetParallelism(32)
			b.RunParallel(func(p *testing.PB) {
				for p.Next() {
					err := s.View(b.Context(), func(r record.Reader) error {
						key := []record.Value{ownerAt(rand.Uint64N(among)), record.Uint(0)}
						record.Preload(r, record.Read{Table: table, Keys: [][]record.Value{key}})
						_, err := r.Get(table, key...)
						return err
					})
					if err != nil {
						b.Error(err)
					}
				}
			})
		})
	}
}

// BenchmarkUpdate reads and writes batches of three rows, one or 16 batches per transaction. It simulates one or three
// nodes, on an empty table or one with 300,000 rows.
func BenchmarkUpdate(b *testing.B) {
	server := postgres.Start(b)
	for _, c := range []struct {
		name           string
		batches, nodes int
		owners         uint64
	}{{"alone", 1, 1, 0}, {"sixteen", 16, 1, 0}, {"three nodes", 16, 3, 0},
		{"sixteen in 300,000", 16, 1, 1e5}, {"three nodes in 300,000", 16, 3, 1e5}} {
		b.Run(c.name, func(b *testing.B) {
			table := objects()
			url := server.Empty(b)
			var next, tries atomic.Uint64
			var nodes sync.WaitGroup
			stores := make([]*Store, c.nodes)
			for i := range stores {
				stores[i] = mustOpen(b, url, testLevel, table)
			}
			fill(b, stores[0], table, c.owners)
			next.Store(c.owners)
			b.ResetTimer()
			for _, s := range stores {
				nodes.Go(func() {
					for range b.N / c.nodes {
						first := next.Add(uint64(c.batches)) - uint64(c.batches)
						if err := putObjects(b, s, table, first, c.batches, &tries); err != nil {
							b.Error(err)
						}
					}
				})
			}
			nodes.Wait()
			b.ReportMetric(float64(b.N)*float64(c.batches)/b.Elapsed().Seconds(), "batches/s")
			b.ReportMetric(float64(tries.Load())/float64(b.N), "tries/op")
		})
	}
}

func objects() *record.Table {
	return &record.Table{Name: "objects", Key: []record.Column{
		{Name: "owner", Type: record.TypeUint}, {Name: "n", Type: record.TypeUint}}}
}

// ownerAt returns the key of the nth object owner. Keys are spread evenly over the key space, as account IDs are.
func ownerAt(n uint64) record.Value { return record.Uint((n + 1) * 0x9e3779b97f4a7c15 >> 1) }

// putObjects reads and then writes three objects per owner, in one transaction.
func putObjects(
	b *testing.B, s *Store, table *record.Table, first uint64, owners int, tries *atomic.Uint64,
) error {
	keys := make([][]record.Value, 3*owners)
	for i := range keys {
		keys[i] = []record.Value{ownerAt(first + uint64(i/3)), record.Uint(uint64(i % 3))}
	}
	doc := pack.AppendString(pack.AppendMap(nil, 1), "value")
	doc = pack.AppendString(doc, `{"coins":250,"items":["sword","shield"],"level":12}`)
	return s.Update(b.Context(), func(tx record.Tx) error {
		tries.Add(1)
		if _, err := tx.GetMany(table, keys...); err != nil {
			return err
		}
		for _, key := range keys {
			if err := tx.Put(table, &record.Row{Key: key, Doc: doc}); err != nil {
				return err
			}
		}
		return nil
	})
}

// fill populates the table with objects for the given number of owners.
func fill(b *testing.B, s *Store, table *record.Table, owners uint64) {
	const atOnce = 300
	for n := uint64(0); n < owners; n += atOnce {
		if err := putObjects(b, s, table, n, atOnce, new(atomic.Uint64)); err != nil {
			b.Fatal(err)
		}
	}
}
