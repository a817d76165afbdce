//go:build nakama148 || nakama149

package nk

import (
	"encoding/json"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/grid/account/signin"
)

func gameCredential(provider string, payload map[string]any) signin.Credential {
	if payload == nil {
		payload = map[string]any{}
	}
	return ok(signin.GameCredential(provider, string(ok(json.Marshal(payload)))))
}

func (c *call) authenticate(
	provider string, payload map[string]any, userID, name string, create bool,
) (string, string, bool) {
	expect(userID == "", "expects no user id, because Throng chooses it")
	return c.social(gameCredential(provider, payload), name, create, signin.Imports{Friends: true})
}

func (c *call) link(user, _, provider string, payload map[string]any) {
	c.linkSocial(user, gameCredential(provider, payload), signin.Imports{Friends: true})
}

func (c *call) unlink(user, provider string) {
	c.unlinkSocial(user, ok(signin.GameCredential(provider, "")))
}

func (c *call) getFleetManagerByName(name string) runtime.FleetManager {
	return c.game.FleetManager(name)
}
