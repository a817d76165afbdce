package nakama

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

var memberMethods = []Method{
	{Name: "JoinGroup", Route: "POST /v2/group/{group_id}/join", Handler: onCaller(group.Join)},
	{Name: "LeaveGroup", Route: "POST /v2/group/{group_id}/leave", Handler: onCaller(group.Leave)},
	{Name: "AddGroupUsers", Route: "POST /v2/group/{group_id}/add", Handler: onUsers(group.Add)},
	{Name: "KickGroupUsers", Route: "POST /v2/group/{group_id}/kick", Handler: onUsers(group.Kick)},
	{Name: "BanGroupUsers", Route: "POST /v2/group/{group_id}/ban", Handler: onUsers(group.Ban)},
	{Name: "PromoteGroupUsers", Route: "POST /v2/group/{group_id}/promote", Handler: rank(true)},
	{Name: "DemoteGroupUsers", Route: "POST /v2/group/{group_id}/demote", Handler: rank(false)},
	{Name: "ListGroupUsers", Route: "GET /v2/group/{group_id}/user", Handler: Handle(listMembers)},
	{Name: "ListUserGroups", Route: "GET /v2/user/{user_id}/group",
		Handler: Handle(listUserGroups)},
}

// GroupUser is an entry in a group's member list.
type GroupUser struct {
	User  User `json:"user" pb:"1"`
	State int  `json:"state" pb:"2,value"`
}

// NewGroupUser converts a group member to Nakama's form. u is the member's profile.
func NewGroupUser(s *group.Standing, u User) GroupUser { return GroupUser{u, s.State.Number()} }

// UserGroup is an entry in the list of a player's groups.
type UserGroup struct {
	Group Group `json:"group" pb:"1"`
	State int   `json:"state" pb:"2,value"`
}

// NewUserGroup converts one of a player's group memberships to Nakama's form.
func NewUserGroup(p *group.Place) UserGroup {
	return UserGroup{NewGroup(&p.Group), p.State.Number()}
}

// onCaller returns a handler that applies op to the caller's own group membership.
func onCaller(op grid.Operation[*group.OneRequest, group.Done]) Handler {
	return Handle(func(c *Call, q *groupRequest) (Empty, error) {
		id, err := parseID(q.GroupID, errGroupID)
		if err == nil {
			_, err = write(c, op, &group.OneRequest{Group: id})
		}
		return Empty{}, err
	})
}

type groupUsersRequest struct {
	groupRequest
	UserIDs []string `json:"user_ids" pb:"2"`
}

func (q *groupUsersRequest) parse() (r group.UsersRequest, err error) {
	const message = "User ID must be a valid ID."
	if r.Group, err = parseID(q.GroupID, errGroupID); err != nil {
		return r, err
	}
	if r.Users, err = parseIDs(q.UserIDs, message); len(r.Users) < len(q.UserIDs) {
		err = invalid(message) // parseIDs dropped a zero ID, which cannot be a member
	}
	return r, err
}

// onUsers returns a handler that applies op to the users listed in the request.
func onUsers(op grid.Operation[*group.UsersRequest, group.Done]) Handler {
	return Handle(func(c *Call, q *groupUsersRequest) (Empty, error) {
		r, err := q.parse()
		if err == nil {
			_, err = write(c, op, &r)
		}
		return Empty{}, err
	})
}

// rank returns a handler that promotes or demotes group members by one rank.
func rank(up bool) Handler {
	return Handle(func(c *Call, q *groupUsersRequest) (Empty, error) {
		r, err := q.parse()
		if err != nil {
			return Empty{}, err
		}
		if len(r.Users) == 0 && !up {
			return Empty{}, invalid("User IDs must be set.")
		}
		return noReply(write(c, group.Rank,
			&group.RankRequest{Group: r.Group, Users: r.Users, Up: up}))
	})
}

// parseMembership validates a request to list a group's members or a user's groups. The text
// argument is the group or user ID. To match Nakama, the error for a malformed ID always says
// "Group ID".
func (q *statePage) parseMembership(text string) (id grid.ID, r group.MembersRequest, err error) {
	if id, err = parseID(text, errGroupID); err != nil {
		return id, r, err
	}
	if r.Limit, r.Cursor, err = q.parse(0, group.PageMax); err == nil && q.State != nil {
		r.State, err = group.StateOf(int64(*q.State))
	}
	return id, r, err
}

type listMembersRequest struct {
	groupRequest
	statePage `pb:"limit=2,state=3,cursor=4"`
}

type groupUserList struct {
	Users  []GroupUser `json:"group_users,omitempty" pb:"1"`
	Cursor string      `json:"cursor,omitempty" pb:"2"`
}

func listMembers(c *Call, q *listMembersRequest) (out groupUserList, err error) {
	id, r, err := q.parseMembership(q.GroupID)
	if err != nil {
		return out, err
	}
	r.Group = id
	ctx := ReadingUsers(c.Context())
	page, err := call.Do(ctx, c.Calls, c.Caller, group.ListMembers, &r)
	if err != nil {
		return out, err
	}
	all, err := joinUsers(ctx, c, page.Members, NewGroupUser, withEdgeCounts,
		func(s *group.Standing) grid.ID { return s.User })
	return groupUserList{all, alias.OfCursor(page.Next)}, err
}

type listUserGroupsRequest struct {
	UserID    string `json:"user_id" pb:"1"`
	statePage `pb:"limit=2,state=3,cursor=4"`
}

type userGroupList struct {
	Groups []UserGroup `json:"user_groups,omitempty" pb:"1"`
	Cursor string      `json:"cursor,omitempty" pb:"2"`
}

func listUserGroups(c *Call, q *listUserGroupsRequest) (out userGroupList, err error) {
	id, r, err := q.parseMembership(q.UserID)
	if err != nil || id == (grid.ID{}) { // the system user has no groups
		return out, err
	}
	page, err := do(c, group.Places,
		&group.PlacesRequest{User: id, State: r.State, Limit: r.Limit, Cursor: r.Cursor})
	return userGroupList{convertAll(page.Places, func(p *group.Place) UserGroup {
		p.Group.Metadata = normalize(p.Group.Metadata)
		return NewUserGroup(p)
	}), alias.OfCursor(page.Next)}, err
}
