package nk

import (
	"cmp"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/script/backend"
)

func (c *call) groupsGetId(ids []string) []*api.Group {
	return each(ok(c.api.Groups(c.ctx, idsOf(ids, "each group"))), toGroup)
}

func (c *call) groupCreate(
	userID, name, creatorID, lang, description, avatar string, open bool, metadata map[string]any,
	maxCount int,
) *api.Group {
	expect(name != "", "expects group name not be empty")
	expect(maxCount >= 1, "expects max_count to be >= 1")
	r := group.CreateRequest{User: idOf(userID, "user"), Name: name, Open: open, Most: maxCount,
		Language: lang, Description: description, AvatarURL: avatar,
		Metadata: objectOf(metadata)}
	return toGroup(new(ok(c.api.CreateGroup(c.ctx, &r, optionalID(creatorID, "creator")))))
}

func (c *call) groupUpdate(
	id, userID, name, creatorID, lang, description, avatar string, open bool,
	metadata map[string]any, maxCount int,
) {
	check(c.api.UpdateGroup(c.ctx, optionalID(userID, "user"), &group.UpdateRequest{
		Group: idOf(id, "group"), Name: unlessEmpty(name), Language: unlessEmpty(lang),
		Description: unlessEmpty(description), AvatarURL: unlessEmpty(avatar), Open: &open,
		Metadata: unlessEmpty(objectOf(metadata)), Most: max(maxCount, 0),
		Creator: optionalID(creatorID, "creator")}))
}

func (c *call) groupDelete(id string) {
	do(c, group.Delete, &group.DeleteRequest{Group: idOf(id, "group")})
}

func (c *call) groupsList(
	name, lang string, members *int, open *bool, limit int, cursor string,
) ([]*api.Group, string) {
	r := group.ListRequest{Name: name, Language: lang, Open: open,
		Limit: between("limit", limit, 1, group.PageMax), Cursor: cursorOf(cursor, errCursor)}
	all, next, err := c.api.SearchGroups(c.ctx, r, *cmp.Or(members, new(-1)))
	return each(ok(all, err), toGroup), alias.OfCursor(next)
}

func (c *call) groupsGetRandom(count int) []*api.Group {
	return each(ok(c.api.RandomGroups(c.ctx, between("count", count, 0, 1000))), toGroup)
}

func (c *call) groupUserJoin(id, userID, _ string) {
	do(c, group.Join, &group.OneRequest{Group: idOf(id, "group"), User: idOf(userID, "user")})
}

func (c *call) groupUserLeave(id, userID, _ string) {
	do(c, group.Leave, &group.OneRequest{Group: idOf(id, "group"), User: idOf(userID, "user")})
}

func (c *call) changeMembers(
	op grid.Operation[*group.UsersRequest, group.Done], callerID, id string, users []string,
) {
	r := group.UsersRequest{Group: idOf(id, "group"), Users: idsOf(users, "each user")}
	if len(users) > 0 {
		ok(backend.DoAs(c.ctx, c.api.Client, callerOf(callerID), op, &r))
	}
}

func (c *call) rank(up bool, callerID, id string, users []string) {
	r := group.RankRequest{Group: idOf(id, "group"), Users: idsOf(users, "each user"), Up: up}
	if len(users) > 0 {
		ok(backend.DoAs(c.ctx, c.api.Client, callerOf(callerID), group.Rank, &r))
	}
}

func (c *call) groupUsersAdd(by, id string, all []string) {
	c.changeMembers(group.Add, by, id, all)
}

func (c *call) groupUsersBan(by, id string, all []string) {
	c.changeMembers(group.Ban, by, id, all)
}

func (c *call) groupUsersKick(by, id string, all []string) {
	c.changeMembers(group.Kick, by, id, all)
}

func (c *call) groupUsersPromote(by, id string, all []string) { c.rank(true, by, id, all) }
func (c *call) groupUsersDemote(by, id string, all []string)  { c.rank(false, by, id, all) }

func memberState(number *int) group.State {
	if number == nil {
		return group.None
	}
	state, _ := group.StateOf(int64(between("state", *number, 0, group.Banned.Number())))
	return state
}

func (c *call) groupUsersList(
	id string, limit int, state *int, cursor string,
) ([]*api.GroupUserList_GroupUser, string) {
	all, next, err := c.api.Members(c.ctx, idOf(id, "group"), memberState(state),
		between("limit", limit, 1, 10_000), cursorOf(cursor, runtime.ErrGroupUserInvalidCursor))
	return each(ok(all, err), toGroupUser), alias.OfCursor(next)
}

func (c *call) userGroupsList(
	userID string, limit int, state *int, cursor string,
) ([]*api.UserGroupList_UserGroup, string) {
	page := do(c, group.Places, &group.PlacesRequest{User: idOf(userID, "user"),
		State: memberState(state), Limit: between("limit", limit, 1, group.PageMax),
		Cursor: cursorOf(cursor, runtime.ErrUserGroupInvalidCursor)})
	return each(page.Places, toUserGroup), alias.OfCursor(page.Next)
}
