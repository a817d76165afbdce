package record

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/durable/internal/schema"
	"github.com/thronggrid/throng/grid/core/invariant"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

// grown returns the logs table extended with two columns and an index, which are added at feature levels 2 and 3.
func grown() *record.Table {
	t := logs()
	t.Columns = append(t.Columns, record.Column{Name: "note", Type: record.TypeString},
		record.Column{Name: "size", Type: record.TypeInt})
	t.Indexes = append(t.Indexes, record.Index{Name: "by_note", Columns: []string{"note", "last"}})
	t.Versions = []record.Version{
		{Level: 2, Defaults: []record.Value{record.String("none")}, Indexes: 1},
		{Level: 3, Defaults: []record.Value{record.Int(-1)}},
	}
	return t
}

func grownRow(writer, step uint64, note string) *record.Row {
	r := logRow(writer, step, step, 1)
	r.Columns = append(r.Columns, record.String(note), record.Int(-1))
	return r
}

// filledRows is large enough that an index build takes several steps.
const filledRows = 2*buildRowsMax + 100

// filled returns a disk on which the test table "logs" is populated and still has its first schema version.
func filled(t *testing.T) *vfs.MemFS {
	t.Helper()
	fs, table := vfs.NewCrashableMem(), logs()
	s := mustOpen(t, testOptions(t, fs, table))
	for from := uint64(0); from < filledRows; from += 300 {
		var rows []*record.Row
		for n := from; n < min(from+300, filledRows); n++ {
			rows = append(rows, logRow(n%2, n, n, 1))
		}
		put(t, s, table, rows...)
	}
	must(t, s.Close())
	return fs
}

func TestOnlyTablesWithRowsLogTheirMigration(t *testing.T) {
	for fs, lines := range map[*vfs.MemFS]int{vfs.NewMem(): 0, filled(t): 4} {
		var log strings.Builder
		o := testOptions(t, fs, grown())
		o.Logger = slog.New(slog.NewTextHandler(&log, nil))
		s := mustOpen(t, o)
		must(t, errors.Join(s.Raise(3), s.Close()))
		if got := strings.Count(log.String(), " table="); got != lines {
			t.Errorf("got %d lines about the table, want %d:\n%s", got, lines, &log)
		}
	}
}

// A schema upgrade that runs during other writes resumes after a crash at any point. Afterwards each index has exactly
// one entry per row.
func TestACrashWhileTablesGetNewVersions(t *testing.T) {
	left, spacing := filled(t), int64(16)
	if invariant.Enabled {
		spacing = 2 // do less, because Pebble is slow with its invariant checks on
	}
	for at, percent := int64(1), 0; ; at, percent = at+1+at/spacing, 100-percent {
		under := left.CrashClone(vfs.CrashCloneCfg{})
		var armed atomic.Bool
		var ops atomic.Int64
		var cut *vfs.MemFS
		table := grown()
		s := mustOpen(t, testOptions(t, errorfs.Wrap(under, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if armed.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite && ops.Add(1) == at {
				cut = under.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent,
					RNG: rand.New(rand.NewPCG(1, 1))})
			}
			return nil
		})), table))
		armed.Store(true)
		raiseUnderLoad(t, s, table)
		armed.Store(false)
		checkGrown(t, s, table)
		must(t, s.Close())
		if cut == nil {
			t.Logf("the upgrade takes %d operations that change the disk", ops.Load())
			return
		}
		table = grown()
		s = mustOpen(t, testOptions(t, cut, table))
		must(t, s.Raise(3))
		checkGrown(t, s, table)
		must(t, s.Close())
		x, err := Inspect(cut, "data")
		must(t, errors.Join(err, x.Close()))
		if x.Damage.Count > 0 {
			t.Errorf("%+v", x.Damage)
		}
		if t.Failed() {
			t.Fatalf("a crash before operation %d", at)
		}
	}
}

// raiseUnderLoad upgrades a table to feature level 3 during concurrent reads and writes.
func raiseUnderLoad(t *testing.T, s *Store, table *record.Table) {
	var all sync.WaitGroup
	var over atomic.Bool
	all.Go(func() {
		for n := uint64(0); !over.Load(); n = (n + 97) % filledRows {
			put(t, s, table, grownRow(n%2, n, "none"), grownRow(2, n, "none"))
			must(t, s.Update(context.Background(), func(tx record.Tx) error {
				return tx.Delete(table, grownRow(2, n, "").Key...)
			}))
		}
	})
	all.Go(func() {
		for !over.Load() {
			err := s.View(context.Background(), func(r record.Reader) error {
				page, err := r.Scan(table, record.Range{Index: "by_note", Limit: 1000, Backward: true})
				if err == nil && page.Next == nil {
					t.Errorf("%d rows are in an index that is complete", len(page.Rows))
				}
				return err
			})
			if code := fault.CodeOf(err); err != nil && code != fault.Unimplemented && code != fault.Unavailable {
				t.Error(err)
			}
		}
	})
	must(t, s.Raise(3))
	over.Store(true)
	all.Wait()
}

// checkGrown checks that scans by primary key and by each index return all rows.
func checkGrown(t *testing.T, s *Store, table *record.Table) {
	t.Helper()
	for _, index := range []string{"", "by_last", "by_note"} {
		rows := 0
		must(t, s.View(context.Background(), func(r record.Reader) error {
			for at := (record.Range{Index: index, Limit: record.RowsMax}); ; {
				page, err := r.Scan(table, at)
				for _, row := range page.Rows {
					if row.Key[0].Uint() < 2 {
						rows++
					}
					if row.Columns[1].Text() != "none" || row.Columns[2].Int() != -1 {
						return fmt.Errorf("the row %v has %v", row.Key, row.Columns)
					}
				}
				if at.After = page.Next; err != nil || at.After == nil {
					return err
				}
			}
		}))
		if rows != filledRows {
			t.Errorf("%d rows by index %q, want %d", rows, index, filledRows)
		}
	}
}

// Close interrupts an index build. The build resumes after the store is reopened.
func TestCloseInterruptsAnUpgrade(t *testing.T) {
	left := filled(t)
	synctest.Test(t, func(t *testing.T) {
		under, table := left.CrashClone(vfs.CrashCloneCfg{}), grown()
		g := &gate{FS: under, let: make(chan struct{})}
		s := mustOpen(t, testOptions(t, g, table))
		g.shut.Store(true)
		raise := call(t, func() error {
			if err := s.Raise(2); fault.CodeOf(err) != fault.Unavailable {
				return fmt.Errorf("interrupted: %w", err)
			}
			return nil
		})
		g.one(t)
		stop := call(t, s.Close)
		g.open()
		synctest.Wait()
		if !raise.returned.Load() || !stop.returned.Load() {
			t.Fatal("it has not stopped")
		}
		s = mustOpen(t, testOptions(t, under, table))
		if at := s.shapes.Load().of[table]; at.built != 1 || at.kept != 2 {
			t.Errorf("%d indexes of %d are complete", at.built, at.kept)
		}
		must(t, s.Raise(2))
		checkGrown(t, s, table)
		must(t, s.Close())
	})
}

// Until the feature level is raised, stored data and backups have exactly the bytes that the previous release would
// write.
func TestUntilTheLevelRisesAllIsAsTheLastReleaseHasIt(t *testing.T) {
	fs, table, was := vfs.NewMem(), grown(), logs()
	s := mustOpen(t, testOptions(t, fs, table))
	must(t, s.Raise(1))
	put(t, s, table, grownRow(1, 2, "none"))
	of := newShape(was, 1, 1)
	key := of.appendRowKey(nil, grownRow(1, 2, "").Key)
	want := map[string][]byte{
		string(catalogKey("")):     storeEntry(),
		string(catalogKey("logs")): catalogEntry{1, schema.Encode(was)}.encode("logs"),
		string(key):                storedRow(key, logRow(1, 2, 2, 1)),
		string(of.appendIndexKey(nil, 0, logRow(1, 2, 2, 1))): {},
		string(numberKey()): appendNumber(nil, numberKey(), 2),
	}
	it, err := s.pebble.NewIter(nil)
	must(t, err)
	for ok := it.First(); ok; ok = it.Next() {
		if value, ok := want[string(it.Key())]; !ok || !bytes.Equal(value, it.Value()) {
			t.Errorf("%q has %q, want %q", it.Key(), it.Value(), value)
		}
		delete(want, string(it.Key()))
	}
	must(t, it.Close())
	if len(want) > 0 {
		t.Errorf("missing: %q", want)
	}

	stored := s.Tables()[0]
	if !bytes.Equal(schema.Encode(stored), schema.Encode(was)) {
		t.Errorf("a backup has %+v", stored)
	}
	err = s.Update(context.Background(), func(tx record.Tx) error { return tx.Put(stored, logRow(1, 2, 3, 1)) })
	if fault.CodeOf(err) != fault.Internal {
		t.Errorf("a row is put by a look at an older version: %v", err)
	}
	must(t, s.Raise(3))
	for of, columns := range map[*record.Table]int{stored: 1, s.Tables()[0]: 3} {
		if row, err := read(s, of, record.Uint(1), record.Uint(2)); err != nil || len(row.Columns) != columns {
			t.Errorf("%v, %v, want %d columns", row, err, columns)
		}
	}
	must(t, s.Close())
}

// A table restored from a backup keeps the backup's schema version, even if the store is opened at a lower feature
// level.
func TestTablesAreRestoredAtTheirVersion(t *testing.T) {
	fs, table := vfs.NewMem(), grown()
	restored, err := schema.Decode("logs", schema.Encode(table))
	must(t, err)
	s := mustOpen(t, testOptions(t, fs, restored))
	put(t, s, restored, grownRow(1, 1, "restored"))
	must(t, s.Close())
	s = mustOpen(t, testOptions(t, fs, table))
	must(t, s.View(context.Background(), func(r record.Reader) error {
		page, err := r.Scan(table, record.Range{Index: "by_note", Limit: 1})
		if err == nil && page.Rows[0].Columns[1].Text() != "restored" {
			t.Errorf("%v", page.Rows[0])
		}
		return err
	}))
	must(t, s.Close())
}

// Open fails if the stored progress of an index build is corrupt.
func TestADamagedBuildIsRefused(t *testing.T) {
	fs, table := vfs.NewMem(), grown()
	s := mustOpen(t, testOptions(t, fs, table))
	must(t, s.Raise(2))
	must(t, s.pebble.Set(buildKey(1), []byte("damage"), pebble.Sync))
	must(t, s.Close())
	var damage *disk.CorruptionError
	_, err := Open(testOptions(t, fs, table))
	if !errors.As(err, &damage) || !strings.Contains(err.Error(), "the table logs") {
		t.Errorf("opened: %v", err)
	}
}
