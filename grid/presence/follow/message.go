package follow

import (
	"cmp"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Internal requests, used when translating follows from Nakama's protocol. Their body is a list of
// user ids (Users). Clients of the binary protocol cannot send them.
const (
	// KindFollow starts following users. The reply has their statuses, as one presence.ListReply
	// per user.
	KindFollow grid.Kind = 0x0393
	// KindUnfollow stops following users. A script or backend may also have joined the session to
	// some of their status streams. The reply, a Users, lists those users.
	KindUnfollow grid.Kind = 0x0394
)

// The requests of the binary protocol, presence.follow and presence.unfollow. Their body is a
// Request, and their reply is empty.
const (
	KindClientFollow   grid.Kind = 0x0303
	KindClientUnfollow grid.Kind = 0x0304
)

// Request names 1 to RequestUsersMax users to follow or unfollow.
//
//codec:generate request
type Request struct {
	Users Users `codec:"ids"`
}

// DecodeRequest reads a Request, and returns its users without duplicates.
func DecodeRequest(in *pack.Cursor) (users Users, _ error) {
	more := in.Fields(1)
	all, err := grid.ReadUsers(in, RequestUsersMax)
	if err = cmp.Or(err, in.End(more)); err == nil && len(all) == 0 {
		err = fault.New(fault.InvalidArgument, "the list of users is empty")
	}
	for _, user := range all {
		if !slices.Contains(users, user) {
			users = append(users, user)
		}
	}
	return users, err
}

// Users is a list of distinct, nonzero user ids. Encoding: [user, …].
type Users []grid.ID

// Fields is the number of fields that Append appends.
func (u Users) Fields() int { return len(u) }

// Append appends the ids.
func (u Users) Append(b []byte) []byte {
	for i := range u {
		b = pack.AppendBytes(b, u[i][:])
	}
	return b
}

// DecodeUsers reads a Users.
func DecodeUsers(in *pack.Cursor) (Users, error) {
	return grid.ReadUsers(in, len(in.Rest())/len(grid.ID{}))
}
