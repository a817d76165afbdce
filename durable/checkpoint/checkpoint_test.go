package checkpoint

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/memory"
)

// breaking is a record store that returns an error for a chosen transaction, either before or after committing it.
type breaking struct {
	record.Store
	left int
}

var errBroken = errors.New("broken")

func (s *breaking) Update(ctx context.Context, f func(record.Tx) error) error {
	s.left--
	switch {
	case s.left == 0:
		return errBroken
	case s.left == -1: // commit, but report an error as if the reply was lost
		_ = s.Store.Update(ctx, f)
		return errBroken
	}
	return s.Store.Update(ctx, f)
}

func mustOpen(t testing.TB) *memory.Store {
	s, err := memory.New(Tables()...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func saver(s record.Store, number int) *Saver {
	return &Saver{Store: s, Random: func(b []byte) { number++; copy(b, fmt.Sprintf("%016d", number)) }}
}

const testLevel = uint64(len(grid.FeatureLevels))

// oldChunk is the state in the checkpoint that saveByShard writes.
const oldChunk = "the snapshot of a shard"

// saveByShard stores a checkpoint in the shard format.
func saveByShard(ctx context.Context, store record.Store) error {
	k := sumOf([]byte(oldChunk))
	old := last{number: 1, node: backup.Node{Version: "test", Number: 1}, shards: []shardInfo{{pages: 1, chunks: 1}}}
	page := []record.Value{record.Uint(1), record.Uint(0), record.Uint(0)}
	return store.Update(ctx, func(tx record.Tx) error {
		return errors.Join(tx.Put(lastTable, old.row()),
			tx.Put(pagesTable, &record.Row{Key: page, Doc: wrap(k[:])}),
			tx.Put(chunksTable, &record.Row{Key: []record.Value{record.UUID(k)}, Doc: wrap([]byte(oldChunk))}))
	})
}

// checkByShard checks that the checkpoint of saveByShard is whole.
func checkByShard(t *rapid.T, from *Reader) {
	var got, want bytes.Buffer
	_, err := from.Source.Shards[0].Encode(&got)
	err = errors.Join(err, join(&want, func(each func([]byte) error) error { return each([]byte(oldChunk)) }))
	if err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
		t.Fatalf("the old checkpoint has %q: %v", &got, err)
	}
}
