package nakama

import (
	"cmp"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

var groupMethods = []Method{
	{Name: "CreateGroup", Route: "POST /v2/group", Body: "*", Handler: Handle(createGroup)},
	{Name: "UpdateGroup", Route: "PUT /v2/group/{group_id}", Body: "*",
		Handler: Handle(updateGroup)},
	{Name: "DeleteGroup", Route: "DELETE /v2/group/{group_id}", Handler: Handle(deleteGroup)},
	{Name: "ListGroups", Route: "GET /v2/group", Handler: Handle(listGroups)},
}

// Group is a group of players, such as a clan.
type Group struct {
	ID          string    `json:"id" pb:"1"`
	CreatorID   string    `json:"creator_id" pb:"2"`
	Name        string    `json:"name" pb:"3"`
	Description string    `json:"description,omitempty" pb:"4"`
	LangTag     string    `json:"lang_tag,omitempty" pb:"5"`
	Metadata    JSON      `json:"metadata" pb:"6"`
	AvatarURL   string    `json:"avatar_url,omitempty" pb:"7"`
	Open        bool      `json:"open" pb:"8,value"`
	EdgeCount   int       `json:"edge_count,omitempty" pb:"9"`
	MaxCount    int       `json:"max_count,omitempty" pb:"10"`
	CreateTime  time.Time `json:"create_time" pb:"11"`
	UpdateTime  time.Time `json:"update_time" pb:"12"`
}

// NewGroup converts a group to Nakama's form.
func NewGroup(g *group.Group) Group {
	return Group{g.ID.String(), g.Creator.String(), g.Name, g.Description, g.Language,
		JSON(cmp.Or(g.Metadata, "{}")), g.AvatarURL, g.Open, g.Members, g.Most,
		fromMicros(g.Created), fromMicros(g.Updated)}
}

var errGroupID = invalid("Group ID must be a valid ID.")

func normalizedGroup(g *group.Group) Group {
	g.Metadata = normalize(g.Metadata)
	return NewGroup(g)
}

type createGroupRequest struct {
	Name        string `json:"name" pb:"1"`
	Description string `json:"description" pb:"2"`
	LangTag     string `json:"lang_tag" pb:"3"`
	AvatarURL   string `json:"avatar_url" pb:"4"`
	Open        bool   `json:"open" pb:"5"`
	MaxCount    int    `json:"max_count" pb:"6"`
}

func createGroup(c *Call, q *createGroupRequest) (Group, error) {
	if q.Name != "" && q.MaxCount < 0 {
		return Group{}, invalid("Group max count must be >= 1 when set.")
	}
	texts := group.Texts{Description: q.Description, Language: q.LangTag, AvatarURL: q.AvatarURL}
	reply, err := write(c, group.Create,
		&group.CreateRequest{Name: q.Name, Texts: texts, Open: q.Open, Most: q.MaxCount})
	return normalizedGroup(&reply.Group), err
}

type updateGroupRequest struct {
	groupRequest
	Name        *string `json:"name" pb:"2,value"`
	Description *string `json:"description" pb:"3,value"`
	LangTag     *string `json:"lang_tag" pb:"4,value"`
	AvatarURL   *string `json:"avatar_url" pb:"5,value"`
	Open        *bool   `json:"open" pb:"6,value"`
}

func updateGroup(c *Call, q *updateGroupRequest) (out Empty, err error) {
	id, err := parseID(q.GroupID, errGroupID)
	switch {
	case err != nil:
		return out, err
	case q.Name != nil && *q.Name == "":
		return out, invalid("Group name cannot be empty.")
	case q.LangTag != nil && *q.LangTag == "":
		return out, invalid("Group language cannot be empty.")
	}
	_, err = write(c, group.Update, &group.UpdateRequest{Group: id, Name: q.Name,
		Description: q.Description, Language: q.LangTag, AvatarURL: q.AvatarURL, Open: q.Open})
	return out, asInvalid(err, fault.AlreadyExists)
}

type groupRequest struct {
	GroupID string `json:"group_id" pb:"1"`
}

func deleteGroup(c *Call, q *groupRequest) (out Empty, err error) {
	id, err := parseID(q.GroupID, errGroupID)
	if err != nil {
		return out, err
	}
	reply, err := write(c, group.Delete, &group.DeleteRequest{Group: id})
	if err == nil && !reply.Deleted {
		err = group.ErrDelete
	}
	return out, err
}

type listGroupsRequest struct {
	Name       string `json:"name" pb:"1"`
	LangTag    string `json:"lang_tag" pb:"4"`
	Open       *bool  `json:"open" pb:"6,value" query:"blank"`
	Members    *int   `json:"members" pb:"5,value"`
	pagination `pb:"limit=3,cursor=2"`
}

type groupList struct {
	Groups []Group `json:"groups,omitempty" pb:"1"`
	Cursor string  `json:"cursor,omitempty" pb:"2"`
}

func listGroups(c *Call, q *listGroupsRequest) (out groupList, err error) {
	// Names are searched only by prefix, so a leading wildcard is dropped.
	r := &group.ListRequest{Name: strings.TrimLeft(q.Name, "% "), Language: q.LangTag,
		Open: q.Open, Members: valueOr(q.Members, 0)}
	if r.Limit, r.Cursor, err = q.parse(1, group.PageMax); err != nil {
		return out, err
	}
	page, err := do(c, group.List, r)
	return groupList{convertAll(page.Groups, normalizedGroup), alias.OfCursor(page.Next)}, err
}
