package wal

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestDeletedEntriesAreErased(t *testing.T) {
	const last, size = 300, 4000 // several memtables, so that Pebble reuses its files
	fs := vfs.NewCrashableMem()
	db := mustOpen(t, testOptions(t, fs))
	cut, dropped, busy := mustLog(t, db, 1), mustLog(t, db, 2), mustLog(t, db, 3)
	for index := uint64(1); index <= last; index++ {
		must(t, errors.Join(cut.StoreLog(entry(1, index, size)), dropped.StoreLog(entry(2, index, size))))
	}
	must(t, errors.Join(cut.DeleteThrough(last-1), cut.DeleteThrough(last), dropped.Delete()))
	var writing sync.WaitGroup
	writing.Go(func() {
		for index := uint64(1); index <= last; index++ {
			if err := busy.StoreLog(entry(3, index, 100)); err != nil {
				t.Error(err)
			}
		}
	})
	must(t, db.Erase(context.Background()))
	writing.Wait()
	if got := cut.Bytes(); got < size || got > 3*size {
		t.Errorf("one entry counts as %d bytes", got)
	}
	crashed := fs.CrashClone(vfs.CrashCloneCfg{})
	must(t, db.Close()) // waits until Pebble has deleted its obsolete files
	names, err := fs.List("data/log")
	must(t, err)
	for _, name := range names {
		f, err := fs.Open("data/log/" + name)
		must(t, err)
		b, err := io.ReadAll(f)
		must(t, errors.Join(err, f.Close()))
		for _, text := range []string{"1/1 1/1 ", "1/250 1/250 ", "1/299 1/299 ", "2/1 2/1 ", "2/300 2/300 "} {
			if bytes.Contains(b, []byte(text)) {
				t.Errorf("%s still has %q", name, text)
			}
		}
	}
	db = mustOpen(t, testOptions(t, crashed))
	wantEntries(t, mustLog(t, db, 1), last, last, size)
	wantEntries(t, mustLog(t, db, 3), 1, last, 100)
	must(t, db.Close())
}
