package wal

import (
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"
)

func TestFrontIsCutByBytesAndRarely(t *testing.T) {
	fs := vfs.NewMem()
	o := testOptions(t, fs)
	db := mustOpen(t, o)
	l := mustLog(t, db, 1)
	cuts := 0
	for i := uint64(1); i <= 3000; i++ {
		must(t, l.StoreLog(entry(1, i, 100)))
		if i%5 != 0 {
			continue
		}
		before, _ := l.FirstIndex()
		must(t, l.DeleteRange(before, i-2)) // compact as Raft does with TrailingLogs = 2
		if after, _ := l.FirstIndex(); after != before {
			cuts++
			var e raft.Log
			if err := l.GetLog(before, &e); err != raft.ErrLogNotFound {
				t.Fatalf("a deleted entry gives %v", err)
			}
		}
		// Allow some slack. The log may exceed RetainBytes by a quarter before it is truncated, and Bytes slightly
		// overestimates the size.
		if kept, most := l.Bytes(), o.RetainBytes*3/2; kept > most {
			t.Fatalf("%d bytes are kept at %d, at most %d", kept, i, most)
		}
	}
	if cuts < 10 || cuts > 300 {
		t.Fatalf("%d cuts", cuts)
	}
	first, _ := l.FirstIndex()
	must(t, db.Close())
	db = mustOpen(t, o)
	wantEntries(t, mustLog(t, db, 1), first, 3000, 100)
	must(t, db.Close())
}

func TestWhatRaftNeverAsksIsRefused(t *testing.T) {
	db := mustOpen(t, testOptions(t, vfs.NewMem()))
	l := mustLog(t, db, 1)
	for i := uint64(1); i <= 10; i++ {
		must(t, l.StoreLog(entry(1, i, 10)))
	}
	for name, err := range map[string]error{
		"again":        l.StoreLog(entry(1, 10, 10)),
		"index 0":      l.StoreLog(entry(1, 0, 10)),
		"inner gap":    l.StoreLogs([]*raft.Log{entry(1, 11, 1), entry(1, 13, 1)}),
		"the middle":   l.DeleteRange(3, 7),
		"long key":     l.Set([]byte(strings.Repeat("k", KeyBytesMax+1)), nil),
		"large value":  db.Put("k", make([]byte, ValueBytesMax+1)),
		"not a number": func() error { _, err := l.GetUint64([]byte("text")); return err }(),
	} {
		if err == nil {
			t.Errorf("%s: no error", name)
		}
	}
	must(t, l.DeleteRange(20, 30))
	must(t, l.StoreLogs(nil))
	wantEntries(t, l, 1, 10, 10)
	must(t, l.Set([]byte("text"), []byte("abc")))
	if _, err := l.GetUint64([]byte("text")); err == nil {
		t.Error("a text is a number")
	}
	must(t, db.Close())
}

func wantWords(t *testing.T, err error, words ...string) {
	t.Helper()
	for _, w := range words {
		if err == nil || !strings.Contains(err.Error(), w) {
			t.Errorf("the error %v does not say %q", err, w)
		}
	}
}

func TestErrorForASecondProcessSaysWhatToDo(t *testing.T) {
	o := testOptions(t, vfs.Default)
	o.Dir = t.TempDir()
	db := mustOpen(t, o)
	_, err := Open(o)
	wantWords(t, err, o.Dir, "stop that process")
	must(t, db.Close())
	must(t, mustOpen(t, o).Close())
}

func TestNewerFormatIsRefusedByName(t *testing.T) {
	fs := vfs.NewMem()
	must(t, mustOpen(t, testOptions(t, fs)).Close())
	b := readFile(t, fs, "data/log.facts")
	b[len(marksMagic)] = formatVersion + 1
	writeFile(t, fs, "data/log.facts", b)
	_, err := Open(testOptions(t, fs))
	wantWords(t, err, "data was written by a newer version", "log format 2")
}

// A StoreLogs call larger than a memtable still succeeds as one commit.
func TestVeryLargeCall(t *testing.T) {
	fs := vfs.NewMem()
	o := testOptions(t, fs)
	o.MemTableBytes = 64 << 10
	db := mustOpen(t, o)
	l := mustLog(t, db, 1)
	for from := uint64(1); from < 200; from += 40 {
		batch := make([]*raft.Log, 40)
		for i := range batch {
			batch[i] = entry(1, from+uint64(i), 16<<10)
		}
		must(t, l.StoreLogs(batch))
		must(t, l.SetUint64([]byte("CurrentTerm"), from))
	}
	wantEntries(t, l, 1, 200, 16<<10)
	must(t, db.Close())
	db = mustOpen(t, o)
	wantEntries(t, mustLog(t, db, 1), 1, 200, 16<<10)
	must(t, db.Close())
}

// A node that refuses writes never fills its memtable.
func TestLargeTruncationFreesSpaceWithoutFurtherWrites(t *testing.T) {
	o := testOptions(t, vfs.NewMem())
	o.MemTableBytes = 256 << 10
	db := mustOpen(t, o)
	l := mustLog(t, db, 1)
	for i := range uint64(200) {
		must(t, l.StoreLog(entry(1, i+1, 10_000)))
	}
	must(t, db.pebble.Flush())
	must(t, l.DeleteRange(1, 198))
	stored := func() int64 { return db.pebble.Metrics().Total().TablesSize }
	for until := time.Now().Add(30 * time.Second); stored() > 1e6 && time.Now().Before(until); {
		time.Sleep(10 * time.Millisecond)
	}
	if bytes := stored(); bytes > 1e6 {
		t.Errorf("the tables still take %d bytes", bytes)
	}
	must(t, db.Close())
}
