package group

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/outbox"
	"github.com/thronggrid/throng/grid/session"
)

// change is a transaction together with the group that it modifies.
type change struct {
	*outbox.Tx
	stored
	services *grid.Services
}

// update loads a group, calls f and saves any changes, in one transaction. The none argument is the
// error to return if the group does not exist.
func (s *service) update(ctx context.Context, p *plan, none error, f func(*change) error) error {
	id := grid.StepRequest(ctx).Part(0)
	return outbox.Once(ctx, &s.Services, id, &p.Plan, func(tx *outbox.Tx) error {
		was, err := load(tx, p.group)
		if err != nil {
			return err
		}
		if was == nil {
			return none
		}
		x := &change{tx, *was, &s.Services}
		if err := f(x); err != nil || x.stored == *was {
			return err
		}
		return x.save()
	})
}

// save stores the group, or deletes it if it has no members.
func (x *change) save() error {
	if x.Members > 0 {
		return x.Put(Groups, x.row())
	}
	return x.remove()
}

// remove deletes the group.
func (x *change) remove() error { return remove(x, &x.stored, x.removeFromStream) }

// key returns the key of the group's stream.
func (x *change) key() []byte { return grid.AppendKey(nil, grid.StreamGroup, x.ID[:]) }

// removeFromStream removes a user from the group's stream. The removal is sent after the
// transaction's other commands, so that the user still receives the chat message that explains it.
func (x *change) removeFromStream(user grid.ID) error {
	return x.SendLast(user[:], session.KindLeave, session.LeaveCommand(user, 0, string(x.key())))
}

// postNote posts a system message about a user to the group's chat channel.
func (x *change) postNote(n chat.Note, user grid.ID, called grid.Names) error {
	key := x.key()
	return x.Send(key, chat.KindSend,
		chat.NoteCommand(string(key), n, user, called, x.services.Archive != nil))
}

// roleOf returns the caller's role in the group. A backend is a superadmin of every group.
func (x *change) roleOf(c *grid.Caller) (State, error) {
	if c.Server {
		return Superadmin, nil
	}
	s, err := find(x, x.ID, c.User)
	return s.State, err
}

// move changes a user's membership state. Unless n is 0, it also posts the system message n to the
// group's channel.
func (x *change) move(s membership, to State, n chat.Note, called grid.Names) error {
	was := s.State
	if err := x.count(was, to); err != nil {
		return err
	}
	if was == None {
		s.Since = x.Now
	}
	s.State = to
	s.addEvent(x.Events(), was)
	if err := s.put(x); err != nil {
		return err
	}
	if n != 0 && x.Members > 0 {
		if err := x.postNote(n, s.User, called); err != nil {
			return err
		}
	}
	if was.In() == to.In() {
		return nil
	}
	x.Updated = x.Now
	if was.In() {
		return x.removeFromStream(s.User)
	}
	return nil
}

var (
	errFull     = fault.Define(fault.InvalidArgument, "group.full", "Group is full.")
	errRequests = fault.New(fault.ResourceExhausted, "the group has %d pending join requests; "+
		"an admin must accept or decline some first", RequestsMax)
	errBanned = fault.New(fault.ResourceExhausted,
		"%d users are banned from this group: lift some of the bans first", BannedMax)
)

// count updates the group's numbers of members, join requests and bans after a user's state has
// changed. It returns an error if one of them exceeds its limit.
func (g *stored) count(was, is State) error {
	if n := g.counter(was); n != nil {
		*n--
	}
	n := g.counter(is)
	if n == nil {
		return nil
	}
	*n++
	switch {
	case is == Request && *n > RequestsMax:
		return errRequests
	case is == Banned && *n > BannedMax:
		return errBanned
	case is.In() && !was.In() && *n > g.capacity():
		return errFull
	}
	return nil
}

// counter returns the field that counts the group's users in state s, or nil for None.
func (g *stored) counter(s State) *int {
	switch {
	case s.In():
		return &g.Members
	case s == Request:
		return &g.requests
	case s == Banned:
		return &g.banned
	}
	return nil
}

// put stores the membership row, or deletes it if the state is None.
func (s *membership) put(tx record.Tx) error {
	if s.State == None {
		return tx.Delete(Members, s.key()...)
	}
	return tx.Put(Members, s.row())
}

// remove deletes a group and all its membership rows. It calls the gone callback with each member's
// user id.
func remove(tx record.Tx, g *stored, gone func(user grid.ID) error) error {
	event.Of(tx).Add(groupDeleted, event.ID(g.ID), event.Text(g.Name))
	if err := tx.Delete(Groups, record.UUID(g.ID)); err != nil {
		return err
	}
	if err := tx.Delete(Names, record.String(g.Name)); err != nil {
		return err
	}
	all := rowsOf(g.ID)
	for more := true; more; {
		page, err := tx.Scan(Members, all)
		if err != nil {
			return err
		}
		for _, row := range page.Rows {
			s := membershipOf(row)
			if err := tx.Delete(Members, row.Key...); err != nil {
				return err
			}
			if !s.State.In() {
				continue
			}
			if err := gone(s.User); err != nil {
				return err
			}
		}
		all.After, more = page.Next, page.Next != nil
	}
	return nil
}

// hasOneSuperadmin reports whether the group has exactly one superadmin.
func hasOneSuperadmin(r record.Reader, group grid.ID) (bool, error) {
	page, err := r.Scan(Members, adminsOf(group))
	is := func(i int) bool {
		return i < len(page.Rows) && membershipOf(page.Rows[i]).State == Superadmin
	}
	return is(0) && !is(1), err
}
