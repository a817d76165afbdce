package group

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/nakama/oldcursor"
	"github.com/thronggrid/throng/grid/record"
)

// reader serves the operations that read groups.
type reader struct{ store record.Store }

// list searches groups.
func (s reader) list(
	ctx context.Context, _ *grid.Caller, r *ListRequest,
) (reply ListReply, err error) {
	of := *r
	of.Limit, of.Cursor = 0, nil
	list := of.Append(nil)
	after, err := grid.PositionOf(list, r.Cursor)
	if old, ok := oldcursor.Decode(r.Cursor, "groupListCursor"); ok {
		after, err = r.positionOf(old), nil
	}
	if err != nil {
		return reply, err
	}
	page, err := tables.Scan(ctx, s.store, Groups, r.rows(after))
	if err != nil {
		return reply, err
	}
	return listOf(page.Rows, grid.CursorOf(list, page.Next))
}

// get returns the requested groups, omitting any that do not exist.
func (s reader) get(
	ctx context.Context, _ *grid.Caller, r *GetRequest,
) (reply ListReply, err error) {
	rows, err := tables.GetMany(ctx, s.store, Groups, tables.Keys(r.Groups)...)
	if err != nil {
		return reply, err
	}
	return listOf(rows, nil)
}

// listOf builds a reply from rows of the Groups table and the next page's cursor. It skips nil
// rows.
func listOf(rows []*record.Row, next []byte) (ListReply, error) {
	reply := ListReply{Next: next}
	for _, row := range rows {
		if row == nil {
			continue
		}
		g, err := parseStored(row)
		if err != nil {
			return reply, err
		}
		reply.Groups = append(reply.Groups, g.Group)
	}
	return reply, nil
}

// inStates narrows a scan of the Members table to users in state s. If s is None, it selects all
// states except Banned.
func inStates(in record.Range, s State) record.Range {
	if s == None {
		in.To = []record.Value{stateValue(Request)}
	} else {
		in.Prefix = append(in.Prefix, stateValue(s))
	}
	return in
}

// members lists a group's members.
func (s reader) members(
	ctx context.Context, _ *grid.Caller, r *MembersRequest,
) (reply MembersReply, err error) {
	list := (&MembersRequest{Group: r.Group, State: r.State}).Append(nil)
	in := inStates(record.Range{Index: ofGroup, Limit: r.Limit,
		Prefix: []record.Value{record.UUID(r.Group)}}, r.State)
	if err := tables.ResumeEdges(&in, list, r.Cursor); err != nil {
		return reply, err
	}
	page, err := tables.ReadUsers(ctx, s.store, record.Read{Table: Members, Range: in})
	reply.Next = grid.CursorOf(list, page.Next)
	for _, row := range page.Rows {
		reply.Members = append(reply.Members, membershipOf(row).Standing)
	}
	return reply, err
}

// places lists the groups of a user.
func (s reader) places(
	ctx context.Context, c *grid.Caller, r *PlacesRequest,
) (reply PlacesReply, err error) {
	user := r.User
	if user == (grid.ID{}) {
		if user, err = c.Whom(user); err != nil {
			return reply, err
		}
	}
	list := (&PlacesRequest{User: user, State: r.State}).Append(nil)
	in := inStates(record.Range{Index: ofUser, Limit: r.Limit,
		Prefix: []record.Value{record.UUID(user)}}, r.State)
	if err := tables.ResumeEdges(&in, list, r.Cursor); err != nil {
		return reply, err
	}
	err = s.store.View(ctx, func(tx record.Reader) error {
		record.Preload(tx, record.Read{Table: Members, Range: in,
			Joins: []record.Join{{Table: Groups, Columns: []int{0}}}})
		page, err := tx.Scan(Members, in)
		if err != nil {
			return err
		}
		reply = PlacesReply{Next: grid.CursorOf(list, page.Next)}
		ids := make([]grid.ID, len(page.Rows))
		for i, row := range page.Rows {
			ids[i] = membershipOf(row).group
		}
		groups, err := tx.GetMany(Groups, tables.Keys(ids)...)
		if err != nil {
			return err
		}
		for i, row := range page.Rows {
			if groups[i] == nil {
				continue
			}
			g, err := parseStored(groups[i])
			if err != nil {
				return err
			}
			is := membershipOf(row)
			reply.Places = append(reply.Places, Place{g.Group, is.State, is.Since})
		}
		return nil
	})
	return reply, err
}

var errChannel = fault.New(fault.InvalidArgument, "Group not found: Invalid channel target")

// admit allows only a group's members to join its stream.
func admit(ctx context.Context, s grid.Services, c *grid.Caller, key []byte) error {
	state, err := MemberState(ctx, s.Records, grid.ID(key[1:]), c.User)
	if err == nil && !state.In() {
		err = errChannel
	}
	return err
}

// MemberState returns a user's state in a group, or None if the user or the group is unknown.
func MemberState(
	ctx context.Context, store record.Store, group, user grid.ID,
) (s State, err error) {
	rows, err := tables.GetMany(ctx, store, Members,
		[]record.Value{record.UUID(group), record.UUID(user)})
	if err != nil {
		return None, err
	}
	return membershipOf(rows[0]).State, nil
}
