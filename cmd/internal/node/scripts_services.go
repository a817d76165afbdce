package node

import (
	"cmp"
	"log/slog"
	"net"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/durable/gamedb"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script/nk"
)

// NewGameDatabase returns the client for the scripts' SQL. The caller sets its URL.
func NewGameDatabase(c *config.Scripts, budgets *budget.Set, log *slog.Logger) *gamedb.Database {
	return gamedb.New(gameDatabaseOptions(c, budgets, log))
}

// newGameDatabase is like NewGameDatabase, but follows the cluster's choice of a server.
func (n *Node) newGameDatabase() *gamedb.Database {
	o := gameDatabaseOptions(&n.config.Scripts, n.budgets, n.log)
	o.IsLive = n.isLiveCopy
	o.Hosts = n.history.Hosts
	return gamedb.New(o)
}

func gameDatabaseOptions(c *config.Scripts, budgets *budget.Set, log *slog.Logger) gamedb.Options {
	o := gamedb.Options{Connections: c.SQLConnections, Timeout: c.SQLTimeout, Budgets: budgets,
		Clock: clock.Real(), Logger: log}
	for _, t := range DatabaseTables() {
		o.Protected = append(o.Protected, t.Name)
	}
	return o
}

// configureScripts applies the reloadable settings that scripts depend on.
func (n *Node) configureScripts(c *config.Config) error {
	n.scriptConfig.Store(new(scriptConfig(n.config, c)))
	return n.gameDatabase.SetURL(c.Scripts.SQLURL)
}

// scriptConfig returns the settings for get_config. The reloadable ones come from the latest
// configuration, and the others from the one at startup.
func scriptConfig(started, latest *config.Config) nk.Config {
	host, port, _ := net.SplitHostPort(started.Clients.Addr)
	x := nk.Config{Address: host, Env: started.Scripts.Env, MatchGrace: started.Node.MatchGrace(),
		SessionLife: started.Tokens.SessionLife, RefreshLife: started.Tokens.RefreshLife,
		SingleSession: started.Clients.SingleSession, Only: started.Clients.Only(),
		LogLevel: strings.ToLower(latest.Logs.Level().String()),
		APIKey:   cmp.Or(latest.Clients.APIKey, DefaultAPIKey),
		HTTPKey:  cmp.Or(latest.Clients.HTTPKeys...)}
	x.Name = nodeName(&started.Scripts)
	x.Port, _ = strconv.Atoi(port)
	return x
}
