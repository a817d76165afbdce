package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
)

// nk.group_user_join(groupId: string, userId: string, username: string): void - Joins an open
// group, or asks to join a closed one.
// Differs: if a group has become open, a user with a pending request joins by repeating the request
//
// nk.group_user_leave(groupId: string, userId: string, username: string): void - Removes a player
// from a group.
func ownMembership(op grid.Operation[*group.OneRequest, group.Done], verb string) func(Call) {
	return func(c Call) {
		r := group.OneRequest{Group: c.id(1, "group ID"), User: c.id(2, "user ID")}
		c.nonEmpty(3, "username string") // the username is unused, but Nakama requires it
		must(c, "error while trying to "+verb+" a group", op, &r)
	}
}

// nk.group_users_add(groupId: string, userIds: string[], callerId?: string): void - Adds members,
// or accepts their requests.
// nk.group_users_ban(groupId: string, userIds: string[], callerId?: string): void - Removes members
// and prevents them from joining again.
// nk.group_users_kick(groupId: string, userIds: string[], callerId?: string): void - Removes
// members.
// Differs: up to 1,000 users per call
func membersChange(op grid.Operation[*group.UsersRequest, group.Done], verb string) func(Call) {
	return func(c Call) {
		r := group.UsersRequest{Group: c.id(1, "group ID"), Users: c.requiredIDs(2, "user ID")}
		if by := c.caller(3); len(r.Users) > 0 {
			mustAs(c, by, "error while trying to "+verb+" a group", op, &r)
		}
	}
}

// nk.group_users_promote(groupId: string, userIds: string[], callerId?: string): void - Raises
// members by one role.
// nk.group_users_demote(groupId: string, userIds: string[], callerId?: string): void - Lowers
// members by one role.
// Differs: up to 1,000 users per call
func membersRank(up bool, verb string) func(Call) {
	return func(c Call) {
		id, users, by := c.id(1, "group ID"), c.requiredIDs(2, "user ID"), c.caller(3)
		if len(users) > 0 {
			mustAs(c, by, "error while trying to "+verb+" a group", group.Rank,
				&group.RankRequest{Group: id, Users: users, Up: up})
		}
	}
}

// memberState reads the script's optional argument n as a group membership state to filter by.
func (c Call) memberState(n int) group.State {
	state := group.None
	if number := c.stateFilter(n, group.Banned.Number()); number >= 0 {
		state, _ = group.StateOf(int64(number))
	}
	return state
}

// nk.group_users_list(groupId: string, limit?: number, state?: number,
// cursor?: string): Required<GroupUserList> - Lists a group's members.
func groupUsersList(c Call) {
	all, next, err := c.api.Members(c.CallContext(), c.id(1, "group ID"), c.memberState(3),
		c.limit(2, membersMax), c.cursor(4))
	c.check("error while trying to list users in a group", err)
	c.returnPage("group_users", list(all, groupUserRecord), next)
}

// nk.user_groups_list(userId: string, limit?: number, state?: number,
// cursor?: string): Required<UserGroupList> - Lists a player's groups.
func userGroupsList(c Call) {
	r := group.PlacesRequest{User: c.id(1, "user ID"), State: c.memberState(3),
		Limit: c.limit(2, group.PageMax), Cursor: c.cursor(4)}
	page := must(c, "error while trying to list groups for a user", group.Places, &r)
	c.returnPage("user_groups", list(page.Places, userGroupRecord), page.Next)
}
