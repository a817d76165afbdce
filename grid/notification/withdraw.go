package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// WithdrawRequest deletes a persistent broadcast for all users. Encoding: [id].
//
//codec:generate request read=readWithdraw
type WithdrawRequest struct {
	ID grid.ID // the notification's id
}

// WithdrawReply is the reply to a WithdrawRequest. Encoding: [found].
//
//codec:generate append=appendWithdrawReply decode=decodeWithdrawReply
type WithdrawReply struct {
	Found bool // false if no stored broadcast has the id
}

// prepareWithdraw validates a WithdrawRequest and encodes it as the command's body.
func prepareWithdraw(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	r, err := readWithdraw(in, n)
	if err != nil {
		return nil, out, err
	}
	return c.User[:], r.Append(pack.AppendArray(out, r.Fields())), nil
}

// withdraw deletes a broadcast's content. Its id stays in the roster, so that a late retry of the
// SendRequest cannot bring the broadcast back.
func withdraw(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	in := pack.NewCursor(body)
	q, err := readWithdraw(&in, in.Array())
	if err != nil {
		return out, err
	}
	r, err := loadRoster(tx)
	if err != nil {
		return out, err
	}
	i := r.active(q.ID)
	if i < 0 {
		return appendWithdrawReply(out, WithdrawReply{}), nil
	}
	if err := tx.Delete(broadcastsTable, record.UUID(q.ID)); err != nil {
		return out, err
	}
	r.entries[i].sent = withdrawn
	event.Of(tx).Add(notificationDeleted, event.ID(grid.ID{}), event.ID(q.ID))
	return appendWithdrawReply(out, WithdrawReply{Found: true}), r.put(tx)
}
