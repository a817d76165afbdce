package game

import (
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for groups.
var (
	SearchGroups = route.New(route.Spec{Name: "group.search", Pattern: "GET /admin/groups",
		Doc: "Search groups", Scope: route.SocialRead}, searchGroups)
	GetGroup = route.New(route.Spec{Name: "group.get", Pattern: "GET /admin/groups/get",
		Doc: "Show a group", Scope: route.SocialRead}, getGroup)
	UpdateGroup = route.New(route.Spec{Name: "group.update", Pattern: "POST /admin/groups/update",
		Doc: "Edit a group", Scope: route.SocialWrite, Changes: true,
		BodyBytes: 8 * group.MetadataBytesMax}, updateGroup)
	DeleteGroup = route.New(route.Spec{Name: "group.delete", Pattern: "POST /admin/groups/delete",
		Doc: "Delete a group", Scope: route.SocialWrite, Changes: true, Slow: true}, deleteGroup)

	groupRoutes = route.List(SearchGroups, GetGroup, UpdateGroup, DeleteGroup)
)

// GroupRequest names a group.
type GroupRequest struct {
	Group route.ID `json:"group_id" audit:"target"`
}

// GroupInfo is the JSON form of a group.Group.
type GroupInfo struct {
	ID          route.ID  `json:"group_id"`
	Name        string    `json:"name"`
	Description string    `json:"description"`
	Language    string    `json:"language"`
	AvatarURL   string    `json:"avatar_url"`
	Metadata    string    `json:"metadata"`
	Open        bool      `json:"open"`
	Members     int       `json:"members"`
	MaxMembers  int       `json:"max_members"`
	Creator     route.ID  `json:"creator_id"`
	Created     time.Time `json:"created"`
	Updated     time.Time `json:"updated"`
}

func groupInfo(g group.Group) GroupInfo {
	return GroupInfo{ID: route.ID(g.ID), Name: g.Name, Description: g.Description,
		Language: g.Language, AvatarURL: g.AvatarURL, Metadata: g.Metadata, Open: g.Open,
		Members: g.Members, MaxMembers: g.Most, Creator: route.ID(g.Creator),
		Created: timeOf(g.Created), Updated: timeOf(g.Updated)}
}

// GroupSearchRequest asks for the group with an id, or the groups whose names begin with a text in
// any case. An empty query lists all groups, largest first.
type GroupSearchRequest struct {
	Query string `json:"q,omitempty"`
	route.Page
}

// GroupList is a page of groups.
type GroupList struct {
	Groups []GroupInfo `json:"groups"`
	Cursor string      `json:"cursor,omitempty"`
}

func searchGroups(c *route.Call, q *GroupSearchRequest) (_ GroupList, err error) {
	r := group.ListRequest{Limit: q.Limit}
	if r.Cursor, err = decodeCursor(q.Cursor); err != nil {
		return GroupList{}, err
	}
	var id route.ID
	if id.UnmarshalText([]byte(strings.TrimSpace(q.Query))) == nil && id != (route.ID{}) {
		if g, err := getGroup(c, &GroupRequest{id}); fault.CodeOf(err) != fault.NotFound {
			return GroupList{Groups: []GroupInfo{g}}, err
		}
	}
	if q.Query != "" {
		r.Name = q.Query + "%"
	}
	page, err := route.Do(c, group.List, &r)
	return GroupList{convert(page.Groups, groupInfo), encodeCursor(page.Next)}, err
}

func getGroup(c *route.Call, q *GroupRequest) (GroupInfo, error) {
	found, err := route.Do(c, group.Get, &group.GetRequest{Groups: []grid.ID{grid.ID(q.Group)}})
	if err != nil {
		return GroupInfo{}, err
	} else if len(found.Groups) == 0 {
		return GroupInfo{}, fault.New(fault.NotFound, "there is no group %v", q.Group)
	}
	return groupInfo(found.Groups[0]), nil
}

// auditName checks that the group exists, and adds its name to the audit entry.
func (q *GroupRequest) auditName(c *route.Call) error {
	g, err := getGroup(c, q)
	if err == nil {
		c.Detail("group", g.Name)
	}
	return err
}

// UpdateGroupRequest changes a group. Omitted fields keep their values.
type UpdateGroupRequest struct {
	GroupRequest
	Name        *string `json:"name,omitempty" audit:"detail"`
	Description *string `json:"description,omitempty" audit:"detail"`
	Language    *string `json:"language,omitempty" audit:"detail"`
	AvatarURL   *string `json:"avatar_url,omitempty" audit:"detail"`
	Metadata    *string `json:"metadata,omitempty"`
	Open        *bool   `json:"open,omitempty" audit:"detail"`
	MaxMembers  int     `json:"max_members,omitempty" audit:"detail"`
	// OldMetadata, if set, is compared with the group's metadata just before the change, which is
	// refused if they differ.
	OldMetadata *string `json:"old_metadata,omitempty"`
}

func updateGroup(c *route.Call, q *UpdateGroupRequest) (done route.Empty, _ error) {
	g, err := getGroup(c, &q.GroupRequest)
	if err != nil {
		return done, err
	}
	c.Detail("group", g.Name)
	if q.OldMetadata != nil && *q.OldMetadata != g.Metadata {
		return done, errChanged("group's metadata")
	}
	if q.Metadata != nil {
		c.Detail("metadata", "replaced")
	}
	_, err = route.Do(c, group.Update, &group.UpdateRequest{Group: grid.ID(q.Group), Name: q.Name,
		Description: q.Description, Language: q.Language, AvatarURL: q.AvatarURL,
		Metadata: q.Metadata, Open: q.Open, Most: q.MaxMembers})
	return done, err
}

func deleteGroup(c *route.Call, q *GroupRequest) (route.Empty, error) {
	err := q.auditName(c)
	if err == nil {
		_, err = route.Do(c, group.Delete, &group.DeleteRequest{Group: grid.ID(q.Group)})
	}
	return route.Empty{}, err
}
