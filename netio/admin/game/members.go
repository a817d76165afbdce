package game

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for the members of groups.
var (
	ListMembers = route.New(route.Spec{Name: "group.members", Pattern: "GET /admin/groups/members",
		Doc: "List a group's members", Scope: route.SocialRead}, listMembers)
	PlayerGroups = route.New(route.Spec{Name: "player.groups", Pattern: "GET /admin/players/groups",
		Doc: "List a player's groups", Scope: route.SocialRead}, playerGroups)
	SetGroupRole = route.New(route.Spec{Name: "group.set_role", Pattern: "POST /admin/groups/role",
		Doc:   "Add, promote, demote, remove or ban a group's member",
		Scope: route.SocialWrite, Changes: true}, setGroupRole)
	ExportGroup = route.Download(route.Spec{Name: "group.export",
		Pattern: "GET /admin/groups/export", Doc: "Export a group with its members",
		Scope: route.SocialRead, Export: true, Slow: true}, exportGroup)

	memberRoutes = route.List(ListMembers, PlayerGroups, SetGroupRole, ExportGroup)
)

// groupRoles holds the names of the values of group.State.
var groupRoles = group.None.Words()

func parseGroupRole(name string) (group.State, error) {
	i := slices.Index(groupRoles, cmp.Or(name, groupRoles[group.None]))
	if i < 0 {
		return 0, invalid("role must be one of %s", strings.Join(groupRoles, ", "))
	}
	return group.State(i), nil
}

// Membership is a player's role in a group.
type Membership struct {
	Group route.ID `json:"group_id"`
	User  route.ID `json:"user_id"`
	// Name is the username in a list of members, and the group's name in a list of groups.
	Name  string    `json:"name"`
	Role  string    `json:"role"`
	Since time.Time `json:"since"`
}

// MembershipList is a page of memberships, highest role first.
type MembershipList struct {
	Memberships []Membership `json:"memberships"`
	Cursor      string       `json:"cursor,omitempty"`
}

// MembershipPage is the filter and the position in a list of memberships.
type MembershipPage struct {
	Role string `json:"role,omitempty"` // by default, all roles except "banned"
	route.Page
}

func (q *MembershipPage) parse() (group.State, []byte, error) {
	role, badRole := parseGroupRole(q.Role)
	cursor, err := decodeCursor(q.Cursor)
	return role, cursor, cmp.Or(badRole, err)
}

// MembersRequest asks for a group's members.
type MembersRequest struct {
	GroupRequest
	MembershipPage
}

func listMembers(c *route.Call, q *MembersRequest) (list MembershipList, err error) {
	r := group.MembersRequest{Group: grid.ID(q.Group), Limit: q.Limit}
	if r.State, r.Cursor, err = q.parse(); err != nil {
		return list, err
	}
	page, err := route.Do(c, group.ListMembers, &r)
	if err != nil {
		return list, err
	}
	ids := convert(page.Members, func(m group.Standing) grid.ID { return m.User })
	names, err := usernames(c, ids)
	return MembershipList{convert(page.Members, func(m group.Standing) Membership {
		return Membership{Group: q.Group, User: route.ID(m.User), Name: names[m.User],
			Role: groupRoles[m.State], Since: timeOf(m.Since)}
	}), encodeCursor(page.Next)}, err
}

// exportGroup writes a JSON object with the group, and with its members, join requests and bans.
func exportGroup(c *route.Call, q *GroupRequest) error {
	g, err := getGroup(c, q)
	if err != nil {
		return err
	}
	c.Detail("group", g.Name)
	members, err := allMembers(c, q.Group)
	if err != nil {
		return err
	}
	file := c.Attach(q.Group.String()+".json", "application/json")
	return json.NewEncoder(file).Encode(map[string]any{"group": g, "members": members})
}

func allMembers(c *route.Call, id route.ID) ([]Membership, error) {
	members := []Membership{}
	for _, role := range []string{"", groupRoles[group.Banned]} {
		r := MembersRequest{GroupRequest{id},
			MembershipPage{role, route.Page{Limit: group.PageMax}}}
		for more := true; more; more = r.Cursor != "" {
			page, err := listMembers(c, &r)
			if err != nil {
				return nil, err
			}
			members, r.Cursor = append(members, page.Memberships...), page.Cursor
		}
	}
	return members, nil
}

// PlayerGroupsRequest asks for a player's groups.
type PlayerGroupsRequest struct {
	PlayerRequest
	MembershipPage
}

func playerGroups(c *route.Call, q *PlayerGroupsRequest) (list MembershipList, err error) {
	r := group.PlacesRequest{User: grid.ID(q.User), Limit: q.Limit}
	if r.State, r.Cursor, err = q.parse(); err != nil {
		return list, err
	}
	page, err := route.Do(c, group.Places, &r)
	return MembershipList{convert(page.Places, func(p group.Place) Membership {
		return Membership{Group: route.ID(p.Group.ID), User: q.User, Name: p.Group.Name,
			Role: groupRoles[p.State], Since: timeOf(p.Since)}
	}), encodeCursor(page.Next)}, err
}

// GroupRoleRequest gives a player a role in a group, and adds the player if necessary. The role
// "none" removes a member, declines a join request or lifts a ban.
type GroupRoleRequest struct {
	GroupRequest
	PlayerRequest
	Role string `json:"role" audit:"detail"`
}

func setGroupRole(c *route.Call, q *GroupRoleRequest) (done route.Empty, _ error) {
	want, err := parseGroupRole(q.Role)
	if err = cmp.Or(err, q.auditName(c)); err != nil {
		return done, err
	}
	id, player := grid.ID(q.Group), grid.ID(q.User)
	_, _ = affected(c, q.User) // only for the audit entry: a member may have no account
	was, err := group.MemberState(c, c.Records, id, player)
	if err != nil {
		return done, err
	}
	c.Detail("old_role", groupRoles[was])
	err = changeGroupRole(c, &group.UsersRequest{Group: id, Users: []grid.ID{player}}, was, want)
	if err != nil || was != group.Superadmin || want == was {
		return done, err
	}
	// The operations skip a group's only superadmin without an error.
	now, err := group.MemberState(c, c.Records, id, player)
	if now == was {
		err = fault.New(fault.FailedPrecondition, "the player is the group's only superadmin: "+
			"promote another member first, or delete the group")
	}
	return done, err
}

func changeGroupRole(c *route.Call, r *group.UsersRequest, was, want group.State) (err error) {
	switch {
	case want == group.Request:
		return invalid("only the player can request to join a group")
	case was == group.None && !want.In():
		return fault.New(fault.NotFound, "the player is not in the group")
	case was == group.Banned && want.In():
		return fault.New(fault.FailedPrecondition,
			"the player is banned from the group: lift the ban first")
	case want == group.None:
		_, err = route.Do(c, group.Kick, r)
	case want == group.Banned:
		_, err = route.Do(c, group.Ban, r)
	case !was.In():
		_, err = route.Do(c, group.Add, r)
	}
	if err == nil && want.In() {
		_, err = route.Do(c, group.Rank,
			&group.RankRequest{Group: r.Group, Users: r.Users, State: want})
	}
	return err
}
