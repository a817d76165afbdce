package node

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
)

// The checks that this package adds to package cluster's.
const (
	checkServing    = "serving"
	checkStoredTime = "stored_time"
	checkNextStart  = "next_start"
	checkMarks      = "database_marks"
	checkServer     = "database_server"
	checkRollback   = "database_rollback"
	checkReshard    = "reshard"
)

// alertedChecks lists the series of throng_node_problem. Each has an alert.
var alertedChecks = []string{cluster.CheckLinks, cluster.CheckClock, cluster.CheckSlowDisk,
	cluster.CheckTimeAhead, cluster.CheckCutOff, cluster.CheckStalling, cluster.CheckDamage,
	checkServing, checkStoredTime, checkNextStart, checkMarks, checkServer, checkReshard}

// problems returns the faults that only this node can see, for the status of the cluster.
func (n *Node) problems() (all []cluster.Problem) {
	add := func(check, text, remedy string) {
		all = append(all, cluster.Problem{Check: check, Text: text, Remedy: remedy})
	}
	if !n.ready.Load() {
		add(checkServing, "is starting", "wait; its /readyz shows what it is waiting for")
		return all
	}
	if n.stopping.Load() {
		add(checkServing, "is stopping", "wait until it is back")
	}
	if lead := n.storedLead(); lead > storedLeadMax {
		add(checkStoredTime, "has stored time in the future, up to "+
			utc(clock.System(n.clock)+lead.Microseconds()),
			"make sure that the clock is right, take a backup, then run 'throng admin repair-time'")
	}
	all = append(all, n.backupProblems()...)
	if p := n.nextStart.Load(); p != nil {
		all = append(all, *p)
	}
	all = append(all, n.databaseProblems()...)
	all = append(all, n.moveProblems()...)
	all = append(all, n.unsettledProblems()...)
	return all
}

// noteNextStart records whether the node could start and serve with its files as they are now. The
// caller holds n.lifecycle.
func (n *Node) noteNextStart(configErr error) {
	p := &cluster.Problem{Check: checkNextStart}
	switch {
	case configErr != nil: // its text may quote a secret
		p.Text = "would not start again, because its configuration is invalid"
		p.Remedy = "run 'throng config check' there, and correct the file"
	case n.secrets.stale.Load():
		p.Text = "may not start again, because it cannot load a key or certificate"
		p.Remedy = "correct the file that its log names"
	case verifyOwn(n.secrets.peerTLS) != nil:
		p.Text = "cannot make new peer connections, because its certificate is expired or untrusted"
		p.Remedy = "renew peer_tls_cert_file, and check peer_tls_ca_file"
	case n.clientTLS != nil && n.now().After(n.clientTLS.now.Load().Leaf.NotAfter):
		p.Text, p.Remedy = "has an expired certificate for clients", "renew tls_cert_file"
	default:
		p = nil
	}
	n.nextStart.Store(p)
}

// logProblems logs when a check begins or ceases to fail, until ctx ends.
func (n *Node) logProblems(ctx context.Context) {
	var was []cluster.Problem
	for clock.Wait(n.clock, 2*time.Second, ctx.Done()) && !n.stopping.Load() {
		now := n.core.Cluster.Problems()
		for _, check := range alertedChecks {
			before, p := findProblem(was, check), findProblem(now, check)
			if before == nil && p != nil {
				n.log.Warn("this node "+p.Text, "check", check, "remedy", p.Remedy)
			} else if before != nil && p == nil {
				n.log.Info("a problem of this node is over", "check", check)
			}
		}
		was = now
	}
}

func findProblem(all []cluster.Problem, check string) *cluster.Problem {
	for i := range all {
		if all[i].Check == check {
			return &all[i]
		}
	}
	return nil
}

func (n *Node) problemMetrics(r *metrics.Registry) {
	var all []cluster.Problem
	if member := n.member.Load(); member != nil {
		all = member.Problems()
	}
	for _, check := range alertedChecks {
		r.With("check", check).Gauge("throng_node_problem", "1 while this check of throng admin "+
			"status fails on this node, else 0.", findProblem(all, check) != nil)
	}
	s := cmp.Or(n.standing.Load(), new(standing))
	for _, check := range []string{"meta", "replicas", "lag", "keys"} { // no one node sees these
		fails := slices.ContainsFunc(s.problems, func(p admin.Problem) bool {
			return p.Check == check && p.Status != admin.StatusWarning
		})
		r.With("check", check).Gauge("throng_cluster_problem", "1 while this check of throng "+
			"admin status fails for the cluster, as this node sees it; else 0.", fails)
	}
	n.lossMetrics(r)
}
