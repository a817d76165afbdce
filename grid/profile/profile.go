package profile

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
)

// Profile holds a player's public details, apart from the username and display name.
//
//codec:generate row
type Profile struct {
	AvatarURL string `doc:"avatar_url,omitempty"`
	Language  string `doc:"lang_tag,omitempty"` // language tag, such as "de"; defaults to "en"
	Location  string `doc:"location,omitempty"`
	Timezone  string `doc:"timezone,omitempty"`
	Metadata  string `doc:"metadata,omitempty"` // a JSON object defined by the game
	// last change of the profile or a name, in Unix microseconds; 0 if never
	Updated int64 `doc:"updated"`
}

// User is a player's public identity and profile.
//
//codec:generate order=ID,Username,Created,DisplayName
type User struct {
	ID         grid.ID `codec:"user"`
	grid.Names `codec:"inline"`
	Created    int64 // Unix time in microseconds
	Profile    `codec:"inline"`
	// the player's IDs with social login providers
	Social account.SocialIDs `codec:"omitempty"`
}

// Of combines this profile with an account's id, username and display name. The profile may be
// empty.
func (p Profile) Of(x *account.Account) User {
	p.Language, p.Metadata = cmp.Or(p.Language, "en"), cmp.Or(p.Metadata, "{}")
	p.Updated = max(p.Updated, x.Renamed*microsPerSecond)
	return User{ID: x.User, Names: x.Names,
		Created: x.Created * microsPerSecond, Profile: p, Social: account.SocialIDsOf(x.Identities)}
}

const microsPerSecond = 1_000_000

// texts is the number of string fields in a Profile. The last of them is Metadata.
const texts = 5

// metadata is the index of the Metadata field among a Profile's string fields.
const metadata = texts - 1

// names holds the names of a Profile's string fields, for error messages.
var names = [texts]string{"avatar_url", "lang_tag", "location", "timezone", "metadata"}

func (p *Profile) texts() [texts]*string {
	return [texts]*string{&p.AvatarURL, &p.Language, &p.Location, &p.Timezone, &p.Metadata}
}

// checkText validates a value for one of a Profile's string fields. The which argument is the
// field's index.
func checkText(which int, text []byte) error {
	if which == metadata {
		if len(text) > 0 && !grid.IsObject(text) {
			return fault.New(fault.InvalidArgument, "metadata must be a JSON object")
		}
		return nil
	}
	return grid.CheckText(names[which], string(text))
}
