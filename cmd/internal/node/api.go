package node

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/nakama"
)

// DefaultAPIKey is the default key of Nakama's SDKs. It is accepted only if neither client_addr nor
// grpc_addr is reachable from other machines.
const DefaultAPIKey = "defaultkey"

// api is the HTTP API for Nakama's SDKs.
type api struct {
	*nakama.Server
	log     *slog.Logger
	exposed bool        // the client port is not on loopback
	off     atomic.Bool // disabled because api_key is unset
}

var errAPIOff = fault.New(fault.Unauthenticated, "The HTTP API of this server is off: set "+
	"api_key in its configuration, restart it, and use that key as the server key in your game.")

func (n *Node) openAPI(
	ctx context.Context, calls *call.Client, gateways grid.Gateways,
) (_ *api, err error) {
	c := n.config
	a := &api{log: n.log,
		exposed: config.BeyondLoopback(c.Clients.Addr, config.Resolver(ctx)) ||
			config.BeyondLoopback(c.Clients.GRPCAddr, config.Resolver(ctx))}
	a.reload(c)
	var custom func(*http.Request) http.Handler
	if n.goModule != nil {
		custom = n.goModule.ClientHandler
	}
	a.Server, err = nakama.New(nakama.Options{
		Calls: calls, Keys: n.secrets.tokenKeys, Lifetimes: tokenLifetimes(&c.Tokens),
		ServerKey: n.secrets.serverKeys, NamedKeys: n.guard, Gateways: gateways,
		BodyBytesMax:  c.Limits.RequestBytesMax,
		ScriptTimeout: c.Scripts.Timeout,
		Headers:       c.Clients.Headers(),
		APIKey:        apiKeys(c), Refuse: a.refusal,
		Stores: n.stores, Tasks: n.tasks, Gate: &n.maintenance, Unranked: c.Game.UnrankedBoards,
		StoreNotifications: n.stores.Notifications(),
		NakamaKeys:         func() credential.NakamaKeys { return *n.secrets.nakamaKeys.Load() },
		BackendJWT:         n.secrets.studio, SingleSession: c.Clients.SingleSession,
		Social: n.social, GameLogins: n.scripts,
		Ready: n.answersHealthCheck, Now: n.now, Logger: n.log, Custom: custom})
	if err != nil {
		return nil, fmt.Errorf("serve the HTTP API: %w", err)
	}
	a.SetHTTPKeys(c.Clients.HTTPKeys)
	return a, nil
}

// apiKeys returns the accepted API keys, one per line.
func apiKeys(c *config.Config) string {
	return cmp.Or(c.Clients.APIKey, DefaultAPIKey) + "\n" +
		strings.Join(c.Clients.ExtraAPIKeys, "\n")
}

// reload disables the API if other machines could use it with the publicly known default key.
func (a *api) reload(c *config.Config) {
	off := c.Clients.APIKey == "" && (a.exposed || len(c.Limits.TrustedProxies) > 0)
	if was := a.off.Swap(off); off && !was {
		a.log.Info("the HTTP API for Nakama's SDKs is off, because it is reachable from the " +
			"network and the default key is public: set api_key to turn it on")
	}
}

func (a *api) refusal() error {
	if a.off.Load() {
		return errAPIOff
	}
	return nil
}
