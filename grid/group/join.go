package group

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
)

// service serves the operations that change groups.
type service struct {
	grid.Services
	accounts *account.Client
}

// The errors of changes to a group's members.
var (
	ErrNoGroup        = fault.New(fault.NotFound, "Group not found.")
	ErrDenied         = fault.New(fault.NotFound, "Group not found or permission denied.")
	ErrUsers          = fault.New(fault.InvalidArgument, "One or more users not found.")
	ErrLastSuperadmin = fault.New(fault.InvalidArgument,
		"Cannot leave group when you are the last superadmin.")
	errGroups = fault.New(fault.ResourceExhausted, "the user has reached the limit of %d groups, "+
		"including join requests; leave some first", GroupsOfUserMax)
)

// namesOf returns each user's username and display name. Users without an account are omitted.
func (s *service) namesOf(
	ctx context.Context, c *grid.Caller, users ...grid.ID,
) (map[grid.ID]grid.Names, error) {
	if len(users) == 1 && users[0] == c.User && c.Username != "" {
		return map[grid.ID]grid.Names{c.User: c.Names}, nil
	}
	accounts, err := s.accounts.CachedMany(ctx, users, nil)
	if err != nil {
		return nil, err
	}
	all := make(map[grid.ID]grid.Names, len(accounts))
	for _, x := range accounts {
		all[x.User] = x.Names
	}
	return all, nil
}

// join adds a user to an open group, or creates a join request for a closed one.
func (s *service) join(ctx context.Context, c *grid.Caller, r *OneRequest) (Done, error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return Done{}, err
	}
	called, err := s.namesOf(ctx, c, user)
	if err != nil {
		return Done{}, err
	}
	p := newPlan(r.Group, user)
	p.Scan(Members, groupsOf(user))
	p.thenAdmins(user, func(g *stored, is State) bool { return !g.Open && is == None })
	return Done{}, s.update(ctx, p, ErrNoGroup, func(x *change) error {
		is, err := find(x, x.ID, user)
		if err != nil {
			return err
		}
		to := joins(is.State, x.Open)
		names, known := called[user]
		switch {
		case to == is.State:
			return nil
		case !known:
			return ErrUsers
		case x.Members >= x.capacity():
			return errFull
		}
		if err := x.checkGroups(is); err != nil {
			return err
		}
		if to == Member {
			return x.move(is, to, chat.NoteJoined, names)
		}
		if err := x.move(is, to, 0, names); err != nil {
			return err
		}
		admins, err := admins(x, x.ID)
		if err != nil {
			return err
		}
		return x.notify(notification.GroupRequest(user, x.ID, names.Username), admins...)
	})
}

// notify sends a notification to the given users, skipping any who block or are blocked by its
// sender. Otherwise a blocked player could reach them by putting a message in a group's name.
func (x *change) notify(n *notification.Notification, users ...grid.ID) (err error) {
	if n.Sender != (grid.ID{}) {
		if users, err = friend.Unblocked(x, n.Sender, users...); err != nil {
			return err
		}
	}
	return notification.Add(x.Tx, n, users...)
}

// notifiedAdminsMax is the maximum number of admins notified of a join request. Superadmins come
// first, followed by the most senior admins.
const notifiedAdminsMax = 100

// admins returns up to notifiedAdminsMax of the group's superadmins and admins.
func admins(r record.Reader, group grid.ID) (all []grid.ID, err error) {
	page, err := r.Scan(Members, adminsOf(group))
	for _, row := range page.Rows {
		all = append(all, membershipOf(row).User)
	}
	return all, err
}

// checkGroups returns an error if joining would put the user in more than GroupsOfUserMax groups.
func (x *change) checkGroups(s membership) error {
	if s.State != None {
		return nil
	}
	page, err := x.Scan(Members, groupsOf(s.User))
	if err == nil && len(page.Rows) == GroupsOfUserMax {
		err = errGroups
	}
	return err
}

// leave removes a user from a group, or withdraws the user's join request. The group is deleted
// when its last member leaves.
func (s *service) leave(ctx context.Context, c *grid.Caller, r *OneRequest) (Done, error) {
	user, err := c.Whom(r.User)
	if err != nil {
		return Done{}, err
	}
	called, err := s.namesOf(ctx, c, user)
	if err != nil {
		return Done{}, err
	}
	p := newPlan(r.Group, user)
	p.thenAdmins(user, func(_ *stored, is State) bool { return is == Request })
	return Done{}, s.update(ctx, p, nil, func(x *change) error {
		is, err := find(x, x.ID, user)
		err = cmp.Or(err, x.changeMark(user, leaves))
		to := leaves(is.State)
		if err != nil || to == is.State {
			return err
		}
		if is.State == Superadmin && x.Members > 1 {
			if last, err := hasOneSuperadmin(x, x.ID); err != nil {
				return err
			} else if last {
				return ErrLastSuperadmin
			}
		}
		if is.State.In() {
			return x.move(is, to, chat.NoteLeft, called[user])
		}
		if err := x.move(is, to, 0, called[user]); err != nil {
			return err
		}
		admins, err := admins(x, x.ID)
		if err != nil {
			return err
		}
		n := notification.GroupRequest(user, x.ID, "")
		for _, admin := range admins {
			if err := notification.Forget(x, admin, n.ID); err != nil {
				return err
			}
		}
		return nil
	})
}
