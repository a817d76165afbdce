package wal

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

// countingFS counts the bytes written to all files, and the syncs of all files except Pebble's WAL.
type countingFS struct {
	vfs.FS
	bytes atomic.Int64
	syncs atomic.Int64
}

func (c *countingFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := c.FS.Create(name, category)
	return countingFile{f, c, isWAL(name)}, err
}

func (c *countingFS) ReuseForWrite(old, name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	f, err := c.FS.ReuseForWrite(old, name, category)
	return countingFile{f, c, isWAL(name)}, err
}

type countingFile struct {
	vfs.File
	fs  *countingFS
	wal bool
}

func (f countingFile) Write(b []byte) (int, error) {
	f.fs.bytes.Add(int64(len(b)))
	return f.File.Write(b)
}

func (f countingFile) Sync() error { return f.SyncData() }

func (f countingFile) SyncData() error {
	if !f.wal {
		f.fs.syncs.Add(1)
	}
	return f.File.SyncData()
}

// A nodeLoad writes to a log like the shards of a node: all in turn, each truncating its log after a snapshot.
type nodeLoad struct {
	shards        int
	rate          func(shard int) float64 // the chance that a shard writes in a round
	memTableBytes uint64
	snapshotBytes int64 // as snapshot_log_bytes
	entryBytes    int
	rounds        int // measured, after a warm-up
}

func evenRate(int) float64     { return 1 }
func zipfRate(s int) float64   { return 1 / float64(s+1) }
func halfIdle(s int) float64   { return float64(s % 2) }
func oneHotRate(s int) float64 { return max(0.005, float64(1-s)) }

// logCosts holds the results of a nodeLoad.
type logCosts struct {
	written   float64 // disk bytes written for each logged byte
	syncs     float64 // of sstables and manifests, for each memtable of logged bytes
	tables    int
	liveBytes int64
	diskBytes int64 // of the sstables
}

func (c logCosts) String() string {
	return fmt.Sprintf("%.2f bytes per logged byte, %.0f syncs per memtable, %d sstables of %d KiB, %d KiB live",
		c.written, c.syncs, c.tables, c.diskBytes>>10, c.liveBytes>>10)
}

// run applies the load to a new log, and calls wait for Pebble's background work after each round. In the warm-up, all
// shards write until each has taken a snapshot, so idle shards have old entries too.
func (n nodeLoad) run(t testing.TB, wait func(*DB)) logCosts {
	fs := &countingFS{FS: vfs.NewMem()}
	db := mustOpen(t, n.options(t, fs))
	defer db.Close()
	random := rand.New(rand.NewPCG(1, 2))
	data := make([]byte, n.entryBytes)
	sinceSnapshot := make([]int64, n.shards)
	for s := range sinceSnapshot {
		sinceSnapshot[s] = random.Int64N(n.snapshotBytes)
	}
	round := func(rate func(int) float64) {
		for s := range n.shards {
			if random.Float64() >= rate(s) {
				continue
			}
			l := db.logFor(uint32(s))
			must(t, l.StoreLog(&raft.Log{Index: l.last + 1, Term: 1, Data: data}))
			sinceSnapshot[s] += int64(len(data))
			staggered := n.snapshotBytes + int64(s%4)*n.snapshotBytes/8
			if sinceSnapshot[s] > staggered {
				sinceSnapshot[s] = 0
				must(t, l.DeleteRange(l.first, l.last-1))
			}
		}
		wait(db)
	}
	for range n.roundsPerSnapshot() {
		round(evenRate)
	}
	bytes, syncs, logged := fs.bytes.Load(), fs.syncs.Load(), db.Stats().Bytes
	for range n.rounds {
		round(n.rate)
	}
	logged = db.Stats().Bytes - logged
	c := spaceOf(t, db)
	c.written = float64(fs.bytes.Load()-bytes) / float64(logged)
	c.syncs = float64(fs.syncs.Load()-syncs) / float64(logged) * float64(n.memTableBytes)
	return c
}

// roundsPerSnapshot returns the number of rounds in which every busy shard takes a snapshot.
func (n nodeLoad) roundsPerSnapshot() int { return int(n.snapshotBytes*11/8)/n.entryBytes + 1 }

func spaceOf(t testing.TB, db *DB) (c logCosts) {
	for _, l := range db.allLogs() {
		c.liveBytes += l.Bytes()
	}
	names, err := db.fs.List(db.options.Dir + "/log")
	must(t, err)
	for _, name := range names {
		if strings.HasSuffix(name, ".sst") {
			info, err := db.fs.Stat(db.options.Dir + "/log/" + name)
			must(t, err)
			c.tables++
			c.diskBytes += info.Size()
		}
	}
	return c
}

func (n nodeLoad) options(t testing.TB, fs vfs.FS) Options {
	o := testOptions(t, fs)
	o.MemTableBytes = n.memTableBytes
	o.RetainBytes = n.snapshotBytes / 4
	return o
}

func (n nodeLoad) measure(t *testing.T) (c logCosts) {
	synctest.Test(t, func(t *testing.T) {
		c = n.run(t, func(*DB) { synctest.Wait() })
	})
	t.Logf("%d shards: %v", n.shards, c)
	return c
}

// pollUntilIdle waits for Pebble's flushes and compactions in a benchmark, which cannot use synctest.
func pollUntilIdle(db *DB) {
	for {
		m := db.pebble.Metrics()
		if m.Flush.NumInProgress+m.Compact.NumInProgress == 0 {
			return
		}
		time.Sleep(time.Millisecond)
	}
}
