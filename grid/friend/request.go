package friend

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// ChangeRequest names the players to add, remove or block. Unknown players are skipped.
//
//codec:generate request
type ChangeRequest struct {
	// For is the owner of the friend list, by default the caller. Only a backend may name another
	// user.
	For   grid.ID   `name:"user" codec:"user,nil"`
	Users []grid.ID `nakama:"ids"`
	Names []string  `nakama:"usernames"` // usernames; at most UsersMax together with Users
	// Metadata is a JSON object that Add stores in the user's friend list. The other player cannot
	// see it. If empty, the stored metadata is unchanged.
	Metadata string `sdk:"json"`
	// Note makes Add only update the metadata of friends and sent requests, without sending new
	// requests.
	Note bool `name:"metadata_only" codec:"omitempty"`
	// Provider marks the request as an import from a service such as "steam". Only a backend may
	// set it. Add then makes the players friends at once, and stores the provider in the metadata
	// of both. Remove keeps blocks and notifies nobody.
	Provider string `codec:"omitempty"`
}

func readChange(in *pack.Cursor, n int) (r *ChangeRequest, err error) {
	if err := grid.CheckFields(n, 4); err != nil {
		return nil, err
	}
	r = new(ChangeRequest)
	if r.For, err = grid.ReadWhom(in); err != nil {
		return nil, err
	}
	if r.Users, err = grid.ReadUsers(in, UsersMax); err != nil {
		return nil, err
	}
	names := in.Array()
	if n := len(r.Users) + names; n > UsersMax {
		return nil, fault.OverLimit("too many users (%d); use up to %d", n, UsersMax)
	}
	for range names {
		r.Names = append(r.Names, string(in.String()))
	}
	r.Metadata = string(in.String())
	if n > 4 {
		r.Note = in.Bool()
	}
	if n > 5 {
		r.Provider = string(in.String())
	}
	switch {
	case in.Err() != nil:
		return nil, in.Err()
	case r.Metadata != "" && !grid.IsObject([]byte(r.Metadata)):
		return nil, fault.New(fault.InvalidArgument, "metadata must be a JSON object")
	}
	return r, nil
}

// checkMetadata limits the size of a friend's metadata. Server code may store more than players.
func checkMetadata(c *grid.Caller, r *ChangeRequest) error {
	limit := min(MetadataBytesMax, addedBytesMax/max(1, len(r.Users)+len(r.Names)))
	switch {
	case c.Server:
		return c.Limits.CheckMetadata(len(r.Metadata))
	case len(r.Metadata) > limit:
		return fault.OverLimit(
			"metadata is too large (%d bytes); use up to %d", len(r.Metadata), limit)
	}
	return nil
}

// ChangeReply is the empty reply to a ChangeRequest.
//
//codec:generate append=appendChangeReply decode=decodeChangeReply
type ChangeReply struct{}
