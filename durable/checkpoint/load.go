package checkpoint

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/record"
)

// ErrNone means that there is no checkpoint.
var ErrNone = errors.New("the database has no checkpoint")

// errDamaged means that a part of the latest checkpoint is missing or corrupt.
var errDamaged = errors.New("the checkpoint is damaged")

func damagedf(format string, args ...any) error {
	return fmt.Errorf("%w: %s", errDamaged, fmt.Sprintf(format, args...))
}

// source returns the checkpoint as a backup source. The source lists no shards if the checkpoint is
// stored per slot. A shard is read from the database when its Encode function runs.
func (l *last) source(ctx context.Context, store record.Store) *backup.Source {
	source := &backup.Source{Made: l.made, Node: l.node}
	for i, x := range l.shards {
		source.Shards = append(source.Shards, backup.Shard{Term: x.term, Index: x.index,
			Encode: func(w io.Writer) (uint64, error) {
				sums, err := l.sums(ctx, store, i)
				if err == nil {
					err = join(w, func(each func([]byte) error) error {
						return chunks(ctx, store, sums, sumOf, each)
					})
				}
				if err != nil {
					return 0, fmt.Errorf("shard %d of the checkpoint: %w", i, err)
				}
				return x.digest, nil
			}})
	}
	return source
}

func lastOf(ctx context.Context, store record.Store) (l *last, err error) {
	err = store.View(ctx, func(r record.Reader) (err error) {
		l, err = load(r)
		return err
	})
	if err == nil && l.number == 0 {
		err = ErrNone
	}
	return l, err
}

// Info describes a checkpoint.
type Info struct {
	Number uint64
	Made   int64 // when the state was captured, in Unix µs
	Bytes  int64 // total size of the shards
}

// Last describes the latest checkpoint.
func Last(ctx context.Context, store record.Store) (Info, error) {
	l, err := lastOf(ctx, store)
	if err != nil {
		return Info{}, err
	}
	out := Info{Number: l.number, Made: l.made, Bytes: l.bytes}
	for _, x := range l.shards {
		out.Bytes += int64(x.bytes)
	}
	return out, nil
}

// chunks reads and verifies the chunks with the given hashes, and passes them to the callback in
// order.
func chunks(
	ctx context.Context, store record.Store, sums []sum, hash func([]byte) sum,
	each func([]byte) error,
) error {
	for some := range slices.Chunk(sums, batchChunks) {
		var rows []*record.Row
		if err := store.View(ctx, func(r record.Reader) (err error) {
			rows, err = r.GetMany(chunksTable, chunkKeys(some)...)
			return err
		}); err != nil {
			return err
		}
		for i, row := range rows {
			if row == nil {
				return damagedf("the chunk %v is missing", some[i])
			}
			chunk, err := unwrap(row.Doc)
			if err != nil || hash(chunk) != some[i] {
				return damagedf("the chunk %v: checksum mismatch", some[i])
			}
			if err := each(chunk); err != nil {
				return fmt.Errorf("the chunk %v: %w", some[i], err)
			}
		}
	}
	return nil
}
