package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/record"
)

// WithdrawRequest deletes a persistent broadcast for all users.
//
//codec:generate request command read=.read
type WithdrawRequest struct {
	ID grid.ID // the notification's id
}

// WithdrawReply is the reply to a WithdrawRequest.
//
//codec:generate reply
type WithdrawReply struct {
	Found bool // false if no stored broadcast has the id
}

func prepareWithdraw(_ *grid.Caller, r WithdrawRequest) (WithdrawRequest, error) { return r, nil }

// withdraw deletes a broadcast's content. Its id stays in the roster, so that a late retry of the
// SendRequest cannot bring the broadcast back.
func withdraw(tx record.Tx, _ int64, q WithdrawRequest) (reply WithdrawReply, _ error) {
	r, err := loadRoster(tx)
	i := r.active(q.ID)
	if err != nil || i < 0 {
		return reply, err
	}
	if err := tx.Delete(broadcastsTable, record.UUID(q.ID)); err != nil {
		return reply, err
	}
	r.entries[i].sent = withdrawn
	event.Of(tx).Add(notificationDeleted, event.ID(grid.ID{}), event.ID(q.ID))
	return WithdrawReply{Found: true}, tx.Put(rosterTable, r.row())
}
