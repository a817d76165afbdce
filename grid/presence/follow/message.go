package follow

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The requests that a protocol translator sends to its own event loop. Their body is a Users.
// Clients of the binary protocol cannot send them.
const (
	// KindFollow is answered with an array that has a presence.ListReply for each user.
	KindFollow grid.Kind = 0x0393
	// KindUnfollow is answered with a Users that lists the users whose status streams the session
	// is still on, because a script or backend put it there.
	KindUnfollow grid.Kind = 0x0394
)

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
