package nk

import "github.com/thronggrid/throng/grid/group"

// nk.group_create(userId: string, name: string, creatorId?: string, langTag?: string,
// description?: string, avatarUrl?: string, open?: boolean, metadata?: Data,
// maxCount?: number): Group - Creates a group with the player as its superadmin.
// Differs: the creator defaults to the first superadmin; up to 10,000 members
func groupCreate(c Call) {
	r := group.CreateRequest{User: c.id(1, "user ID"), Name: c.CheckString(2),
		Open: c.OptBool(7, false), Most: c.OptInt(9, group.MembersDefault)}
	creator := c.optionalID(3, "owner ID")
	r.Texts = group.Texts{Language: c.OptString(4, ""), Description: c.OptString(5, ""),
		AvatarURL: c.OptString(6, ""), Metadata: c.metadata(8)}
	c.expect(r.Name != "", 2, "expects group name not be empty")
	c.expect(r.Most >= 1, 9, "expects max_count to be >= 1")
	g, err := c.api.CreateGroup(c.CallContext(), &r, creator)
	c.check("error while trying to create group", err)
	c.Return(groupRecord(&g))
}

// nk.group_update(groupId: string, callerId?: string, name?: string, creatorId?: string,
// langTag?: string, description?: string, avatarUrl?: string, open?: boolean, metadata?: Data,
// maxCount?: number): void - Changes a group. Null keeps a field.
func groupUpdate(c Call) {
	const failure = "error while trying to update group"
	user := c.optionalID(2, "user ID")
	r := group.UpdateRequest{Group: c.id(1, "group ID"), Name: pointerIfSet(c.OptString(3, "")),
		Language: c.optionalString(5), Description: c.optionalString(6),
		AvatarURL: c.optionalString(7), Most: c.OptInt(10, 0)}
	r.Creator = c.optionalID(4, "creator ID")
	r.Open, r.Metadata = c.optionalBool(8), pointerIfSet(c.metadata(9))
	c.check(failure, c.api.UpdateGroup(c.CallContext(), user, &r))
}

// groupDelete deletes a group, if it exists.
// nk.group_delete(groupId: string): void - Deletes a group.
func groupDelete(c Call) {
	must(c, "error while trying to delete group", group.Delete,
		&group.DeleteRequest{Group: c.id(1, "group ID")})
}

// nk.groups_get_id(groupIds: string[]): Group[] - Returns the groups that exist.
func groupsGet(c Call) {
	all, err := c.api.Groups(c.CallContext(), c.requiredIDs(1, "group ID"))
	c.check("failed to get groups", err)
	c.Return(list(all, groupRecord))
}

// nk.groups_list(name?: string, langTag?: string, open?: boolean, maxMembers?: number,
// limit?: number, cursor?: string): Required<GroupList> - Searches for groups.
// Differs: if no name is given to search for, the largest groups come first; up to 10,000 per call
func groupsList(c Call) {
	r := group.ListRequest{Name: c.OptString(1, ""), Language: c.OptString(2, ""),
		Open: c.optionalBool(3), Limit: c.limit(5, membersMax), Cursor: c.cursor(6)}
	all, next, err := c.api.SearchGroups(c.CallContext(), r, c.OptInt(4, -1))
	c.check("error listing groups", err)
	c.returnPage("groups", list(all, groupRecord), next)
}

// nk.groups_get_random(count: number): Group[] - Returns up to 1,000 random groups.
func groupsRandom(c Call) {
	all, err := c.api.RandomGroups(c.CallContext(), c.randomCount())
	c.check("error listing groups", err)
	c.Return(list(all, groupRecord))
}
