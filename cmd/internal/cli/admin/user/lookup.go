package user

import (
	"context"

	"github.com/thronggrid/throng/cmd/internal/cli/adminclient"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/netio/admin/game"
	"github.com/thronggrid/throng/netio/admin/route"
)

// lookUp finds an account. The operation account.find reveals the player's logins, so a named key
// uses a route that needs only the scope players.read.
func lookUp(
	ctx context.Context, t *adminclient.Client, r *account.FindRequest,
) (account.FindReply, error) {
	if !t.HasNamedKey() {
		return adminclient.Call(ctx, t, account.Find, r)
	}
	p, err := adminclient.Send(ctx, t, game.FindPlayer, &game.FindPlayerRequest{
		User: route.ID(r.User), Username: r.Name, Provider: r.Identity.Provider, ID: r.Identity.ID})
	found := account.FindReply{User: grid.ID(p.User), Created: p.Created.UnixMicro(),
		Username: p.Username, DisplayName: p.DisplayName,
		Banned: p.Banned, BanReason: p.BanReason, BanUntil: max(p.BanUntil.UnixMicro(), 0),
		Shadowed: p.Shadowed, MutedUntil: max(p.MutedUntil.UnixMicro(), 0),
		Verified: max(p.Verified.UnixMicro(), 0)}
	for _, login := range p.Logins {
		found.Identities = append(found.Identities, account.Identity(login))
	}
	return found, err
}
