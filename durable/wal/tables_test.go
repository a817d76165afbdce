package wal

import (
	"bytes"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestManyShardsWriteNoMoreThanFew(t *testing.T) {
	load := nodeLoad{shards: 4, rate: evenRate, memTableBytes: 2 << 20, snapshotBytes: 2 << 20, entryBytes: 8 << 10}
	load.rounds = 4 * load.roundsPerSnapshot()
	few := load.measure(t)
	if few.written > 2.35 {
		t.Errorf("4 shards rewrite their log: %v", few)
	}
	load.shards = 48
	load.rounds = load.roundsPerSnapshot()
	many := load.measure(t)
	if many.written > 1.5*few.written {
		t.Errorf("48 shards write %.1f times as much as 4", many.written/few.written)
	}
	if many.diskBytes > many.liveBytes*5/4 {
		t.Errorf("truncation does not free space: %v", many)
	}
}

// BenchmarkShardCosts reports the figures of decision 2. It takes minutes and 3 GiB. No load may write an entry a
// fourth time.
func BenchmarkShardCosts(b *testing.B) {
	for _, c := range []struct {
		name      string
		shards    int
		rate      func(int) float64
		snapshots int // of the busiest shard
	}{
		{"few", 4, evenRate, 4},
		{"many", 48, evenRate, 1},
		{"idle", 48, halfIdle, 1},
		{"uneven", 48, zipfRate, 3},
		{"more", 128, evenRate, 1},
	} {
		b.Run(c.name, func(b *testing.B) {
			load := nodeLoad{shards: c.shards, rate: c.rate, memTableBytes: DefaultMemTableBytes,
				snapshotBytes: 8 << 20, entryBytes: 8 << 10}
			load.rounds = c.snapshots * load.roundsPerSnapshot()
			var costs logCosts
			for b.Loop() {
				costs = load.run(b, pollUntilIdle)
			}
			b.ReportMetric(0, "ns/op") // hides the time, which is mostly spent waiting
			b.ReportMetric(costs.written, "written-B/logged-B")
			b.ReportMetric(costs.syncs, "syncs/memtable")
			b.ReportMetric(float64(costs.tables), "sstables")
			if costs.written > 3.5 {
				b.Error("the log is rewritten more than once")
			}
		})
	}
}

// One busy shard causes frequent flushes, and each has a few bytes of every other shard.
func TestSlowShardsDoNotCollectSmallFiles(t *testing.T) {
	load := nodeLoad{shards: 6, rate: oneHotRate, memTableBytes: 256 << 10, snapshotBytes: 512 << 10, entryBytes: 1024,
		rounds: 40_000}
	c := load.measure(t)
	// The warm-up leaves a few large sstables too.
	if limit := load.shards * (runTables + 16); c.tables > limit {
		t.Errorf("more than %d sstables: %v", limit, c)
	}
	if c.written > 2.7 {
		t.Errorf("merging rewrites too much: %v", c)
	}
}

// Merging uses a range deletion. It must delete no entry, wherever truncation has left the log's ends.
func TestMergingKeepsEveryEntry(t *testing.T) {
	const size = 100
	fs := vfs.NewCrashableMem()
	db := mustOpen(t, testOptions(t, fs))
	defer db.Close()
	l := mustLog(t, db, 1)
	random := rand.New(rand.NewPCG(1, 2))
	merges := 0
	for step := range 20 * runTables {
		next := l.last + 1
		if l.run.needsMerge() {
			merges++
			within := l.first + random.Uint64N(l.last-l.first+1)
			switch merges % 4 {
			case 0:
				must(t, l.DeleteThrough(within))
			case 1:
				must(t, l.DeleteRange(within+1, l.last))
				next = l.last + 1
			case 2:
				next += 10 // as after a snapshot from the leader
			}
		}
		must(t, l.StoreLog(entry(1, next, size)))
		must(t, db.pebble.Flush())
		if step%runTables == 0 {
			crashed := mustOpen(t, testOptions(t, fs.CrashClone(vfs.CrashCloneCfg{})))
			wantEntries(t, mustLog(t, crashed, 1), l.first, l.last, size)
			must(t, crashed.Close())
		}
	}
	if merges < 16 {
		t.Errorf("only %d merges", merges)
	}
}

// Pebble compacts while Open loads the entries. The race detector checks that tableEnd may be called then.
func TestTablesAreSplitDuringOpen(t *testing.T) {
	db := mustOpen(t, testOptions(t, vfs.NewMem()))
	defer db.Close()
	l := db.logFor(1)
	key := appendEntryKey(nil, 1, 7)
	value := appendEntry(nil, key, entry(1, 7, 100))
	truncated := appendEntryKey(nil, 1, 1)

	var compaction sync.WaitGroup
	compaction.Go(func() { _, _, _ = db.tableEnd(truncated) })
	must(t, l.loadEntry(key, value))
	compaction.Wait()

	_, end, err := db.tableEnd(truncated)
	must(t, err)
	if !bytes.Equal(end, key) {
		t.Errorf("an sstable of truncated entries ends at %x, not at the first entry", end)
	}
}

// Pebble offers no direct way to turn off its own splitting of flushes, so an upgrade could turn it on again.
func TestPebbleDoesNotSplitFlushes(t *testing.T) {
	db := mustOpen(t, testOptions(t, vfs.NewMem()))
	defer db.Close()
	options, _ := db.pebbleOptions()
	options.EnsureDefaults()
	if options.FlushSplitBytes > 0 {
		t.Errorf("FlushSplitBytes is %d, so every flush scans the existing sstables", options.FlushSplitBytes)
	}
}
