package game

import (
	"cmp"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/leaderboard"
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
	MoveLogin = route.New(route.Spec{Name: "player.move_login",
		Pattern: "POST /admin/players/move-login", Doc: "Move a login from another account",
		Scope: route.PlayersLink, Changes: true, Slow: true}, moveLogin)

	playerRoutes = route.List(
		SearchPlayers, FindPlayer, GetPlayer, UpdatePlayer, LinkLogin, UnlinkLogin, MoveLogin)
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
	MutedUntil  time.Time `json:"muted_until,omitzero"` // omitted unless the player is muted
	MuteReason  string    `json:"mute_reason,omitempty"`
}

func summaryOf(x *account.Account) PlayerSummary {
	return PlayerSummary{User: route.ID(x.User), Username: x.Username, DisplayName: x.DisplayName,
		Created: time.Unix(x.Created, 0).UTC(), Banned: x.Banned, BanReason: x.BanReason,
		BanUntil: timeOf(x.BanUntil), Shadowed: x.Shadowed, MutedUntil: timeOf(x.MutedUntil),
		MuteReason: x.MuteReason}
}

// Player is an account with its logins and profile. Device ids and custom ids are enough to log in,
// so they are empty unless the caller has the scope players.export. All logins
// need private.read.
type Player struct {
	PlayerSummary
	Verified time.Time         `json:"verified,omitzero"` // when the e-mail address was verified
	Online   bool              `json:"online"`
	Logins   []export.Identity `json:"logins"`
	Profile  *export.Profile   `json:"profile,omitempty"` // omitted in a cluster without a database
}

func getPlayer(c *route.Call, q *PlayerRequest) (p Player, _ error) {
	x, err := accounts(c).Get(c, grid.ID(q.User))
	if err != nil {
		return p, err
	}
	p.PlayerSummary, p.Verified = summaryOf(x), timeOf(x.Verified*1e6)
	for _, i := range x.Identities {
		secret := i.Provider == account.Device || i.Provider == account.Custom
		if secret && !c.Actor.Has(route.PlayersExport) || !c.Actor.Has(route.PrivateRead) {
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
		c.Concerns(x.User)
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
	if err == nil && (q.Username != nil || q.DisplayName != nil) {
		err = renameOnBoards(c, id)
	}
	if err == nil && edit != (profile.UpdateRequest{User: id}) {
		_, err = route.Do(c, profile.Update, &edit)
	}
	return route.Empty{}, err
}

// renameOnBoards puts a player's current names on all of the player's scores. Unlike a player's own
// rename, it takes effect at once, and also replaces older names.
func renameOnBoards(c *route.Call, user grid.ID) error {
	x, err := accounts(c).Get(c, user)
	if err != nil {
		return err
	}
	return leaderboard.Rename(c, c.Calls, leaderboard.Renaming{Owner: user, Names: x.Names})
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
