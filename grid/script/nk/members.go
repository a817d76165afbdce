package nk

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama"
)

// ownMembership returns a function that makes a user join or leave a group.
func ownMembership(op grid.Operation[*group.OneRequest, group.Done], verb string) func(Call) {
	return func(c Call) {
		r := group.OneRequest{Group: c.id(1, "group ID"), User: c.id(2, "user ID")}
		c.nonEmpty(3, "username string") // the username is unused, but Nakama requires it
		must(c, "error while trying to "+verb+" a group", op, &r)
	}
}

// membersChange returns a function that adds, kicks or bans users.
func membersChange(op grid.Operation[*group.UsersRequest, group.Done], verb string) func(Call) {
	return func(c Call) {
		r := group.UsersRequest{Group: c.id(1, "group ID"), Users: c.requiredIDs(2, "user ID")}
		if by := c.caller(3); len(r.Users) > 0 {
			mustAs(c, by, "error while trying to "+verb+" a group", op, &r)
		}
	}
}

// membersRank returns a function that promotes or demotes users.
func membersRank(up bool, verb string) func(Call) {
	return func(c Call) {
		id, users, by := c.id(1, "group ID"), c.requiredIDs(2, "user ID"), c.caller(3)
		if len(users) > 0 {
			mustAs(c, by, "error while trying to "+verb+" a group", group.Rank,
				&group.RankRequest{Group: id, Users: users, Up: up})
		}
	}
}

// members lists a group's members with the given membership state. group.None selects all except
// banned users.
func (c Call) members(
	id grid.ID, state group.State, limit int, cursor []byte,
) ([]group.Standing, []byte) {
	return collect(limit, group.PageMax, cursor,
		func(limit int, cursor []byte) ([]group.Standing, []byte) {
			page := must(c, "error while trying to list users in a group", group.ListMembers,
				&group.MembersRequest{Group: id, State: state, Limit: limit, Cursor: cursor})
			return page.Members, page.Next
		})
}

// memberState reads the script's optional argument n as a group membership state to filter by.
func (c Call) memberState(n int) group.State {
	state := group.None
	if number := c.stateFilter(n, group.Banned.Number()); number >= 0 {
		state, _ = group.StateOf(int64(number))
	}
	return state
}

func groupUsersList(c Call) {
	c = c.readingUsers()
	id := c.id(1, "group ID")
	all, next := c.members(id, c.memberState(3), c.limit(2, membersMax), c.cursor(4))
	user := func(s group.Standing) grid.ID { return s.User }
	c.returnPage("group_users",
		list(joinUsers(c, all, user, nakama.NewGroupUser), groupUserRecord), next)
}

func userGroupsList(c Call) {
	r := group.PlacesRequest{User: c.id(1, "user ID"), State: c.memberState(3),
		Limit: c.limit(2, group.PageMax), Cursor: c.cursor(4)}
	page := must(c, "error while trying to list groups for a user", group.Places, &r)
	c.returnPage("user_groups", list(page.Places, userGroupRecord), page.Next)
}
