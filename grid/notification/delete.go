package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
)

// DeleteRequest deletes stored notifications of a user. Encoding: [user or nil, [id, …]].
//
//codec:generate request
type DeleteRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
	IDs  []grid.ID
}

// DeleteReply is the empty reply to a DeleteRequest. Encoding: [].
//
//codec:generate decode=decodeDeleteReply
type DeleteReply struct{}

// prepareDelete validates a DeleteRequest and encodes the command's body: [user, [id, …]].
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
	return c.User[:], grid.AppendIDs(pack.AppendBytes(pack.AppendArray(out, 2), user[:]), ids), nil
}

func readDeleted(body []byte) (user grid.ID, ids []grid.ID, err error) {
	in := pack.NewCursor(body)
	in.Fields(2)
	if user, err = grid.ReadUser(&in); err == nil {
		ids, err = grid.ReadIDs(&in, DeletedMax)
	}
	return user, ids, err
}

// removeReads implements grid.Op.Reads.
func removeReads(body []byte, want func(*record.Table, ...record.Value)) {
	user, ids, _ := readDeleted(body)
	personalReads(want, user, ids)
	want(marksTable, record.UUID(user))
}

func remove(tx record.Tx, _ int64, body, out []byte) ([]byte, error) {
	user, ids, err := readDeleted(body)
	if err != nil {
		return out, err
	}
	deleted, err := deletePersonal(tx, user, ids)
	if err == nil && deleted < len(ids) {
		err = deleteBroadcasts(tx, user, ids)
	}
	return pack.AppendArray(out, 0), err
}
