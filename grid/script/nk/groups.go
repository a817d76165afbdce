package nk

import (
	"cmp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
)

// nk.group_create(userId: string, name: string, creatorId?: string, langTag?: string,
// description?: string, avatarUrl?: string, open?: boolean, metadata?: Data,
// maxCount?: number): Group - Creates a group with the player as its superadmin.
// Differs: the creator defaults to the first superadmin; up to 10,000 members
func groupCreate(c Call) {
	r := group.CreateRequest{User: c.id(1, "user ID"), Name: c.CheckString(2),
		Open: c.OptBool(7, false), Most: c.OptInt(9, group.MembersDefault)}
	creator := cmp.Or(c.optionalID(3, "owner ID"), r.User)
	r.Texts = group.Texts{Language: c.OptString(4, ""), Description: c.OptString(5, ""),
		AvatarURL: c.OptString(6, ""), Metadata: c.metadata(8)}
	c.expect(r.Name != "", 2, "expects group name not be empty")
	c.expect(r.Most >= 1, 9, "expects max_count to be >= 1")
	c.replayable().Random(r.ID[:])
	reply := must(c, "error while trying to create group", group.Create, &r)
	if creator != r.User && c.Level() >= group.CreatorLevel {
		must(c, "error while trying to set the group's creator", group.Update,
			&group.UpdateRequest{Group: r.ID, Creator: creator})
		reply.Group.Creator = creator
	}
	c.Return(groupRecord(&reply.Group))
}

// groupUpdate requires the caller, if given, to be an admin of the group. It still uses backend
// permissions, because admins cannot change metadata themselves.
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
	if user != (grid.ID{}) && !c.isAdmin(user, r.Group) {
		c.RaiseError("%s: Group not found or you're not allowed to update.", failure)
	}
	must(c, failure, group.Update, &r)
}

// isAdmin reports whether a user is an admin or superadmin of a group.
func (c Call) isAdmin(user, groupID grid.ID) bool {
	for _, state := range []group.State{group.Superadmin, group.Admin} {
		all, _ := c.members(groupID, state, membersMax, nil)
		if slices.ContainsFunc(all, func(s group.Standing) bool { return s.User == user }) {
			return true
		}
	}
	return false
}

// groupDelete deletes a group, if it exists.
// nk.group_delete(groupId: string): void - Deletes a group.
func groupDelete(c Call) {
	must(c, "error while trying to delete group", group.Delete,
		&group.DeleteRequest{Group: c.id(1, "group ID")})
}

// nk.groups_get_id(groupIds: string[]): Group[] - Returns the groups that exist.
func groupsGet(c Call) {
	var all []group.Group
	for ids := range slices.Chunk(c.requiredIDs(1, "group ID"), group.PageMax) {
		found := must(c, "failed to get groups", group.Get, &group.GetRequest{Groups: ids})
		all = append(all, found.Groups...)
	}
	c.Return(list(all, groupRecord))
}

// nk.groups_list(name?: string, langTag?: string, open?: boolean, maxMembers?: number,
// limit?: number, cursor?: string): Required<GroupList> - Searches for groups.
// Differs: if no name is given to search for, the largest groups come first; up to 10,000 per call
func groupsList(c Call) {
	// Names are searched only by prefix, so drop a leading wildcard.
	r := group.ListRequest{Name: strings.TrimLeft(c.OptString(1, ""), "% "),
		Language: c.OptString(2, ""), Open: c.optionalBool(3)}
	if members := c.OptInt(4, -1); members >= 0 {
		// A maximum of 0 members must match no group. ListRequest treats 0 as no limit, so pass -1.
		r.Members = cmp.Or(members, -1)
	}
	all, next := c.groups(r, c.limit(5, membersMax), c.cursor(6))
	c.returnPage("groups", list(all, groupRecord), next)
}

func (c Call) groups(r group.ListRequest, limit int, from []byte) ([]group.Group, []byte) {
	return collect(limit, group.PageMax, from, func(n int, cursor []byte) ([]group.Group, []byte) {
		r.Limit, r.Cursor = n, cursor
		page := must(c, "error listing groups", group.List, &r)
		return page.Groups, page.Next
	})
}

// groupsRandom picks a random ID and returns the next groups in ID order, wrapping around at the
// end.
// nk.groups_get_random(count: number): Group[] - Returns up to 1,000 random groups.
func groupsRandom(c Call) {
	var from grid.ID
	c.replayable().Random(from[:])
	var all []group.Group
	count := c.randomCount()
	if count > 0 {
		all, _ = c.groups(group.ListRequest{From: from}, count, nil)
	}
	if rest := count - len(all); rest > 0 {
		first, _ := c.groups(group.ListRequest{From: grid.ID{15: 1}}, rest, nil)
		for _, g := range first {
			if string(g.ID[:]) < string(from[:]) {
				all = append(all, g)
			}
		}
	}
	c.Return(list(all, groupRecord))
}
