package retention

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// previewBatches is the number of batches in one page of a preview.
const previewBatches = 8

// Preview counts one page of what the rules would remove if they were set now, in Unix
// microseconds. The cursor is empty for the first page, and next is nil after the last.
func (c Client) Preview(
	ctx context.Context, records record.Store, r Rules, now int64, cursor []byte,
) (found Counts, next []byte, err error) {
	if err := r.Check(); err != nil {
		return found, nil, err
	}
	var at Cursor
	if len(cursor) > 0 {
		at, err = readCursor(new(pack.NewCursor(cursor)))
		if err != nil {
			return found, nil, grid.ErrCursor
		}
	}
	s, err := c.Get(ctx)
	if err != nil {
		return found, nil, err
	}
	f := newFinder(c.Calls, records, s.cutoffs(r, now))
	for range previewBatches {
		b, err := f.find(ctx, at)
		if err != nil {
			return Counts{}, nil, err
		}
		found.Messages += b.messages
		found.Guests += int64(len(b.guests))
		at = b.next
		if at.stage == atEnd || at.stage == inAccounts && r.GuestDays == 0 {
			return found, nil, nil
		}
		if len(b.guests) >= batchItems { // each one has cost database queries
			break
		}
	}
	return found, at.append(nil), nil
}
