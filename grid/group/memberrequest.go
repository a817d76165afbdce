package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// OneRequest is one user's request to join or leave a group.
//
//codec:generate request read=readOne required=1
type OneRequest struct {
	Group grid.ID
	User  grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
}

// UsersRequest names the users to add, kick or ban. The caller is skipped, as are users that the
// action does not apply to.
//
//codec:generate request read=readUsers
type UsersRequest struct {
	Group grid.ID
	Users []grid.ID `codec:"users=UsersMax" sdk:"required"`
}

// RankRequest promotes or demotes members. If neither State nor Up is set, each member is demoted
// by one rank.
//
//codec:generate request read=readRank required=3
type RankRequest struct {
	Group grid.ID
	Users []grid.ID `codec:"users=UsersMax" sdk:"required"`
	// State is the new rank: Superadmin, Admin or Member. If it is None, each member moves by one
	// rank, and the request is not idempotent.
	State State `codec:"rankState"`
	// Up sets the direction if State is None: true promotes, and false (the default) demotes.
	Up bool `name:"promote"`
}

func (r *RankRequest) users() *UsersRequest { return &UsersRequest{r.Group, r.Users} }

var errRank = fault.New(fault.InvalidArgument, "a member's rank must be one of the "+
	"states %d to %d", Superadmin.Number(), Member.Number())

// appendRankState encodes a member's rank as Nakama's number for it, or as nil for no rank.
//
//protocol:wire number?=superadmin,admin,member
func appendRankState(b []byte, s State) []byte { return appendState(b, s) }

func readRankState(in *pack.Cursor) (State, error) {
	s, err := readState(in)
	if err == nil && s != None && !s.In() {
		err = errRank
	}
	return s, err
}
