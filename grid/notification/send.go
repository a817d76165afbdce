package notification

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// SendRequest tells users something: [[user, …], notification, cursor or nil].
type SendRequest struct {
	// Users are up to UsersMax. None: all who have an account if it is persistent, else all who
	// have a session now.
	Users []grid.ID
	// Notification has an ID so that a request that is sent again does not tell users twice what is
	// persistent. Who asks does not say when it was created.
	Notification Notification
	// Cursor is SendReply.Next of the request before, with the same notification; nil: from the
	// first user. Who sends a request again repeats what that one has done, not those before.
	Cursor []byte
}

// Fields is the number of fields that Append appends.
func (r *SendRequest) Fields() int { return 3 }

// Append appends the fields of the request.
func (r *SendRequest) Append(b []byte) []byte {
	return grid.AppendCursor(r.Notification.append(grid.AppendIDs(b, r.Users)), r.Cursor)
}

func readSend(in *pack.Cursor, n int) (*SendRequest, error) {
	if err := grid.CheckFields(n, 3); err != nil {
		return nil, err
	}
	users, err := grid.ReadUsers(in, UsersMax)
	if err != nil {
		return nil, err
	}
	r := &SendRequest{Users: users}
	if err := r.Notification.decode(in); err != nil {
		return nil, err
	}
	r.Notification.Created = 0
	if r.Cursor = grid.ReadCursor(in); in.Err() != nil {
		return nil, in.Err()
	}
	return r, r.Notification.check()
}

// SendReply says how many users were told: [users, next or nil].
type SendReply struct {
	Users int
	Next  []byte // where to go on, for there are more than one request tells; nil: all were told
}

func appendSendReply(out []byte, r SendReply) []byte {
	return grid.AppendCursor(pack.AppendUint(pack.AppendArray(out, 2), uint64(r.Users)), r.Next)
}

func decodeSendReply(in *pack.Cursor) (r SendReply, err error) {
	more := in.Fields(2)
	r.Users, r.Next = int(in.Uint()), grid.ReadCursor(in)
	return r, in.End(more)
}
