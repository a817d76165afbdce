package nk

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/heroiclabs/nakama-common/api"
	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/protobuf/types/known/timestamppb"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/profile"
	"github.com/thronggrid/throng/grid/script/backend"
	script "github.com/thronggrid/throng/grid/script/nk"
)

func (c *call) accountGetId(userID string) *api.Account {
	c.missing = errAccount
	all := c.describe(ok(c.api.FindAccount(c.ctx, parseID(userID, "invalid user id"))))
	if len(all) == 0 {
		check(errAccount)
	}
	return all[0]
}

var errAccount = errors.New("account not found")

func (c *call) describe(all ...*account.Account) []*api.Account {
	return each(ok(c.api.Describe(c.ctx, all...)), func(x *backend.FullAccount) *api.Account {
		out := toAccount(&x.Account)
		if x.Banned {
			out.DisableTime = &timestamppb.Timestamp{Seconds: x.BanTime}
		}
		return out
	})
}

func (c *call) accountsGetId(userIDs, deviceIDs []string) []*api.Account {
	return c.describe(ok(c.api.FindAccounts(c.ctx, idsOf(userIDs, "each user"), deviceIDs))...)
}

func accountChange(u *runtime.AccountUpdate) backend.AccountChange {
	r := profile.UpdateRequest{User: idOf(u.UserID, "user").OrSystem(),
		Timezone: unlessEmpty(u.Timezone), Location: unlessEmpty(u.Location),
		Language: unlessEmpty(u.LangTag), AvatarURL: unlessEmpty(u.AvatarUrl),
		Metadata: unlessEmpty(objectOf(u.Metadata))}
	return backend.AccountChange{UpdateRequest: r, Username: &u.Username,
		DisplayName: unlessEmpty(u.DisplayName)}
}

func (c *call) accountUpdateId(
	userID, username string, metadata map[string]any, display, zone, location, lang, avatar string,
) {
	change := accountChange(&runtime.AccountUpdate{UserID: userID, Username: username,
		Metadata: metadata, DisplayName: display, Timezone: zone, Location: location,
		LangTag: lang, AvatarUrl: avatar})
	if !ok(c.api.UpdateAccount(c.ctx, &change)) {
		c.Host.Log.Warn("a module updated an account that does not exist", "user", userID)
	}
}

// AccountMetadataMerge sets keys of a player's metadata atomically, and keeps the others. It
// returns false if there is no such player. Nakama does not have this method.
func (m *Module) AccountMetadataMerge(
	ctx context.Context, userID string, metadata map[string]any,
) (found bool, err error) {
	c := m.begin(ctx)
	defer c.end(&err)
	keys := cmp.Or(objectOf(metadata), "{}")
	return ok(c.api.MergeMetadata(c.ctx, idOf(userID, "user"), keys)), nil
}

func (c *call) accountDeleteId(userID string, _ bool) {
	do(c, account.Delete, &account.DeleteRequest{User: idOf(userID, "user")})
}

func (c *call) accountExportId(userID string) string {
	return string(ok(c.api.ExportAccount(c.ctx, idOf(userID, "user"), script.StringBytesMax)))
}

func (c *call) accountImportId(data, userID string) *api.Account {
	user := ok(c.api.ImportAccount(c.ctx, []byte(data), optionalID(userID, "user")))
	return c.accountGetId(user.String())
}

func (c *call) usersGetId(userIDs, facebookIDs []string) []*api.User {
	return each(ok(c.api.UsersByID(c.ctx, idsOf(userIDs, "each user"), facebookIDs)), toUser)
}

func (c *call) usersGetUsername(names []string) []*api.User {
	expect(!slices.Contains(names, ""), "each username must be a string")
	return each(ok(c.api.Users(c.ctx, nil, names)), toUser)
}

func (c *call) usersGetRandom(count int) []*api.User {
	return each(ok(c.api.RandomUsers(c.ctx, between("count", count, 0, 1000))), toUser)
}

func (c *call) usersBanId(ids []string) { check(c.api.Ban(c.ctx, idsOf(ids, "each user"), true)) }
func (c *call) usersUnbanId(ids []string) {
	check(c.api.Ban(c.ctx, idsOf(ids, "each user"), false))
}
