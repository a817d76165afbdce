package group

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Group holds a group's public fields. It is encoded as [id, creator, name, description, language,
// avatar URL, metadata, open, member count, member limit, creation time, update time].
//
//codec:generate append=.append decode=.decode
type Group struct {
	ID      grid.ID `codec:"uncheckedID"`
	Creator grid.ID `codec:"uncheckedID"` // the creator may have left the group
	Name    string  // unique among all groups
	Texts   `codec:"inline"`
	Open    bool  // players can join without an admin's approval
	Members int   // member count, including admins and superadmins
	Most    int   // member limit; a value above MembersMax acts as MembersMax
	Created int64 // creation time, in Unix microseconds
	Updated int64 // time of the last edit, join or leave, in Unix microseconds
}

// Texts holds a group's descriptive fields. All are optional. Language defaults to "en" and
// Metadata to "{}".
type Texts struct {
	Description string
	Language    string `nakama:"lang_tag"` // a language tag, such as "en"
	AvatarURL   string
	Metadata    string // a JSON object for the game's use; only a backend can set it
}

const (
	texts    = 4
	metadata = texts - 1 // index of Metadata in Texts.all
)

// textNames names the fields of Texts in stored documents and error messages.
var textNames = [texts]string{"description", "lang_tag", "avatar_url", "metadata"}

func (t *Texts) all() [texts]*string {
	return [texts]*string{&t.Description, &t.Language, &t.AvatarURL, &t.Metadata}
}

// defaults holds the default values for the fields of Texts.
var defaults = [texts]string{1: "en", metadata: "{}"}

var (
	errNoName   = fault.New(fault.InvalidArgument, "Group name must be set.")
	errMaxCount = fault.New(fault.InvalidArgument, "Group max count must be >= 1 when set.")
)

func checkName(name string) error {
	if name == "" {
		return errNoName
	}
	return grid.CheckText("name", name)
}

// checkText validates the field of Texts with the given index.
func checkText(which int, text string) error {
	switch {
	case which != metadata:
		return grid.CheckText(textNames[which], text)
	case len(text) > MetadataBytesMax:
		return fault.New(fault.InvalidArgument,
			"metadata is too large (%d bytes); use up to %d", len(text), MetadataBytesMax)
	case text != "" && !grid.IsObject([]byte(text)):
		return fault.New(fault.InvalidArgument, "metadata must be a JSON object")
	}
	return nil
}

// readUncheckedID reads an ID in a reply without checking its length.
func readUncheckedID(in *pack.Cursor) (id grid.ID) {
	copy(id[:], in.Bytes())
	return id
}
