package group

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// CreateRequest creates a group with a player as its superadmin.
//
//codec:generate request read=readCreate
type CreateRequest struct {
	// ID is a random id for the new group. A retry with the same id returns the existing group. If
	// ID is zero the server generates one, and a retry fails because the name is taken.
	ID    grid.ID `codec:"user,nil"`
	User  grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
	Name  string  `sdk:"required"`
	Texts `codec:"inline"`
	Open  bool
	// Most is the maximum member count; 0 means MembersDefault.
	Most int `name:"max_members" nakama:"max_count"`
}

// group returns the group that r describes, with no members yet.
func (r *CreateRequest) group(creator grid.ID, now int64) *Group {
	g := &Group{Creator: creator, Name: r.Name, Texts: r.Texts, Open: r.Open,
		Most: cmp.Or(r.Most, MembersDefault), Created: now, Updated: now}
	g.setDefaults()
	return g
}

func (r *CreateRequest) validate() error { return r.group(r.User, 0).check() }

// UpdateRequest changes a group. Nil fields are unchanged, and "" clears a field.
//
//codec:generate request read=readUpdate
type UpdateRequest struct {
	Group grid.ID

	Name, Description *string
	Language          *string `nakama:"lang_tag"`
	AvatarURL         *string
	Metadata          *string `sdk:"json"` // backend only
	Open              *bool
	Most              int `name:"max_members"` // maximum member count; 0 leaves it unchanged

	// replaces the recorded creator without changing any membership; backend only
	Creator grid.ID `codec:"user,nil,omitempty"`
}

// apply makes the requested changes to g.
func (r *UpdateRequest) apply(g *Group) {
	g.Name, g.Description = *cmp.Or(r.Name, &g.Name), *cmp.Or(r.Description, &g.Description)
	g.Language, g.AvatarURL = *cmp.Or(r.Language, &g.Language), *cmp.Or(r.AvatarURL, &g.AvatarURL)
	g.Metadata, g.Open = *cmp.Or(r.Metadata, &g.Metadata), *cmp.Or(r.Open, &g.Open)
	g.Most, g.Creator = cmp.Or(r.Most, g.Most), cmp.Or(r.Creator, g.Creator)
	g.setDefaults()
}

// ErrNoChange is returned for an update without any field.
var ErrNoChange = fault.New(fault.InvalidArgument, "Specify at least one field to update.")

func (r *UpdateRequest) validate() error {
	if *r == (UpdateRequest{Group: r.Group}) {
		return ErrNoChange
	}
	valid := Group{Name: "any"}
	r.apply(&valid)
	return valid.check()
}

// DeleteRequest deletes a group.
//
//codec:generate request read=readDelete
type DeleteRequest struct{ Group grid.ID }

// CreateReply has the group that was created.
//
//codec:generate reply
type CreateReply struct{ Group Group }

// DeleteReply reports whether the group existed.
//
//codec:generate reply
type DeleteReply struct{ Deleted bool }

// Done is the empty reply to a successful request.
//
//codec:generate reply
type Done struct{}
