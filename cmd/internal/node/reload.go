package node

import (
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/grid"
)

// Reload applies the reloadable settings of c and rereads all secrets and certificates. It reports
// whether one of those files changed or a secret could not be read. After Stop it does nothing.
func (n *Node) Reload(c *config.Config) (changed bool) {
	n.lifecycle.Lock()
	defer n.lifecycle.Unlock()
	if n.stopping.Load() {
		return false
	}
	n.reloaded.Store(c)
	changed = n.reloadSecrets(c) // set a new api_key before reloadSettings enables the API
	n.reloadSettings(c)
	return changed
}

// reloadSettings applies the log settings and limits.
func (n *Node) reloadSettings(is *config.Config) {
	n.logs.reload(&is.Logs)
	n.stateLimits.set(grid.Limits(is.State))
	n.api.reload(is) // disable the default API key before trusting new proxies
	if err := n.edge.SetLimits(is.Edge()); err != nil {
		n.log.Error("failed to reload the client limits", "error", err)
	}
}
