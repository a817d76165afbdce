package game

import (
	"cmp"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/gift"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/note"
	"github.com/thronggrid/throng/grid/notification"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/report"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/admin/route"
)

// Observe completes the audit entry of a change, whether it comes through a route or through
// /admin/call. It implements route.Call.Observe. A failed read leaves the entry as it is.
func Observe(c *route.Call, e *audit.Entry, in *pack.Cursor) {
	ids := e.IDs()
	first := cmp.Or(ids...)
	switch e.Action {
	case "recovery.send_reset", "recovery.reset", "recovery.reclaim":
		c.Unchanged(!addOwner(c, "user_id", account.Email, string(in.String())))
	case "account.move_login":
		in.Skip()
		addOwner(c, "from_user_id", string(in.String()), string(in.String()))
	case "gift.stop":
		active, users, err := gift.Waiting(c, services(c), string(in.String()))
		c.Concerns(users...)
		c.Unchanged(err == nil && !active)
	case "group.delete":
		members, _ := allMembers(c, route.ID(first))
		c.Concerns(convert(members, func(m Membership) grid.ID { return grid.ID(m.User) })...)
	case "party.close":
		p, _ := call.Do(c, c.Calls, partyCaller, party.Get, &party.Request{Party: first})
		c.Concerns(convert(p.Members, func(m party.Member) grid.ID { return m.User })...)
	}
	if !strings.HasSuffix(e.Target, "…") { // otherwise some ids are missing
		c.Watch(func() (any, error) { return stateOf(c, e.Action, first, ids) })
	}
}

// addOwner adds a login's owner to the audit entry. It returns false if there is certainly none.
func addOwner(c *route.Call, detail, provider, id string) bool {
	who, err := route.Do(c, account.Find,
		&account.FindRequest{Identity: account.Identity{Provider: provider, ID: id}})
	if err == nil {
		c.Detail(detail, route.ID(who.User))
	}
	return fault.CodeOf(err) != fault.NotFound
}

// stateOf reads everything that an action with the given ids can change, or returns nil.
func stateOf(c *route.Call, action string, first grid.ID, ids []grid.ID) (any, error) {
	others := ids[min(1, len(ids)):]
	switch action {
	case "player.ban", "player.unban", "player.mute", "player.shadow", "player.unshadow",
		"player.link", "player.move_login", "account.ban", "account.mute", "account.shadow",
		"account.link", "account.move_login", "account.rename", "account.display_name":
		found, err := accounts(c).Many(c, ids, nil)
		return convert(found, func(x *account.Account) any {
			return []any{summaryOf(x), x.Identities, x.Secret}
		}), err
	case "player.update", "profile.update":
		return getPlayer(c, &PlayerRequest{route.ID(first)})
	case "session.end":
		if r, err := route.Do(c, session.List,
			&session.ListRequest{User: first}); len(r.Sessions) < session.ListMax {
			return r, err
		}
	case "friend.add", "friend.remove", "friend.block":
		if len(others) > 0 {
			return route.Do(c, friend.List, &friend.ListRequest{User: first, Among: others})
		}
	case "group.set_role", "group.add", "group.kick", "group.ban", "group.rank":
		return fetchEach(others, func(user grid.ID) (group.State, error) {
			return group.MemberState(c, c.Records, first, user)
		})
	case "notification.delete":
		return route.Do(c, notification.Get, &notification.GetRequest{User: first, IDs: others})
	case "note.add", "note.remove":
		if r, err := route.Do(c, note.List, &note.ListRequest{User: first}); r.Next == nil {
			return r, err
		}
	case "report.close":
		return route.Do(c, report.List, &report.ListRequest{User: first, Limit: 1})
	case "gift.send":
		return route.Do(c, gift.List, &gift.ListRequest{Limit: 1})
	}
	return nil, nil
}
