package checkpoint

import (
	"cmp"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/record"
)

// upload batches one node's writes for one checkpoint. After an error it does nothing more.
type upload struct {
	ctx    context.Context
	store  record.Store
	pause  func(context.Context, int) error
	run    grid.ID
	number uint64 // the number of the new checkpoint
	node   uint32 // the writing node, or 0 for the coordinator's own writes

	now int64 // when the node began its part, in µs

	base     *Part // the latest checkpoint
	baseMade int64 // its time, in Unix µs

	part    Part
	rows    []*record.Row // new chunks
	size    int           // total size of the new chunks
	dropped []sum         // chunks of the previous checkpoint that the new one does not need
	batches uint64
	err     error
}

// droppedBit is set in the batch column of checkpoint_loose if the row lists dropped chunks, and
// is clear if it lists new chunks. The node number and a counter fill the higher bits.
const droppedBit = 1

func (u *upload) throttle(bytes int) {
	if u.err == nil {
		u.err = u.pause(u.ctx, bytes)
	}
}

// add stores a copy of a new chunk.
func (u *upload) add(k sum, chunk []byte) {
	u.rows = append(u.rows, &record.Row{Key: []record.Value{record.UUID(k)}, Doc: wrap(chunk)})
	u.size += len(chunk)
	u.throttle(len(chunk))
	if len(u.rows) >= batchChunks || u.size >= batchBytes {
		u.flush()
	}
}

// drop schedules a chunk for deletion once the new checkpoint is valid.
func (u *upload) drop(k sum) {
	u.dropped = append(u.dropped, k)
	if len(u.dropped) >= pageSums {
		u.flush()
	}
}

// flush sends the buffered writes in one transaction.
func (u *upload) flush() {
	if u.err == nil && len(u.rows)+len(u.dropped) > 0 {
		u.batches++
		u.err = updateAs(u.ctx, u.store, u.run, u.write)
		if u.err == nil {
			u.part.Stored += int64(u.size)
			// The next transaction looks for a row that this one has written (I5).
			u.part.uploads = []uint64{u.batch(0)}
			if len(u.rows) == 0 {
				u.part.uploads[0] = u.batch(droppedBit)
			}
		}
	}
	u.rows = nil
	u.size = 0
	u.dropped = nil
}

func (u *upload) write(tx record.Tx) error {
	if err := checkUploads(tx, u.number, u.part.uploads); err != nil {
		return err
	}
	var added []sum
	for _, r := range u.rows {
		added = append(added, r.Key[0].UUID())
		if err := tx.Put(chunksTable, r); err != nil {
			return err
		}
	}
	return cmp.Or(u.list(tx, added, 0), u.list(tx, u.dropped, droppedBit))
}

// list records chunk hashes in the checkpoint_loose table, for later cleanup.
func (u *upload) list(tx record.Tx, sums []sum, kind uint64) error {
	if len(sums) == 0 {
		return nil
	}
	return tx.Put(looseTable, &record.Row{Doc: wrap(joinSums(sums)), Key: []record.Value{
		record.Uint(u.number), record.Uint(u.batch(kind))}})
}

// batch returns the batch column of the current transaction's row in checkpoint_loose.
func (u *upload) batch(kind uint64) uint64 { return uint64(u.node)<<40 | u.batches<<1 | kind }

var errUploadLost = errors.New("the database has lost a part of this checkpoint that it had " +
	"acknowledged, as happens in a failover to a replica that lags")

// checkUploads returns errUploadLost unless the database has the given batches of a checkpoint.
func checkUploads(tx record.Tx, number uint64, batches []uint64) error {
	for _, batch := range batches {
		row, err := tx.Get(looseTable, record.Uint(number), record.Uint(batch))
		if err != nil || row == nil {
			return cmp.Or(err, errUploadLost)
		}
	}
	return nil
}
