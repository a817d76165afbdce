package group

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
)

var (
	errUpdate = fault.New(fault.NotFound, "Group not found or you're not allowed to update.")
	// ErrDelete means that the caller may not delete the group. Nakama also returns it if the group
	// does not exist.
	ErrDelete = fault.New(fault.InvalidArgument,
		"Group not found or you're not allowed to delete.")
)

// edit serves an UpdateRequest.
func (s *service) edit(ctx context.Context, c *grid.Caller, r *UpdateRequest) (Done, error) {
	if !c.Server && r.Metadata != nil {
		return Done{}, errMetadata
	}
	if r.Creator != (grid.ID{}) && !c.Server {
		return Done{}, fault.New(fault.PermissionDenied,
			"players cannot change the creator of a group; use the server key")
	}
	return Done{}, s.update(ctx, r.Group, errUpdate, func(x *change) error {
		by, err := x.roleOf(c)
		if err != nil {
			return err
		}
		if by != Superadmin && by != Admin {
			return errUpdate
		}
		if r.Name != nil && *r.Name != x.Name {
			if err := x.Delete(Names, record.String(x.Name)); err != nil {
				return err
			}
			x.Name = *r.Name
			if err := x.takeName(); err != nil {
				return err
			}
		}
		for i, text := range x.all() {
			if to := *r.texts()[i]; to != nil {
				*text = *to
			}
		}
		x.setDefaults()
		if r.Open != nil {
			x.Open = *r.Open
		}
		if r.Creator != (grid.ID{}) && r.Creator != x.Creator && !s.AtLevel(CreatorLevel) {
			return fault.New(fault.Unimplemented,
				"a group's creator cannot change until you run: throng admin finalise")
		}
		x.Creator = cmp.Or(r.Creator, x.Creator)
		x.Most, x.Updated = cmp.Or(r.Most, x.Most), x.Now
		x.Events().Add(groupUpdated, event.ID(x.ID), event.Text(x.Name), event.Bool(x.Open))
		return nil
	})
}

func (s *service) delete(
	ctx context.Context, c *grid.Caller, r *DeleteRequest,
) (reply DeleteReply, err error) {
	err = outbox.Update(ctx, &s.Services, func(tx *outbox.Tx) error {
		reply.Deleted = false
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
		reply.Deleted = true
		return x.remove()
	})
	return reply, err
}
