package client

import (
	"context"
	"crypto/rand"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
)

// CreateGroup creates a group with the user as its first superadmin.
func (c *Client) CreateGroup(ctx context.Context, r group.CreateRequest) (group.Group, error) {
	if r.ID == (grid.ID{}) { // choosing the id here makes retries idempotent
		_, _ = rand.Read(r.ID[:]) // never fails
	}
	reply, err := do(ctx, c, &group.Create, &r)
	return reply.Group, err
}

// UpdateGroup changes the fields set in r. It requires the group's admin role.
func (c *Client) UpdateGroup(ctx context.Context, r group.UpdateRequest) error {
	return exec(ctx, c, &group.Update, &r)
}

// DeleteGroup deletes a group if it exists. It requires the group's superadmin role.
func (c *Client) DeleteGroup(ctx context.Context, id grid.ID) error {
	return exec(ctx, c, &group.Delete, &group.DeleteRequest{Group: id})
}

// JoinGroup joins an open group, or requests to join a closed one. A zero user means the caller;
// naming another user requires the server key.
func (c *Client) JoinGroup(ctx context.Context, id, user grid.ID) error {
	return exec(ctx, c, &group.Join, &group.OneRequest{Group: id, User: user})
}

// LeaveGroup leaves a group or withdraws a join request. A zero user means the caller; naming
// another user requires the server key.
func (c *Client) LeaveGroup(ctx context.Context, id, user grid.ID) error {
	return exec(ctx, c, &group.Leave, &group.OneRequest{Group: id, User: user})
}

// AddToGroup adds users to a group, with or without a join request. It requires the admin role.
func (c *Client) AddToGroup(ctx context.Context, id grid.ID, users ...grid.ID) error {
	return exec(ctx, c, &group.Add, &group.UsersRequest{Group: id, Users: users})
}

// KickFromGroup removes members, declines join requests and lifts bans. It requires the admin role.
func (c *Client) KickFromGroup(ctx context.Context, id grid.ID, users ...grid.ID) error {
	return exec(ctx, c, &group.Kick, &group.UsersRequest{Group: id, Users: users})
}

// BanFromGroup removes users from a group and prevents them from rejoining. It requires the admin
// role.
func (c *Client) BanFromGroup(ctx context.Context, id grid.ID, users ...grid.ID) error {
	return exec(ctx, c, &group.Ban, &group.UsersRequest{Group: id, Users: users})
}

// RankInGroup changes members' roles to superadmin, admin or member. Admins may make any change
// that does not involve the superadmin role.
func (c *Client) RankInGroup(
	ctx context.Context, id grid.ID, users []grid.ID, to group.State,
) error {
	k := c.request(&group.Rank.Op, &group.RankRequest{Group: id, Users: users, State: to})
	k.once = to == group.None // only a move by one rank is unsafe to repeat
	_, err := finish(ctx, c, k, group.Rank.Decode)
	return err
}

// ListGroups searches groups, and returns a page of them.
func (c *Client) ListGroups(ctx context.Context, r group.ListRequest) (group.ListReply, error) {
	return do(ctx, c, &group.List, &r)
}

// Groups returns the groups with the given ids, omitting any that do not exist.
func (c *Client) Groups(ctx context.Context, ids ...grid.ID) ([]group.Group, error) {
	r, err := do(ctx, c, &group.Get, &group.GetRequest{Groups: ids})
	return r.Groups, err
}

// GroupMembers returns a page of a group's members and join requests.
func (c *Client) GroupMembers(
	ctx context.Context, r group.MembersRequest,
) (group.MembersReply, error) {
	return do(ctx, c, &group.ListMembers, &r)
}

// GroupsOf returns a page of a user's groups, with the user's membership state in each.
func (c *Client) GroupsOf(
	ctx context.Context, r group.PlacesRequest,
) (group.PlacesReply, error) {
	return do(ctx, c, &group.Places, &r)
}
