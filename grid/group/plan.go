package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/tombstone"
)

// plan declares the reads of a transaction that changes a group.
type plan struct {
	record.Plan
	group grid.ID
}

// newPlan declares the group's row and some users' memberships.
func newPlan(group grid.ID, users ...grid.ID) *plan {
	p := &plan{group: group}
	p.Get(Groups, record.UUID(group))
	for _, user := range users {
		p.Get(Members, record.UUID(group), record.UUID(user))
		tombstone.Of(user, tombstone.Group, group).Plan(&p.Plan)
	}
	return p
}

// planCaller is like newPlan, for a request that checks the caller's role.
func planCaller(c *grid.Caller, group grid.ID, users ...grid.ID) *plan {
	p := newPlan(group, users...)
	if !c.Server {
		p.Get(Members, record.UUID(group), record.UUID(c.User))
	}
	return p
}

// planNotify declares what change.notify reads.
func planNotify(p *record.Plan, n *notification.Notification, user grid.ID) {
	if n.Sender != (grid.ID{}) {
		friend.PlanUnblocked(p, n.Sender, user)
	}
	notification.Plan(p, user, n.ID)
}

// thenAdmins declares the reads for notifying the admins about a user's join request. They are made
// only if applies returns true for the group and the user's state.
func (p *plan) thenAdmins(user grid.ID, applies func(*stored, State) bool) {
	p.Scan(Members, adminsOf(p.group))
	p.Then = func(r record.Reader, next *record.Plan) error {
		g, err := load(r, p.group)
		if g == nil || err != nil {
			return err
		}
		is, err := find(r, p.group, user)
		if err != nil || !applies(g, is.State) {
			return err
		}
		all, err := admins(r, p.group)
		n := notification.GroupRequest(user, p.group, "")
		for _, admin := range all {
			planNotify(next, n, admin)
		}
		return err
	}
}

// adminsOf selects a group's superadmins and admins.
func adminsOf(group grid.ID) record.Range {
	return record.Range{Index: ofGroup, Limit: notifiedAdminsMax,
		Prefix: []record.Value{record.UUID(group)}, To: []record.Value{stateValue(Admin)}}
}

// groupsOf selects a user's memberships and join requests.
func groupsOf(user grid.ID) record.Range {
	return record.Range{Index: ofUser, Limit: GroupsOfUserMax,
		Prefix: []record.Value{record.UUID(user)}, To: []record.Value{stateValue(Request)}}
}

// rowsOf selects all of a group's rows in Members.
func rowsOf(group grid.ID) record.Range {
	return record.Range{Prefix: []record.Value{record.UUID(group)}, Limit: record.RowsMax}
}
