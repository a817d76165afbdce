package group

import (
	"cmp"
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/notification"
)

// serve returns a request handler that applies an admin action, such as a kick.
func (s *service) serve(a action) func(context.Context, *grid.Caller, *UsersRequest) (Done, error) {
	return func(ctx context.Context, c *grid.Caller, r *UsersRequest) (Done, error) {
		return Done{}, s.act(ctx, c, r, a)
	}
}

// rank promotes and demotes members.
func (s *service) rank(ctx context.Context, c *grid.Caller, r *RankRequest) (Done, error) {
	return Done{}, s.act(ctx, c, r.users(), ranks(r))
}

// act applies an admin's action to each user in the request.
func (s *service) act(ctx context.Context, c *grid.Caller, r *UsersRequest, a action) error {
	who := c.User
	if c.Server {
		who = grid.ID{}
	}
	called, err := s.namesOf(ctx, c, r.Users...)
	if err != nil {
		return err
	}
	p := planCaller(c, r.Group, r.Users...)
	if a.adds {
		added := notification.GroupAdd(who, r.Group, "")
		for _, user := range r.Users {
			p.Scan(Members, groupsOf(user))
			planNotify(&p.Plan, added, user)
		}
	} else {
		p.Scan(Members, adminsOf(r.Group))
	}
	return s.update(ctx, p, ErrDenied, func(x *change) error {
		by, err := x.roleOf(c)
		if err != nil {
			return err
		}
		if by != Superadmin && by != Admin {
			return ErrDenied
		}
		for _, user := range r.Users {
			names, known := called[user]
			if user == c.User {
				continue
			}
			if a.adds && !known {
				return ErrUsers
			}
			done, err := x.do(&a, by, user, names)
			if err == nil && done && a.adds {
				err = x.notify(notification.GroupAdd(who, x.ID, x.Name), user)
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// do applies an admin action to one user, and reports whether the user's membership state changed.
// It does nothing if the user is the group's only superadmin.
func (x *change) do(a *action, by State, user grid.ID, called grid.Names) (done bool, err error) {
	is, err := find(x, x.ID, user)
	err = cmp.Or(err, x.changeMark(user, func(s State) State { return a.becomes(by, s) }))
	to := a.becomes(by, is.State)
	if err != nil || to == is.State {
		return false, err
	}
	if is.State == Superadmin {
		if last, err := hasOneSuperadmin(x, x.ID); err != nil || last {
			return false, err
		}
	}
	if a.adds {
		if err := x.checkGroups(is); err != nil {
			return false, err
		}
	}
	return true, x.move(is, to, a.noteOf(is.State, to), called)
}
