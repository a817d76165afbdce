package group

import "github.com/thronggrid/throng/grid"

// Standing is a user's membership in a group. Encoding: [user, state, join time].
type Standing struct {
	User  grid.ID `codec:"uncheckedID" key:"user_id"`
	State State   `codec:"state" column:"state,state"`
	Since int64   `column:"since"` // when the user joined or asked to join, in µs since 1970
}

// Place is a group together with a user's membership in it. Encoding: [group, state, join time].
type Place struct {
	Group Group
	State State `codec:"state"`
	Since int64 // when the user joined or asked to join, in µs since 1970
}

// MembersRequest lists a group's members and join requests, ordered by State and then by join time.
//
//codec:generate request read=readMembers
type MembersRequest struct {
	Group  grid.ID
	State  State  `codec:"state"`        // filter; None selects all states except Banned
	Limit  int    `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor []byte // Next from the previous page, or nil
}

// PlacesRequest lists a user's groups, ordered by the user's State and then by join time.
//
//codec:generate request read=readPlaces
type PlacesRequest struct {
	User grid.ID `codec:"user,nil"` // defaults to the caller; anyone may name any user
	// State filters by the user's state. None selects all states except Banned.
	State  State  `codec:"state"`
	Limit  int    `codec:"page=PageMax"` // page size; the default and maximum is PageMax
	Cursor []byte // Next from the previous page, or nil
}

// MembersReply is a page of a group's members.
//
//codec:generate append=appendMembersReply decode=decodeMembersReply
type MembersReply struct {
	Members []Standing
	Next    []byte `codec:"cursor"` // cursor of the next page, or nil on the last page
}

// PlacesReply is a page of a user's groups.
//
//codec:generate append=appendPlacesReply decode=decodePlacesReply
type PlacesReply struct {
	Places []Place `name:"memberships"`
	Next   []byte  `codec:"cursor"` // cursor of the next page, or nil on the last page
}
