package importer

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/bulk"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/record"
)

var profileRows = bulk.Rows(profile.Table)

var usersTable = Table{Name: "users", Also: []string{"user_device"}, Read: readUsers,
	Sets: []*bulk.Set{account.ImportedOwners, account.ImportedAccounts, profileRows}}

var tombstonesTable = Table{Name: "user_tombstone", Read: readTombstones,
	Sets: []*bulk.Set{account.ImportedTombstones}}

// loginColumns lists the columns of Nakama's users table that hold a login identity.
var loginColumns = [...]struct{ name, provider string }{
	{"custom_id", account.Custom}, {"email", account.Email}, {"apple_id", account.Apple},
	{"facebook_id", account.Facebook}, {"facebook_instant_game_id", account.FacebookInstant},
	{"gamecenter_id", account.GameCenter}, {"google_id", account.Google},
	{"steam_id", account.Steam},
}

// sourceUser is a row of Nakama's users table, with the user's rows of user_device.
type sourceUser struct {
	id                                                      grid.ID
	name, displayName, avatar, language, location, timezone Text
	metadata                                                JSON
	password                                                []byte
	created, updated, verified, banned                      Time
	devices, providers                                      []string
	logins                                                  [len(loginColumns)]Text
}

func readUsers(r *Reader) error {
	var u sourceUser
	var columns strings.Builder
	columns.WriteString(`id, username, display_name, avatar_url, lang_tag, location, timezone,
		metadata, password, create_time, update_time, verify_time, disable_time, devices,
		providers`)
	dest := []any{&u.id, &u.name, &u.displayName, &u.avatar, &u.language, &u.location, &u.timezone,
		&u.metadata, &u.password, &u.created, &u.updated, &u.verified, &u.banned, &u.devices,
		&u.providers}
	for i, c := range loginColumns {
		columns.WriteString(", " + r.Column("users", c.name, "''"))
		dest = append(dest, &u.logins[i])
	}
	err := r.Each(`select `+columns.String()+` from users left join (
		select user_id, array_agg(id::text) as devices,
			array_agg(`+r.deviceProvider()+`) as providers
		from user_device group by user_id
		) d on user_id = id`, dest, func() error {
		if u.id != (grid.ID{}) {
			u.putAccount(r)
		} else if text := objectText(u.metadata); text != "" {
			r.PutRow(profileRows, (&profile.Profile{Language: "en",
				Metadata: text}).Row(grid.SystemUser))
		}
		return nil
	})
	if err != nil {
		return err
	}
	return noteDeviceSettings(r)
}

func userLabel(id grid.ID) string { return "user " + id.String() }

func (u *sourceUser) putAccount(r *Reader) {
	// The API reports the later of Renamed and the profile's update time. With the update time in
	// the account, a player with a default profile needs no profile row.
	x := account.Account{User: u.id, Renamed: int64(u.updated / 1e6),
		Verified: int64(u.verified / 1e6),
		Username: string(u.name), DisplayName: string(u.displayName)}
	for i, id := range u.logins {
		// An address keeps its capitals. Nakama cannot log in with such an address either, and
		// another player may have the lower-case form.
		if id != "" {
			x.Identities = append(x.Identities,
				account.Identity{Provider: loginColumns[i].provider, ID: string(id)})
		}
	}
	x.Identities = append(x.Identities, u.deviceRowLogins(r)...)
	if err := x.CheckImport(); err != nil {
		r.Misfit(userLabel(u.id), err.Error(), "change the account in Nakama")
		return
	}
	if x.Secret = u.password; len(x.Secret) > 0 {
		if err := account.CheckBcrypt(x.Secret); err != nil {
			r.Misfit(userLabel(u.id), err.Error(),
				"set a new password in Nakama; --skip-misfits imports the account without one")
			x.Secret = nil
		}
	}
	x.ImportItems(int64(u.created), int64(u.banned), r.Put)
	u.putProfile(r)
}

func (u *sourceUser) putProfile(r *Reader) {
	p := profile.Profile{AvatarURL: string(u.avatar), Language: cmp.Or(string(u.language), "en"),
		Location: string(u.location), Timezone: string(u.timezone),
		Metadata: objectText(u.metadata)}
	if u.language == "" {
		r.Note(userLabel(u.id), "the language tag is empty", `Throng reports it as "en"`)
	}
	if p != (profile.Profile{Language: "en"}) {
		noteLargeJSON(r, u.id, u.metadata, grid.MetadataBytesDefault)
		r.PutRow(profileRows, p.Row(u.id))
	}
}

// objectText returns JSON as a string, or "" for an empty object.
func objectText(j JSON) string {
	if string(j) == "{}" {
		return ""
	}
	return string(j)
}

// noteLargeJSON reports JSON that is imported although it exceeds the limit for new writes.
func noteLargeJSON(r *Reader, id grid.ID, j JSON, limit int) {
	if len(j) > limit && len(j) < record.DocumentBytesMax {
		r.Note(fmt.Sprintf("%v (%d bytes)", id, len(j)),
			fmt.Sprintf("the JSON is larger than %d bytes", limit),
			"it is imported whole, but a new value must fit that limit")
	}
}

// noteDeviceSettings reports the devices that have values in columns that only SQL can access.
func noteDeviceSettings(r *Reader) error {
	var used strings.Builder
	used.WriteString(r.Column("user_device", "preferences", "'{}'") + "::text <> '{}'")
	for _, service := range []string{"amazon", "android", "huawei", "ios", "web"} {
		used.WriteString(" or " + r.Column("user_device", "push_token_"+service, "''") + " <> ''")
	}
	var user grid.ID
	query := `select user_id from user_device where ` + used.String()
	return r.Each(query, []any{&user}, func() error {
		r.Note(userLabel(user), "a device's push tokens and preferences are not imported",
			"copy them to a storage object if the game uses them")
		return nil
	})
}

func readTombstones(r *Reader) error {
	var user grid.ID
	return r.Each(`select user_id from user_tombstone
		where not exists (select 1 from users where id = user_id)`, []any{&user}, func() error {
		key, value := account.TombstoneItem(user)
		r.Put(account.ImportedTombstones, key, value)
		return nil
	})
}
