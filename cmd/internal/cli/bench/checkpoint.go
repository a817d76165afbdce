package bench

import (
	"bytes"
	"context"
	"math/rand/v2"

	"github.com/thronggrid/throng/durable/checkpoint"
	"github.com/thronggrid/throng/durable/sql"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
)

// readCheckpoint implements nemesis.ReadCheckpoint.
func readCheckpoint(ctx context.Context, url string, slots []grid.Slot) ([]bytes.Buffer, error) {
	db, err := sql.Open(ctx, sql.Options{URL: url, Tables: checkpoint.Tables(),
		Clock: clock.Real(), Random: rand.Int64N, Reads: true})
	if err != nil {
		return nil, err
	}
	defer db.Close()
	encoded := make([]bytes.Buffer, len(slots))
	r, err := checkpoint.Open(ctx, db)
	for i := 0; i < len(slots) && err == nil; i++ {
		err = r.CopySlot(ctx, &encoded[i], slots[i])
	}
	return encoded, err
}
