package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/grid/core/staff"
	"github.com/thronggrid/throng/grid/fault"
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
	n.decisions.CheckBacklogs = n.checkAuditBacklogs
	_, err := clientSecret()
	return err
}

// decisionsReportLevel is the feature level from which all nodes answer topicDecisions.
const decisionsReportLevel = 8

// checkAuditBacklogs implements decision.Reader.CheckBacklogs. It cannot ask dead nodes.
func (n *Node) checkAuditBacklogs(ctx context.Context) error {
	reports, missing := gather[bool](ctx, n, topicDecisions, nil)
	var nodes []uint32
	if n.level() >= decisionsReportLevel {
		nodes = missing
	}
	for node, waits := range reports {
		if waits {
			nodes = append(nodes, node)
		}
	}
	if len(nodes) == 0 {
		return nil
	}
	return fault.New(fault.Unavailable, "node %d may have decisions of staff that are not in the "+
		"audit log yet, and the restore could undo them: retry in a few seconds", slices.Min(nodes))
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
