//go:build unix

package record

import (
	"context"
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// objects returns a table modelled on players' storage objects.
func objects(indexes ...record.Index) *record.Table {
	return &record.Table{
		Name: "objects",
		Key: []record.Column{{Name: "user_id", Type: record.TypeUUID},
			{Name: "collection", Type: record.TypeString}, {Name: "name", Type: record.TypeString}},
		Columns: []record.Column{{Name: "version", Type: record.TypeBytes}, {Name: "updated", Type: record.TypeInt}},
		Indexes: indexes,
	}
}

// batch returns the three rows that one player writes together, and their keys.
func batch(writer, n uint64) (rows []*record.Row, keys [][]record.Value) {
	var user grid.ID
	// Hash the counter to spread user IDs over the key space.
	binary.BigEndian.PutUint64(user[:], (writer<<32+n)*0x9e3779b97f4a7c15)
	doc := pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "value"), strings.Repeat("x", 140))
	for _, name := range []string{"inventory", "progress", "settings"} {
		r := &record.Row{Key: []record.Value{record.UUID(user), record.String("saves"), record.String(name)},
			Columns: []record.Value{record.Bytes(user[:]), record.Int(int64(n))}, Doc: doc}
		rows, keys = append(rows, r), append(keys, r.Key)
	}
	return rows, keys
}

// BenchmarkBatch looks up and stores three objects of about 200 bytes per op. cpu-µs/op is the CPU time of all threads.
func BenchmarkBatch(b *testing.B) {
	for _, table := range []*record.Table{
		objects(), objects(record.Index{Name: "by_collection", Columns: []string{"collection", "updated"}}),
	} {
		for _, load := range []struct {
			name             string
			writers, players uint64
		}{
			{"1 writer", 1, math.MaxUint64}, {"16 writers", 16, math.MaxUint64}, {"256 writers", 256, math.MaxUint64},
			{"256 writers, again and again", 256, 20},
		} {
			b.Run(fmt.Sprintf("%d indexes, %s", len(table.Indexes), load.name), func(b *testing.B) {
				s := openBench(b, table)
				var writer atomic.Uint64
				b.SetParallelism(int(max(1, load.writers/2)))
				b.ReportAllocs()
				b.ResetTimer()
				before := cpuTime()
				b.RunParallel(func(p *testing.PB) {
					w := writer.Add(1)
					if w > load.writers {
						return
					}
					for n := uint64(1); p.Next(); n++ {
						storeBatch(b, s, table, w, n%load.players)
					}
				})
				b.ReportMetric(float64(cpuTime()-before)/float64(b.N), "cpu-µs/op")
			})
		}
	}
}

func storeBatch(b *testing.B, s *Store, table *record.Table, writer, n uint64) {
	rows, keys := batch(writer, n)
	must(b, s.Update(context.Background(), func(tx record.Tx) error {
		if _, err := tx.GetMany(table, keys...); err != nil {
			return err
		}
		for _, r := range rows {
			if err := tx.Put(table, r); err != nil {
				return err
			}
		}
		return nil
	}))
}

// cpuTime returns the CPU time of the process, in µs.
func cpuTime() int64 {
	var r syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &r)
	return (r.Utime.Nano() + r.Stime.Nano()) / 1000
}
