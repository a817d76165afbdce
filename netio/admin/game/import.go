package game

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/friend"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/game/export"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ImportPlayerRequest puts a player's account back into the state of an export. After a failure it
// can be repeated.
type ImportPlayerRequest struct {
	Export string `json:"export"` // the file that ExportPlayer has written
}

// ImportedPlayer describes the result of an import.
type ImportedPlayer struct {
	User      route.ID `json:"user_id"`
	Recreated bool     `json:"recreated"` // the account had been deleted
	// Skipped describes what could not be restored, apart from what an import never restores.
	Skipped []string `json:"skipped"`
}

// skippedMax limits ImportedPlayer.Skipped.
const skippedMax = 100

// exported is the part of an export that an import uses.
type exported struct {
	export.Account
	Objects []struct {
		Collection, Key, Read, Write string
		Value                        json.RawMessage
	}
	Records []struct {
		Board, Metadata string
		Ends            time.Time
		Score, Subscore int64
	}
	Friends []struct {
		User  route.ID
		State string
	}
	Groups []struct {
		Group       route.ID
		Name, State string
	}
}

// restorer imports one export.
type restorer struct {
	*route.Call
	exported
	ImportedPlayer
	user grid.ID
}

func importPlayer(c *route.Call, q *ImportPlayerRequest) (_ ImportedPlayer, err error) {
	r := restorer{Call: c}
	file := []byte(strings.TrimPrefix(q.Export, "\ufeff"))
	if err = json.Unmarshal(file, &r.exported); err != nil {
		return r.ImportedPlayer, invalid("the file is not a complete export: %v", err)
	}
	r.user, err = grid.ParseID(r.Account.User)
	if err != nil || r.Username == "" || r.Objects == nil || r.Profile == nil {
		return r.ImportedPlayer, invalid("the file is not the export of an existing account")
	}
	r.ImportedPlayer.User = route.ID(r.user)
	c.Target(r.user.String())
	c.Detail("player", r.Username)
	for _, s := range []route.Scope{route.PlayersWrite, route.WalletsWrite, route.StorageWrite,
		route.BoardsWrite, route.SocialWrite} {
		if err := c.Require(s); err != nil {
			return r.ImportedPlayer, err
		}
	}
	for _, step := range []func() error{r.account, r.data, r.logins, r.scores, r.relations} {
		if err := step(); err != nil {
			return r.ImportedPlayer, err
		}
	}
	return r.ImportedPlayer, nil
}

// skip notes a part that the server has refused, and returns nil. It returns any other error.
func (r *restorer) skip(what string, err error) error {
	if err == nil || fault.Of(err).Unknown || fault.Of(err).Retry > 0 ||
		fault.CodeOf(err) >= fault.Internal {
		return err
	}
	if len(r.Skipped) < skippedMax {
		r.Skipped = append(r.Skipped, what+": "+fault.Of(err).Message)
	}
	return nil
}

func try[Q grid.Request, R any](r *restorer, what string, op grid.Operation[Q, R], q Q) error {
	_, err := route.Do(r.Call, op, q)
	return r.skip(what, err)
}

// account restores the names. A deleted account comes back with its sanctions.
func (r *restorer) account() error {
	x, err := accounts(r.Call).Get(r, r.user)
	if r.Recreated = fault.CodeOf(err) == fault.NotFound; r.Recreated {
		err = r.recreate()
	} else if err == nil { // an earlier attempt may have failed after recreating it
		r.Recreated = !r.Created.IsZero() && x.CreatedMicros() > r.Created.UnixMicro()
	}
	if err == nil && r.Recreated {
		err = r.sanctions()
	}
	if err != nil {
		return err
	}
	return cmp.Or(
		try(r, "the username", account.Rename,
			&account.RenameRequest{User: r.user, Name: r.Username}),
		try(r, "the display name", account.DisplayName,
			&account.RenameRequest{User: r.user, Name: r.DisplayName}))
}

func (r *restorer) recreate() error {
	s := grid.Services{FeatureLevel: r.Level}
	if err := s.RequireLevel(account.SupportLevel, "restoring a deleted account"); err != nil {
		return err
	}
	var first account.Identity
	if len(r.Identities) > 0 {
		first = account.Identity(r.Identities[0])
	}
	err := accounts(r.Call).Recreate(r, r.user, r.Username, first)
	if fault.CodeOf(err) == fault.AlreadyExists {
		name := account.LettersOf(r.user)
		r.Skipped = append(r.Skipped, "the username is taken, so the account is now called "+name)
		err = accounts(r.Call).Recreate(r, r.user, name, first)
	}
	return err
}

func (r *restorer) sanctions() (err error) {
	if r.Banned && (r.BanUntil.IsZero() || r.BanUntil.After(time.Now())) {
		_, err = route.Do(r.Call, account.Ban, &account.BanRequest{User: r.user, Banned: true,
			Reason: r.BanReason, Until: max(r.BanUntil.UnixMicro(), 0)})
	}
	if left := time.Until(r.MutedUntil); err == nil && left > 0 {
		_, err = route.Do(r.Call, account.Mute,
			&account.MuteRequest{User: r.user, Seconds: int64(left.Seconds())})
	}
	if err == nil && r.Shadowed {
		_, err = route.Do(r.Call, account.Shadow,
			&account.ShadowRequest{User: r.user, Shadowed: true})
	}
	return err
}

// data replaces the profile, the wallet and the storage objects.
func (r *restorer) data() (err error) {
	objects := make([]storage.Object, len(r.Objects))
	for i, x := range r.Objects {
		o := &objects[i]
		*o = storage.Object{Collection: x.Collection, Key: x.Key, Owner: r.user,
			Value: string(x.Value)}
		err = cmp.Or(err, setAccess(&o.Read, x.Read), setAccess(&o.Write, cmp.Or(x.Write, "none")))
		if x.Write == "" && i == 0 {
			r.Skipped = append(r.Skipped, "the objects' permissions: the export is too old to "+
				"have them, so the player can now read all objects and write none")
		}
	}
	if err != nil {
		return err
	}
	p := r.Profile
	return backend.Client{Calls: r.Calls}.Restore(r, profile.UpdateRequest{User: r.user,
		AvatarURL: &p.AvatarURL, Language: &p.Language, Location: &p.Location,
		Timezone: &p.Timezone, Metadata: new(cmp.Or(p.Metadata, "{}"))}, r.Wallet, objects)
}

// logins adds the missing logins. An export has no password.
func (r *restorer) logins() error {
	x, err := accounts(r.Call).Get(r, r.user)
	for n := 0; n < len(r.Identities) && err == nil; n++ {
		i := account.Identity(r.Identities[n])
		if slices.Contains(x.Identities, i) {
			continue
		}
		refusal := invalid("the provider or the id is invalid")
		if account.Known(i.Provider) && i.ID != "" {
			refusal = accounts(r.Call).Link(r, r.user, i, nil)
		}
		if fault.CodeOf(refusal) == fault.AlreadyExists {
			refusal = invalid("another account has it: move the login to this one")
		} else if refusal == nil && i.Provider == account.Email {
			r.Skipped = append(r.Skipped, "the password: set a new one, or let the player reset it")
		}
		err = r.skip(fmt.Sprintf("login %d (%.16s)", n+1, i.Provider), refusal)
	}
	return err
}

// scores adds the missing scores of the leaderboards' current periods.
func (r *restorer) scores() (err error) {
	for i := 0; i < len(r.Records) && err == nil; i++ {
		x := &r.Records[i]
		what := fmt.Sprintf("the score on %.64q", x.Board)
		b, missing := getBoard(r.Call, &BoardRequest{x.Board})
		if missing != nil || int64(b.Current.End) != max(x.Ends.Unix(), 0) {
			err = r.skip(what, missing)
			continue
		}
		_, err = route.Do(r.Call, leaderboard.Around,
			&leaderboard.AroundRequest{Board: x.Board, Limit: 1, Owner: r.user})
		if fault.CodeOf(err) == fault.NotFound {
			err = try(r, what, leaderboard.Write, &leaderboard.WriteRequest{Board: x.Board,
				Owner: r.user, Score: x.Score, Subscore: x.Subscore, Metadata: x.Metadata,
				Override: true, Operator: leaderboard.Set})
		}
	}
	return err
}

// relations gives a recreated account its friends, blocks and memberships back. For another
// account, that would undo what other players have decided since.
func (r *restorer) relations() (err error) {
	for i := 0; i < len(r.Friends) && err == nil && r.Recreated; i++ {
		other, what := grid.ID(r.Friends[i].User), "the friend "+r.Friends[i].User.String()
		own := &friend.ChangeRequest{For: r.user, Users: []grid.ID{other}}
		if r.Friends[i].State == "blocked" {
			err = try(r, what, friend.Block, own)
		} else if r.Friends[i].State == "friend" {
			back := &friend.ChangeRequest{For: other, Users: []grid.ID{r.user}}
			err = cmp.Or(try(r, what, friend.Add, own), try(r, what, friend.Add, back))
		}
	}
	for i := 0; i < len(r.Groups) && err == nil && r.Recreated; i++ {
		if g := &r.Groups[i]; slices.Contains([]string{"member", "admin", "superadmin"}, g.State) {
			err = try(r, fmt.Sprintf("the group %.64q", g.Name), group.Add,
				&group.UsersRequest{Group: grid.ID(g.Group), Users: []grid.ID{r.user}})
		}
	}
	return err
}
