package record

import (
	"bytes"
	"context"
	"errors"
	"io"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// filesWith returns the files that contain a text, which must not be compressible.
func filesWith(t *testing.T, fs vfs.FS, text string) (found []string) {
	names, err := fs.List("data/records")
	must(t, err)
	for _, name := range names {
		f, err := fs.Open("data/records/" + name)
		if err != nil {
			continue // Pebble has just deleted it
		}
		b, err := io.ReadAll(f)
		must(t, errors.Join(err, f.Close()))
		if bytes.Contains(b, []byte(text)) {
			found = append(found, name)
		}
	}
	return found
}

func TestDeletedRowsAreErased(t *testing.T) {
	const deleted, kept = "Qx7vK2mZp9Lw", "Bn4hT8cYe1Rj"
	table := &record.Table{Name: "texts", Key: []record.Column{{Name: "id", Type: record.TypeUint}}}
	row := func(id uint64, text string) *record.Row {
		doc := pack.AppendString(pack.AppendString(pack.AppendMap(nil, 1), "text"), text)
		return &record.Row{Key: []record.Value{record.Uint(id)}, Doc: doc}
	}
	anyRoom := func(int64) error { return nil }
	for _, readDuringDeletion := range []bool{false, true} {
		fs, skew, ctx := vfs.NewMem(), new(atomic.Int64), context.Background()
		o := testOptions(t, fs, table)
		o.Clock = clock.Skewed(nil, skew)
		s := mustOpen(t, o)
		for id := range uint64(100) { // so many that one deletion does not make Pebble compact
			put(t, s, table, row(10+id, strings.Repeat("x", 100)))
		}
		put(t, s, table, row(1, deleted), row(2, kept))
		must(t, s.erase(ctx, anyRoom))
		reader := s.pebble.NewSnapshot()
		must(t, s.Update(ctx, func(tx record.Tx) error { return tx.Delete(table, record.Uint(1)) }))
		if readDuringDeletion {
			must(t, s.compactAll(ctx, anyRoom))
		}
		must(t, reader.Close())
		must(t, s.EraseIfDue(ctx, func(int64) error { return errors.New("it is not due") }))
		must(t, s.Close())
		if len(filesWith(t, fs, deleted)) == 0 {
			t.Fatal("the search cannot find the row")
		}

		skew.Store(eraseEvery.Microseconds())
		s = mustOpen(t, o)
		noRoom := errors.New("no room")
		if err := s.EraseIfDue(ctx, func(int64) error { return noRoom }); !errors.Is(err, noRoom) {
			t.Errorf("without room, the erasure returns %v", err)
		}
		must(t, s.EraseIfDue(ctx, anyRoom))
		must(t, s.Close())
		if left := filesWith(t, fs, deleted); len(left) > 0 || len(filesWith(t, fs, kept)) == 0 {
			t.Errorf("read during the deletion: %v; the row is in %v, or another is lost", readDuringDeletion, left)
		}
	}
}
