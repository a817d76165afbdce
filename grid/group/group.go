package group

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Group holds a group's public fields.
//
//codec:generate append=.append decode=.decode
type Group struct {
	ID grid.ID `codec:"uncheckedID" key:"id"`
	// the creator may have left the group
	Creator grid.ID `codec:"uncheckedID" doc:"creator"`
	Name    string  `column:"name_folded,folded" doc:"name"` // unique among all groups
	Texts   `codec:"inline"`
	Open    bool `column:"open"`         // players can join without an admin's approval
	Members int  `column:"members,uint"` // member count, including admins and superadmins

	// Most is the member limit. A value above MembersMax acts as MembersMax.
	Most    int   `name:"max_members" doc:"most"`
	Created int64 `doc:"created"` // creation time, in Unix microseconds
	Updated int64 `doc:"updated"` // time of the last edit, join or leave, in Unix microseconds
}

// Texts holds a group's descriptive fields. All are optional. Language defaults to "en" and
// Metadata to "{}".
type Texts struct {
	Description string `doc:"description"`
	// a language tag, such as "en"
	Language  string `column:"lang_tag" doc:"lang_tag" nakama:"lang_tag"`
	AvatarURL string `doc:"avatar_url"`
	// a JSON object for the game's use; only a backend can set it
	Metadata string `doc:"metadata" sdk:"json"`
}

// setDefaults replaces empty fields with their defaults.
func (t *Texts) setDefaults() {
	t.Language, t.Metadata = cmp.Or(t.Language, "en"), cmp.Or(t.Metadata, "{}")
}

var (
	errNoName   = fault.New(fault.InvalidArgument, "Group name must be set.")
	errMaxCount = fault.New(fault.InvalidArgument, "Group max count must be >= 1 when set.")
)

// check validates the fields that a request can set. Defaults must have been applied.
func (g *Group) check() error {
	err := cmp.Or(grid.CheckText("name", g.Name), grid.CheckText("description", g.Description),
		grid.CheckText("lang_tag", g.Language), grid.CheckText("avatar_url", g.AvatarURL))
	switch {
	case g.Name == "":
		return errNoName
	case err != nil:
		return err
	case !grid.IsObject([]byte(g.Metadata)):
		return fault.New(fault.InvalidArgument, "metadata must be a JSON object")
	case g.Most < 0:
		return errMaxCount
	}
	return nil
}

// checkMost refuses a member limit that a group cannot reach. Nakama accepts any limit, and its
// games and modules use a huge one to mean none.
func checkMost(c *grid.Caller, most int) error {
	if most > MembersMax && !c.Nakama && !c.Script {
		return fault.OverLimit("a group of %d members: use up to %d", most, MembersMax)
	}
	return nil
}

// readUncheckedID reads an ID in a reply without checking its length.
func readUncheckedID(in *pack.Cursor) (id grid.ID) {
	copy(id[:], in.Bytes())
	return id
}
