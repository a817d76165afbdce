package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for a player's account, profile and logins.
var (
	GetPlayer = route.New(route.Spec{Name: "player.get", Pattern: "GET /admin/players/account",
		Doc: "Show a player's account", Scope: route.PlayersRead}, getPlayer)
	UpdatePlayer = route.New(route.Spec{Name: "player.update",
		Pattern: "POST /admin/players/update", Doc: "Edit a player's names and profile",
		Scope: route.PlayersWrite, Changes: true, BodyBytes: 1 << 20}, updatePlayer)
	LinkLogin = route.New(route.Spec{Name: "player.link", Pattern: "POST /admin/players/link",
		Doc: "Add a login, or set a password", Scope: route.PlayersLink, Changes: true}, linkLogin)
	UnlinkLogin = route.New(route.Spec{Name: "player.unlink", Pattern: "POST /admin/players/unlink",
		Doc: "Remove a login", Scope: route.PlayersWrite, Changes: true}, unlinkLogin)

	playerRoutes = route.List(
		SearchPlayers, FindPlayer, GetPlayer, UpdatePlayer, LinkLogin, UnlinkLogin)
)

// PlayerSummary is the part of an account that lists show.
type PlayerSummary struct {
	User        route.ID  `json:"user_id"`
	Username    string    `json:"username"`
	DisplayName string    `json:"display_name"`
	Created     time.Time `json:"created"`
	Banned      bool      `json:"banned"`
	BanReason   string    `json:"ban_reason,omitempty"`
	BanUntil    time.Time `json:"ban_until,omitzero"` // omitted for a permanent ban
	Shadowed    bool      `json:"shadowed"`
}

func summaryOf(x *account.Account) PlayerSummary {
	return PlayerSummary{User: route.ID(x.User), Username: x.Username, DisplayName: x.DisplayName,
		Created: time.Unix(x.Created, 0).UTC(), Banned: x.Banned, BanReason: x.BanReason,
		BanUntil: timeOf(x.BanUntil), Shadowed: x.Shadowed}
}

// Player is an account with its logins and profile. Device ids and custom ids are enough to log in,
// so they are empty unless the caller has the scope players.export.
type Player struct {
	PlayerSummary
	Online  bool              `json:"online"`
	Logins  []export.Identity `json:"logins"`
	Profile *export.Profile   `json:"profile,omitempty"` // omitted in a cluster without a database
}

func getPlayer(c *route.Call, q *PlayerRequest) (p Player, _ error) {
	x, err := accounts(c).Get(c, grid.ID(q.User))
	if err != nil {
		return p, err
	}
	p.PlayerSummary = summaryOf(x)
	for _, i := range x.Identities {
		secret := i.Provider == account.Device || i.Provider == account.Custom
		if secret && !c.Actor.Has(route.PlayersExport) {
			i.ID = ""
		}
		p.Logins = append(p.Logins, export.Identity(i))
	}
	if p.Profile, err = sourceOf(c).Profile(x.User); err != nil && !noDatabase(err) {
		return p, err
	}
	online, err := route.Do(c, session.Online, &session.OnlineRequest{Users: []grid.ID{x.User}})
	p.Online = len(online.Users) > 0
	return p, err
}

// affected returns the account that a request is about to change, and adds its username to the
// audit entry. The error is NOT_FOUND if the user has no account.
func affected(c *route.Call, id route.ID) (*account.Account, error) {
	x, err := accounts(c).Get(c, grid.ID(id))
	if err == nil {
		c.Detail("player", x.Username)
	}
	return x, err
}

// changePlayer runs an operation that changes the data of an existing player.
func changePlayer[Q grid.Request, R any](
	c *route.Call, id route.ID, op grid.Operation[Q, R], q Q,
) (_ route.Empty, err error) {
	if _, err = affected(c, id); err == nil {
		_, err = route.Do(c, op, q)
	}
	return route.Empty{}, err
}

// UpdatePlayerRequest changes the fields that it contains, and leaves the others as they are.
type UpdatePlayerRequest struct {
	User        route.ID `json:"user_id" audit:"target"`
	Username    *string  `json:"username,omitempty" audit:"detail"`
	DisplayName *string  `json:"display_name,omitempty" audit:"detail"`
	AvatarURL   *string  `json:"avatar_url,omitempty" audit:"detail"`
	Language    *string  `json:"lang_tag,omitempty" audit:"detail"`
	Location    *string  `json:"location,omitempty" audit:"detail"`
	Timezone    *string  `json:"timezone,omitempty" audit:"detail"`
	Metadata    *string  `json:"metadata,omitempty"`
	// OldMetadata, if set, makes the request fail unless the profile still has this metadata.
	OldMetadata string `json:"old_metadata,omitempty"`
}

// updatePlayer validates every field before the first change. It then changes the username first,
// because that step fails if the name is taken.
func updatePlayer(c *route.Call, q *UpdatePlayerRequest) (route.Empty, error) {
	id := grid.ID(q.User)
	edit := profile.UpdateRequest{User: id, AvatarURL: q.AvatarURL, Language: q.Language,
		Location: q.Location, Timezone: q.Timezone, Metadata: q.Metadata}
	if q.Metadata != nil {
		c.Detail("metadata", "replaced")
	}
	_, err := affected(c, q.User)
	if err = cmp.Or(err, edit.Check(), q.check(c)); err == nil && q.Username != nil {
		_, err = route.Do(c, account.Rename, &account.RenameRequest{User: id, Name: *q.Username})
	}
	if err == nil && q.DisplayName != nil {
		_, err = route.Do(c, account.DisplayName,
			&account.RenameRequest{User: id, Name: *q.DisplayName})
	}
	if err == nil && edit != (profile.UpdateRequest{User: id}) {
		_, err = route.Do(c, profile.Update, &edit)
	}
	return route.Empty{}, err
}

// check validates the display name, and compares OldMetadata with the stored metadata.
func (q *UpdatePlayerRequest) check(c *route.Call) (err error) {
	if q.DisplayName != nil {
		err = grid.Names{DisplayName: *q.DisplayName}.Check()
	}
	if err != nil || q.OldMetadata == "" {
		return err
	}
	p, err := sourceOf(c).Profile(grid.ID(q.User))
	if p != nil && p.Metadata != q.OldMetadata {
		return errChanged("metadata")
	}
	return err
}

// PlayerLoginRequest names a player's login. The id is not audited, because it may be enough to
// log in.
type PlayerLoginRequest struct {
	User     route.ID `json:"user_id" audit:"target"`
	Provider string   `json:"provider" audit:"detail"`
	ID       string   `json:"id"`
}

// AddLoginRequest adds a device id, or sets the custom id or the e-mail address and password.
type AddLoginRequest struct {
	PlayerLoginRequest
	Password string `json:"password,omitempty"`
}

func linkLogin(c *route.Call, q *AddLoginRequest) (route.Empty, error) {
	return changePlayer(c, q.User, account.Link, &account.LinkRequest{User: grid.ID(q.User),
		Identity: account.Identity{Provider: q.Provider, ID: q.ID}, Password: q.Password})
}

func unlinkLogin(c *route.Call, q *PlayerLoginRequest) (done route.Empty, _ error) {
	x, err := affected(c, q.User)
	i := account.Identity{Provider: q.Provider, ID: q.ID}
	switch {
	case err != nil:
		return done, err
	case !slices.Contains(x.Identities, i):
		return done, fault.New(fault.NotFound, "the player does not have this login")
	case i.Provider == account.Email:
		i.ID = "" // selects the stored address, even if it has capitals
	}
	_, err = route.Do(c, account.Unlink, &account.UnlinkRequest{User: x.User, Identity: i})
	if fault.CodeOf(err) == fault.PermissionDenied {
		err = invalid("this is the player's last way to log in: add another login first")
	}
	return done, err
}
