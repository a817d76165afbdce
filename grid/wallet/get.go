package wallet

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// GetRequest asks for a user's balances.
//
//codec:generate request read=readGet required=0
type GetRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
}

// GetReply holds a wallet's balances.
//
//codec:generate append=appendGetReply decode=decodeGetReply
type GetReply struct {
	Amounts Amounts `codec:"amounts"`
}

func (s reader) get(
	ctx context.Context, c *grid.Caller, r *GetRequest,
) (reply GetReply, err error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return reply, err
	}
	reply.Amounts, err = OfUser(ctx, s.records, user)
	return reply, err
}

// OfUser returns a user's balances.
func OfUser(ctx context.Context, store record.Store, user grid.ID) (Amounts, error) {
	rows, err := tables.OfUsers(ctx, store, Table, user)
	if err != nil {
		return nil, err
	}
	if rows[0] == nil {
		return Amounts{}, nil
	}
	w, err := parseWallet(rows[0])
	return w.amounts, err
}
