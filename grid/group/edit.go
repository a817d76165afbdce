package group

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

var (
	// ErrUpdate means that the group does not exist, or that the caller may not change it.
	ErrUpdate = fault.New(fault.NotFound, "Group not found or you're not allowed to update.")
	// ErrDelete means that the caller may not delete the group. Nakama also returns it if the group
	// does not exist.
	ErrDelete = fault.New(fault.InvalidArgument,
		"Group not found or you're not allowed to delete.")
)

// edit serves an UpdateRequest.
func (s *service) edit(ctx context.Context, c *grid.Caller, r *UpdateRequest) (Done, error) {
	if r.Metadata != nil {
		if !c.Server {
			return Done{}, errMetadata
		}
		if err := c.Limits.CheckMetadata(len(*r.Metadata)); err != nil {
			return Done{}, err
		}
	}
	if r.Creator != (grid.ID{}) && !c.Server {
		return Done{}, fault.New(fault.PermissionDenied,
			"players cannot change the creator of a group; use the server key")
	}
	p := planCaller(c, r.Group)
	if r.Name != nil {
		p.Get(Names, record.String(*r.Name))
	}
	return Done{}, s.update(ctx, p, ErrUpdate, func(x *change) error {
		by, err := x.roleOf(c)
		if err != nil {
			return err
		}
		if by != Superadmin && by != Admin {
			return ErrUpdate
		}
		if !x.uncapped && r.Most != x.Most {
			if err := checkMost(c, r.Most); err != nil {
				return err
			}
		}
		was := x.Group
		if r.apply(&x.Group); x.Name != was.Name {
			if err := x.takeName(); err != nil {
				return err
			}
			if err := x.Delete(Names, record.String(was.Name)); err != nil {
				return err
			}
		}
		x.Updated = x.Now
		x.Events().Add(groupUpdated, event.ID(x.ID), event.Text(x.Name), event.Bool(x.Open))
		return nil
	})
}

func (s *service) delete(
	ctx context.Context, c *grid.Caller, r *DeleteRequest,
) (reply DeleteReply, err error) {
	more := true
	step := func(tx *outbox.Tx) error {
		reply.Deleted, more = false, false
		was, err := load(tx, r.Group)
		if was == nil || err != nil {
			return err
		}
		x := &change{tx, *was, &s.Services}
		by, err := x.roleOf(c)
		if err != nil {
			return err
		}
		if by != Superadmin {
			return ErrDelete
		}
		if more = x.Members > MembersMax || x.requests+x.banned > RequestsMax+BannedMax; more {
			return x.shrink()
		}
		reply.Deleted = true
		return x.remove()
	}
	p := planCaller(c, r.Group)
	p.Scan(Members, rowsOf(r.Group))
	for more && err == nil {
		err = outbox.Update(ctx, &s.Services, &p.Plan, step)
	}
	return reply, err
}

// shrink removes one page of a group's users, lowest rank first. It is for imported groups that are
// too large to delete in one transaction.
func (x *change) shrink() error {
	page, err := x.Scan(Members, record.Range{Index: ofGroup, Backward: true,
		Prefix: []record.Value{record.UUID(x.ID)}, Limit: record.RowsMax})
	if err != nil {
		return err
	}
	if page.Next == nil { // the counts are too high, as they are during an import
		x.Members, x.requests, x.banned = len(page.Rows), 0, 0
		return x.save()
	}
	for _, row := range page.Rows {
		if err := x.move(membershipOf(row), None, 0, grid.Names{}); err != nil {
			return err
		}
	}
	return x.save()
}
