package checkpoint

import (
	"cmp"
	"context"
	"io"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// A Reader reads the latest checkpoint, in either format. No new checkpoint may be written while it
// is in use.
type Reader struct {
	Number uint64
	// Source has the checkpoint's time and settings. In the shard format it also has the shards.
	Source *backup.Source
	// Level is the feature level at which the checkpoint was written. It is 0 if the checkpoint is
	// stored per shard.
	Level uint64

	store record.Store
	all   *Part
}

// Open reads the metadata of the latest checkpoint. It returns ErrNone if there is none.
func Open(ctx context.Context, store record.Store) (*Reader, error) {
	l, all, err := loadRoots(ctx, store)
	if err != nil || l.number == 0 {
		return nil, cmp.Or(err, ErrNone)
	}
	return &Reader{l.number, l.source(ctx, store), l.level, store, all}, nil
}

// Has reports whether the checkpoint has the slot format and contains the given slot.
func (r *Reader) Has(at grid.Slot) bool { return r.all.roots[at].height > 0 }

// CopySlot writes a slot's encoding to w, in the form that a pack.Decoder reads.
func (r *Reader) CopySlot(ctx context.Context, w io.Writer, at grid.Slot) error {
	_, leaves, err := r.all.roots[at].expand(ctx, r.store, at)
	if err != nil {
		return err
	}
	return slotChunks(ctx, r.store, at, leaves, func(b []byte) error { return writeFrame(w, b) })
}
