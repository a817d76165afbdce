package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/durable/dbhistory"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/manual"
	"github.com/thronggrid/throng/shard/cluster"
)

// lossShownFor is how long the status and the metrics show a repaired loss.
const lossShownFor = 24 * time.Hour

func rollbackRunbook() string { return manual.Page("operate/database-rollback.md") }

// databaseProblems returns this node's findings about the history of the database.
func (n *Node) databaseProblems() (all []cluster.Problem) {
	status := n.history.Status()
	chosen, others := n.history.Servers()
	refuses := status.Obstacle != dbhistory.None && status.Obstacle != dbhistory.NoServer
	names := strings.Join(others, " and ")
	switch {
	case len(others) == 0:
	case status.Serving && n.history.CheckWrite() != nil:
		all = append(all, rivalProblem(chosen, names))
	case status.Serving && status.Replaced:
		all = append(all, replacedProblem(chosen, names))
	case status.Serving || refuses:
		all = append(all, serverProblem(status.Obstacle, chosen, names))
	}
	if status.Unmarked {
		all = append(all, cluster.Problem{
			Check:  checkMarks,
			Text:   "would not notice a database that goes back in time",
			Remedy: "run 'throng migrate up', and let the nodes' role write to throng_marks",
		})
	}
	for _, l := range n.recentLosses() {
		all = append(all, lossProblem(l))
	}
	return all
}

func rivalProblem(chosen, others string) cluster.Problem {
	return cluster.Problem{
		Check: checkServer,
		Text: fmt.Sprintf("refuses writes, because the cluster uses the database server %s, but "+
			"database_url leads to a second one that accepts writes: %s", chosen, others),
		Remedy: "stop the server that should not be the primary and keep its data, or make " +
			"database_url lead only to the other one; see " + rollbackRunbook(),
	}
}

// replacedProblem describes a node that reaches the chosen server only through its open
// connections. That is more than a warning, because the node is cut off once they have closed.
func replacedProblem(chosen, others string) cluster.Problem {
	return cluster.Problem{
		Check: checkServer,
		Text: fmt.Sprintf("still writes to the database server %s, but database_url now leads to "+
			"one without this cluster's tables: %s", chosen, others),
		Remedy: "make the host name lead to the first server again; see " + rollbackRunbook(),
	}
}

// serverProblem describes a node that reaches other database servers than the chosen one.
func serverProblem(obstacle dbhistory.Obstacle, chosen, others string) cluster.Problem {
	p := cluster.Problem{
		Check: checkServer,
		Text: fmt.Sprintf("refuses requests that need the database: it reaches %s, but the "+
			"cluster uses %s", others, cmp.Or(chosen, "none yet")),
	}
	switch obstacle {
	case dbhistory.Foreign:
		p.Remedy = "correct database_url: the node cannot read this cluster's tables there"
	case dbhistory.InUse, dbhistory.Minority:
		p.Remedy = "give all nodes the same database_url, and the same addresses for its host " +
			"names; if you are moving to that server, go on to restart the other nodes"
	case dbhistory.Superseded:
		p.Remedy = "start the cluster's server again, because the other one is outdated; if it " +
			"is lost for good, remove its host from database_url, or its address from the " +
			"host name"
	case dbhistory.Unanswered:
		p.Remedy = "wait until every node answers or is declared dead"
	case dbhistory.TooSoon:
		p.Remedy = "start the cluster's server again, because the other one is missing commits; " +
			"otherwise the nodes accept that loss after a while, or once database_url no " +
			"longer lists the failed host"
	case dbhistory.None:
		p.Warning = true
		p.Text = fmt.Sprintf("ignores a second database server that accepts writes: %s; the "+
			"cluster uses %s", others, chosen)
		p.Remedy = "stop the server that should not be the primary, and keep its data if commits " +
			"were lost"
	}
	p.Remedy += "; see " + rollbackRunbook()
	return p
}

// recentLosses returns the losses to show to the operator, oldest first.
func (n *Node) recentLosses() []dbhistory.Loss {
	return slices.DeleteFunc(n.history.Losses(), func(l dbhistory.Loss) bool {
		return l.Repaired() && n.clock.Micros()-l.Found > lossShownFor.Microseconds()
	})
}

func lossProblem(l dbhistory.Loss) cluster.Problem {
	p := cluster.Problem{
		Check:   checkRollback,
		Warning: l.Repaired(),
		Text: fmt.Sprintf("found that the database went back in time, and lost commits from "+
			"%s to %s", utc(l.From), utc(l.Until)),
		Remedy: "follow " + rollbackRunbook(),
	}
	if !l.Repaired() {
		p.Remedy = "wait while the nodes write their data again, then " + p.Remedy
	}
	return p
}

// lossMetrics adds the period of the latest loss to r.
func (n *Node) lossMetrics(r *metrics.Registry) {
	var l dbhistory.Loss
	if recent := n.recentLosses(); len(recent) > 0 {
		l = recent[len(recent)-1]
	}
	r.Gauge("throng_database_lost_from_timestamp_seconds", "Start of the period whose commits "+
		"the database has lost, for a day after the loss; otherwise 0.", metrics.Seconds(l.From))
	r.Gauge("throng_database_lost_until_timestamp_seconds", "End of the period whose commits "+
		"the database has lost, for a day after the loss; otherwise 0.", metrics.Seconds(l.Until))
}

func utc(micros int64) string { return time.UnixMicro(micros).UTC().Format(time.RFC3339) }
