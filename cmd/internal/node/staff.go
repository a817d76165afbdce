package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"time"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/shard/meta"
)

// openGuard sets up staff logins, named keys and the audit log.
func (n *Node) openGuard() error {
	c := n.config.Console
	clientSecret := func() (string, error) {
		if c.OIDCClientSecretFile == "" {
			return "", nil
		}
		lines, err := secret.ReadLines(c.OIDCClientSecretFile)
		if err != nil || len(lines) == 0 {
			return "", fmt.Errorf("read oidc_client_secret_file: %w",
				cmp.Or(err, errors.New("the file has no secret")))
		}
		return lines[0], nil
	}
	n.guard = admin.NewGuard(admin.GuardOptions{Env: n.adminEnv, Logger: n.log,
		Proxies:     func() []netip.Prefix { return n.currentConfig().Edge().Proxies },
		BacklogFile: filepath.Join(n.config.Node.DataDir, datadir.AuditBacklog),
		Access: access.Options{URL: c.Origin(), OIDC: access.OIDCOptions{
			Issuer: c.OIDCIssuer, ClientID: c.OIDCClientID, ClientSecret: clientSecret,
			Scopes: c.OIDCScopes, RoleClaim: c.OIDCRoleClaim, Roles: c.OIDCRoles}}})
	_, err := clientSecret()
	return err
}

// auditNodeFailures adds an audit entry when the cluster declares a node dead, and when that node
// returns. Every node watches, but only the leader of the audit log's slot writes the entry.
func (n *Node) auditNodeFailures(ctx context.Context) {
	dead := map[string]bool{}
	for first, tick := true, time.Tick(time.Second); ; first = false {
		for _, peer := range n.core.Topology.Topology().Nodes {
			name, action := fmt.Sprint(peer.Number), "node.dead"
			if dead[name] && peer.State == meta.Live {
				action = "node.returned"
			} else if dead[name] || peer.State != meta.Dead {
				continue
			}
			if dead[name] = !dead[name]; !first && n.core.LeadsSlot(staff.Home()) {
				n.guard.RecordSystem(action, name, "")
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
	}
}
