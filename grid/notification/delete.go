package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// DeleteRequest deletes stored notifications of a user.
//
//codec:generate request command
type DeleteRequest struct {
	// defaults to the caller; only a backend may name another user
	User grid.ID   `codec:"user,nil"`
	IDs  []grid.ID `sdk:"required"`
}

// DeleteReply is the empty reply to a DeleteRequest.
//
//codec:generate reply
type DeleteReply struct{}

// prepareDelete reads a DeleteRequest by hand, to check the user before the list of ids.
func prepareDelete(
	c *grid.Caller, in *pack.Cursor, n int, out []byte,
) (key, body []byte, err error) {
	if err := grid.CheckFields(n, 2); err != nil {
		return nil, out, err
	}
	user, err := grid.ReadWhom(in)
	if err == nil {
		user, err = c.Whom(user)
	}
	if err != nil {
		return nil, out, err
	}
	ids, err := grid.ReadIDs(in, DeletedMax)
	if err != nil {
		return nil, out, err
	}
	return c.User[:], appendDeleteRequest(out, DeleteRequest{user, ids}), nil
}

func removeReads(r DeleteRequest, want func(*record.Table, ...record.Value)) {
	personalReads(want, r.User, r.IDs)
	want(marksTable, record.UUID(r.User))
}

func remove(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	r, err := decodeDeleteRequest(new(pack.NewCursor(body)))
	if err != nil {
		return out, err
	}
	deleted, err := deletePersonal(tx, r.User, r.IDs)
	if err == nil && deleted < len(r.IDs) {
		err = deleteBroadcasts(tx, r.User, r.IDs)
	}
	return appendDeleteReply(out, DeleteReply{}), err
}
