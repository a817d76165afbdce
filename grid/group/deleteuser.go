package group

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/internal/tables"
	"github.com/thronggrid/throng/grid/record"
)

// userRows is the number of memberships that DeleteUser deletes per transaction.
const userRows = 20

// DeleteUser removes a user from all groups, in batches. It is safe to retry. If a group loses its
// last superadmin, the longest-standing admin is promoted, or the longest-standing member if there
// are no admins. An empty group is deleted.
func DeleteUser(ctx context.Context, store record.Store, user grid.ID) error {
	owned := record.Range{Index: ofUser, Prefix: []record.Value{record.UUID(user)}, Limit: userRows}
	return tables.Drain(ctx, store, Members, owned, func(tx record.Tx, page record.Page) error {
		var p record.Plan
		for _, row := range page.Rows {
			p.Get(Groups, row.Key[0])
		}
		if err := tables.Prefetch(tx, &p); err != nil {
			return err
		}
		for _, row := range page.Rows {
			if err := deleteMembership(tx, membershipOf(row)); err != nil {
				return err
			}
		}
		return nil
	})
}

// deleteMembership removes a user from a group. It deletes the group if no members remain, and
// otherwise makes sure that the group still has a superadmin.
func deleteMembership(tx record.Tx, s membership) error {
	was := s.State
	if was != Request {
		if err := putMark(tx, s.group, s.User, was); err != nil {
			return err
		}
	}
	s.State = None
	s.addEvent(event.Of(tx), was)
	if err := s.put(tx); err != nil {
		return err
	}
	g, err := load(tx, s.group)
	if g == nil || err != nil {
		return err
	}
	if err := g.count(was, None); err != nil {
		return err
	}
	if g.Members == 0 {
		// The group is empty, so nobody has to be removed from its stream.
		return remove(tx, g, func(grid.ID) error { return nil })
	}
	if err := tx.Put(Groups, g.row()); err != nil || was != Superadmin {
		return err
	}
	return ensureSuperadmin(tx, g.ID)
}

// ensureSuperadmin makes sure that a group with members has a superadmin.
func ensureSuperadmin(tx record.Tx, group grid.ID) error {
	page, err := tx.Scan(Members, record.Range{
		Index: ofGroup, Prefix: []record.Value{record.UUID(group)}, Limit: 1})
	if err != nil || len(page.Rows) == 0 {
		return err
	}
	return promote(tx, membershipOf(page.Rows[0]))
}

// promote makes a member a superadmin.
func promote(tx record.Tx, s membership) error {
	was := s.State
	if was == Superadmin {
		return nil
	}
	s.State = Superadmin
	s.addEvent(event.Of(tx), was)
	return s.put(tx)
}

// handOver runs when an account is deleted. It removes the user from every group in which the user
// is a superadmin, and promotes a successor whose account is not banned.
//
// Checking for an account ban requires a slot query, which a transaction must not wait for. The
// successor is therefore chosen before the transaction, and chosen again if that member has left
// meanwhile.
func handOver(ctx context.Context, s *grid.Services, user grid.ID) error {
	led := record.Range{Index: ofUser, Limit: 1,
		Prefix: []record.Value{record.UUID(user), stateValue(Superadmin)}}
	for {
		page, err := tables.Scan(ctx, s.Records, Members, led)
		if err != nil || len(page.Rows) == 0 {
			return err
		}
		group := membershipOf(page.Rows[0]).group
		heir, err := chooseHeir(ctx, s, group, user)
		if err != nil {
			return err
		}
		err = s.Records.Update(ctx,
			func(tx record.Tx) error { return replace(tx, group, user, heir) })
		if err != nil {
			return err
		}
	}
}

// replace removes a superadmin from the group, and promotes heir unless heir is zero. It does
// nothing if the user is no longer a superadmin, or if heir has left the group.
func replace(tx record.Tx, group, user, heir grid.ID) error {
	leaver, err := find(tx, group, user)
	if err != nil || leaver.State != Superadmin {
		return err
	}
	if heir != (grid.ID{}) {
		next, err := find(tx, group, heir)
		if err != nil || !next.State.In() {
			return err
		}
		if err := promote(tx, next); err != nil {
			return err
		}
	}
	return deleteMembership(tx, leaver)
}

// chooseHeir picks a group's next superadmin: the first member, by rank and then seniority, whose
// account is not banned. It returns zero if there is none. A shadow-banned member is picked only as
// a last resort.
func chooseHeir(
	ctx context.Context, s *grid.Services, group, leaver grid.ID,
) (heir grid.ID, _ error) {
	accounts := account.Client{Calls: s.Calls}
	members := record.Range{Index: ofGroup, Limit: PageMax,
		Prefix: []record.Value{record.UUID(group)}, To: []record.Value{stateValue(Member)}}
	for {
		page, err := tables.Scan(ctx, s.Records, Members, members)
		if err != nil {
			return heir, err
		}
		for _, row := range page.Rows {
			m := membershipOf(row)
			switch x, err := accounts.Get(ctx, m.User); {
			case m.User == leaver || fault.CodeOf(err) == fault.NotFound:
			case err != nil:
				return heir, err
			case x.Banned:
			case !x.Shadowed || m.State == Superadmin:
				return m.User, nil
			case heir == grid.ID{}:
				heir = m.User
			}
		}
		if members.After = page.Next; page.Next == nil {
			return heir, nil
		}
	}
}
