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
	rotated := n.reloadSecrets(c) // set a new api_key before reloadSettings enables the API
	return n.reloadSettings(c) || rotated
}

// reloadSettings applies the log settings and limits, and reports whether the client port's
// certificate changed.
func (n *Node) reloadSettings(is *config.Config) (renewed bool) {
	n.logs.reload(&is.Logs)
	n.stateLimits.set(grid.Limits(is.State))
	if n.clientTLS != nil {
		cert, err := n.clientTLS.load(&is.Clients)
		if err != nil {
			n.log.Error("failed to reload the certificate for clients", "error", err)
		}
		if renewed = cert != nil; renewed {
			n.log.Info("reloaded the certificate for clients", "expires", cert.NotAfter)
			n.clientTLS.warnExpired(n.log)
		}
	}
	n.api.reload(is) // disable the default API key before trusting new proxies
	if err := n.edge.SetLimits(is.Edge()); err != nil {
		n.log.Error("failed to reload the client limits", "error", err)
	}
	return renewed
}
