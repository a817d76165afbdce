package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// CreateRequest creates a group with a player as its superadmin. Encoding: [id or nil, user or nil,
// name, description, language, avatar URL, metadata, open, member limit].
//
//codec:generate request read=readCreate
type CreateRequest struct {
	// ID is a random id for the new group. A retry with the same id returns the existing group. If
	// ID is zero the server generates one, and a retry fails because the name is taken.
	ID    grid.ID `codec:"user,nil"`
	User  grid.ID `codec:"user,nil"` // defaults to the caller; only a backend may name another user
	Name  string
	Texts `codec:"inline"`
	Open  bool
	Most  int `nakama:"max_count"` // maximum member count; 0 means MembersDefault
}

func (r *CreateRequest) validate() error {
	if err := checkName(r.Name); err != nil {
		return err
	}
	for i, text := range r.all() {
		if err := checkText(i, *text); err != nil {
			return err
		}
	}
	return checkMaxCount(r.Most)
}

func checkMaxCount(most int) error {
	if most < 0 {
		return errMaxCount
	}
	return nil
}

// CreatorLevel is the feature level from which UpdateRequest.Creator is available.
const CreatorLevel = 3

// UpdateRequest changes a group. Encoding: [group, name, description, language, avatar URL,
// metadata, open, member limit, optional creator]. Nil fields are unchanged, and "" clears a field.
//
//codec:generate request read=readUpdate
type UpdateRequest struct {
	Group grid.ID

	Name, Description *string
	Language          *string `nakama:"lang_tag"`
	AvatarURL         *string
	Metadata          *string // backend only
	Open              *bool
	Most              int // maximum member count; 0 leaves it unchanged

	// replaces the recorded creator without changing any membership; backend only
	Creator grid.ID `codec:"user,nil,omitempty"`
}

func (r *UpdateRequest) texts() [texts]**string {
	return [texts]**string{&r.Description, &r.Language, &r.AvatarURL, &r.Metadata}
}

var errNothing = fault.New(fault.InvalidArgument, "Specify at least one field to update.")

func (r *UpdateRequest) validate() error {
	some := r.Name != nil || r.Open != nil || r.Most != 0 || r.Creator != grid.ID{}
	if r.Name != nil {
		if err := checkName(*r.Name); err != nil {
			return err
		}
	}
	for i, text := range r.texts() {
		if *text == nil {
			continue
		}
		some = true
		if err := checkText(i, **text); err != nil {
			return err
		}
	}
	if !some {
		return errNothing
	}
	return checkMaxCount(r.Most)
}

// DeleteRequest deletes a group. Encoding: [group].
//
//codec:generate request read=readDelete
type DeleteRequest struct{ Group grid.ID }

// CreateReply has the group that was created. Encoding: [group].
//
//codec:generate append=appendCreateReply decode=decodeCreateReply
type CreateReply struct{ Group Group }

// DeleteReply reports whether the group existed. Encoding: [deleted].
//
//codec:generate append=appendDeleteReply decode=decodeDeleteReply
type DeleteReply struct{ Deleted bool }

// Done is the empty reply to a successful request. Encoding: [].
//
//codec:generate append=appendDone decode=decodeDone
type Done struct{}
