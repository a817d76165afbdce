package report

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

// Decide closes a player's reports up to q.Last, which must be open. The same transaction stores
// the note, unless it is nil, and queues the sanction, which therefore survives a crash.
func Decide(
	ctx context.Context, s *grid.Services, q CloseRequest, n *note.Note, sanction []account.Command,
) error {
	return outbox.Update(ctx, s, nil, func(tx *outbox.Tx) error {
		row, err := tx.Get(cases, record.UUID(q.User))
		switch f := caseFileOf(row); {
		case err != nil:
			return err
		case q.Last > f.last:
			return fault.New(fault.NotFound, "there is no report %d about this player", q.Last)
		case q.Last <= f.closed:
			return fault.New(fault.FailedPrecondition,
				"report %d is already closed: the player's notes show the decision", q.Last)
		case n != nil:
			err = note.Put(tx, q.User, *n)
		}
		for _, c := range sanction {
			err = cmp.Or(err, tx.Send(q.User[:], c.Kind, c.Body))
		}
		return cmp.Or(err, closeUpTo(tx, q.User, q.Last))
	})
}
