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
	errTaken    = fault.Define(fault.AlreadyExists, "group.name_taken", "Group name is in use.")
	errID       = fault.New(fault.AlreadyExists, "another group has this id; use a random id")
	errMetadata = fault.New(fault.PermissionDenied, "players cannot change the metadata of a "+
		"group; use the server key")
)

func (s *service) create(
	ctx context.Context, c *grid.Caller, r *CreateRequest,
) (reply CreateReply, err error) {
	if !c.Server && r.Metadata != "" {
		return reply, errMetadata
	}
	if err := c.Limits.CheckMetadata(len(r.Metadata)); err != nil {
		return reply, err
	}
	if err := checkMost(c, r.Most); err != nil {
		return reply, err
	}
	user, err := c.Whom(r.User)
	if err != nil {
		return reply, err
	}
	called, err := s.namesOf(ctx, c, user)
	if err != nil {
		return reply, err
	}
	if _, known := called[user]; !known {
		return reply, ErrUsers
	}
	id := r.ID
	if id == (grid.ID{}) {
		s.Calls.Random(id[:])
	}
	p := newPlan(id)
	p.Get(Names, record.String(r.Name))
	p.Scan(Members, groupsOf(user))
	request := grid.StepRequest(ctx).Part(0)
	err = outbox.Once(ctx, &s.Services, request, &p.Plan, func(tx *outbox.Tx) error {
		x := &change{tx, stored{Group: *r.group(user, tx.Now)}, &s.Services}
		x.ID = id
		if there, err := load(tx, x.ID); err != nil {
			return err
		} else if there != nil {
			reply.Group = there.Group
			if there.Creator != user {
				return errID
			}
			return nil // this is a retry, and the group was already created
		}
		if err := x.create(c, user); err != nil {
			return err
		}
		reply.Group = x.Group
		return nil
	})
	if isRepeat := err == nil && reply.Group.ID != id; isRepeat {
		return s.created(ctx, id)
	}
	return reply, err
}

// created returns the reply for a group that an earlier attempt has created.
func (s *service) created(ctx context.Context, id grid.ID) (reply CreateReply, _ error) {
	reply.Group.ID = id // all that is known if the group has been deleted since
	err := s.Records.View(ctx, func(from record.Reader) error {
		g, err := load(from, id)
		if g != nil {
			reply.Group = g.Group
		}
		return err
	})
	return reply, err
}

func (x *change) create(c *grid.Caller, user grid.ID) error {
	is := membership{Standing{User: user}, x.ID}
	if !c.Server { // some games create all their groups for one system account
		if err := x.checkGroups(is); err != nil {
			return err
		}
	}
	if err := x.takeName(); err != nil {
		return err
	}
	x.Events().Add(groupCreated,
		event.ID(x.ID), event.Text(x.Name), event.ID(user), event.Bool(x.Open))
	if err := x.move(is, Superadmin, 0, grid.Names{}); err != nil {
		return err
	}
	return x.save()
}

// takeName reserves the group's name, or fails if another group has it.
func (x *change) takeName() error {
	there, err := x.Get(Names, record.String(x.Name))
	if err != nil {
		return err
	}
	if there != nil {
		return errTaken
	}
	return x.Put(Names, (&takenName{x.Name, x.ID}).row())
}
