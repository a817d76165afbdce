package backend

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama"
)

// CreateGroup creates a group with a new ID. The creator may be zero, which means r.User.
func (a *API) CreateGroup(
	ctx context.Context, r *group.CreateRequest, creator grid.ID,
) (group.Group, error) {
	a.Replayable(ctx).Random(r.ID[:])
	reply, err := Do(ctx, a.Client, group.Create, r)
	if err != nil || cmp.Or(creator, r.User) == r.User {
		return reply.Group, err
	}
	reply.Group.Creator = creator
	err = run(ctx, a, group.Update, &group.UpdateRequest{Group: r.ID, Creator: creator})
	if err != nil {
		err = wrap("the group exists, but its creator is not set", err)
	}
	return reply.Group, err
}

// UpdateGroup requires the caller, unless it is zero, to be an admin of the group. It still uses
// backend permissions, because admins cannot change metadata themselves.
func (a *API) UpdateGroup(ctx context.Context, caller grid.ID, r *group.UpdateRequest) error {
	allowed := caller == grid.ID{}
	for _, state := range []group.State{group.Superadmin, group.Admin} {
		if allowed {
			break
		}
		all, _, err := a.members(ctx, r.Group, state, math.MaxInt, nil)
		if err != nil {
			return err
		}
		allowed = slices.ContainsFunc(all, func(s group.Standing) bool { return s.User == caller })
	}
	if !allowed {
		return group.ErrUpdate
	}
	return run(ctx, a, group.Update, r)
}

// Groups returns the groups with the given IDs that exist.
func (a *API) Groups(ctx context.Context, ids []grid.ID) (all []group.Group, _ error) {
	for chunk := range slices.Chunk(ids, group.PageMax) {
		found, err := Do(ctx, a.Client, group.Get, &group.GetRequest{Groups: chunk})
		if err != nil {
			return nil, err
		}
		all = append(all, found.Groups...)
	}
	return all, nil
}

// SearchGroups returns up to r.Limit groups with at most the given number of members. A negative
// number means any size.
func (a *API) SearchGroups(
	ctx context.Context, r group.ListRequest, members int,
) (all []group.Group, next []byte, _ error) {
	r.Name = strings.TrimLeft(r.Name, "% ") // names are searched only by prefix
	if members >= 0 {
		// A maximum of 0 members must match no group. ListRequest treats 0 as no limit, so pass -1.
		r.Members = cmp.Or(members, -1)
	}
	return collect(r.Limit, group.PageMax, r.Cursor,
		func(limit int, cursor []byte) ([]group.Group, []byte, error) {
			r.Limit, r.Cursor = limit, cursor
			page, err := Do(ctx, a.Client, group.List, &r)
			return page.Groups, page.Next, err
		})
}

// RandomGroups picks a random ID and returns the next groups in ID order, wrapping around at the
// end.
func (a *API) RandomGroups(ctx context.Context, count int) (all []group.Group, err error) {
	var from grid.ID
	if a.Replayable(ctx).Random(from[:]); count == 0 {
		return nil, nil
	}
	all, _, err = a.SearchGroups(ctx, group.ListRequest{From: from, Limit: count}, -1)
	if err != nil || len(all) >= count {
		return all, err
	}
	rest := group.ListRequest{From: grid.ID{15: 1}, Limit: count - len(all)}
	first, _, err := a.SearchGroups(ctx, rest, -1)
	for _, g := range first {
		if string(g.ID[:]) < string(from[:]) {
			all = append(all, g)
		}
	}
	return all, err
}

// Members lists a group's members that have the given state, with their profiles. group.None
// selects all except banned users.
func (a *API) Members(
	ctx context.Context, id grid.ID, state group.State, limit int, cursor []byte,
) (all []nakama.GroupUser, next []byte, _ error) {
	ctx = nakama.ReadingUsers(ctx)
	found, next, err := a.members(ctx, id, state, limit, cursor)
	if err == nil {
		user := func(s group.Standing) grid.ID { return s.User }
		all, err = JoinUsers(ctx, a.Client, found, user, nakama.NewGroupUser)
	}
	return all, next, err
}

func (a *API) members(
	ctx context.Context, id grid.ID, state group.State, limit int, cursor []byte,
) ([]group.Standing, []byte, error) {
	return collect(limit, group.PageMax, cursor,
		func(limit int, cursor []byte) ([]group.Standing, []byte, error) {
			page, err := Do(ctx, a.Client, group.ListMembers,
				&group.MembersRequest{Group: id, State: state, Limit: limit, Cursor: cursor})
			return page.Members, page.Next, err
		})
}
