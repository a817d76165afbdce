package admin

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/netio/admin"
)

func printStatus(w io.Writer, c *admin.Cluster) error {
	n := &c.Counts
	fmt.Fprintf(w, "cluster %s is %s\n\n", c.ID, strings.ToUpper(string(c.Status)))
	t := cli.NewTable(w)
	fmt.Fprintf(t, "nodes\t%s\n", nodeCounts(n))
	fmt.Fprintf(t, "shards\t%d of %d have a leader\n", n.Led, n.Shards)
	fmt.Fprintf(t, "slots\t%d of %d are served\n", n.Served, n.Slots)
	fmt.Fprintf(t, "replicas\t%d of %d are present\n", n.Present, n.Wanted)
	fmt.Fprintf(t, "sessions\t%d\n", n.Sessions)
	if a := c.Admission; a != nil {
		fmt.Fprintf(t, "game\t%s\n", closureText(a))
		if a.MinimumVersion != "" {
			fmt.Fprintf(t, "minimum version\t%s; older builds are refused\n", a.MinimumVersion)
		}
	}
	fmt.Fprintf(t, "database\t%s\n", databaseText(c))
	fmt.Fprintf(t, "feature level\t%d\n", c.Level)
	fmt.Fprintf(t, "reported by\tnode %d\n", c.Asked)
	if err := t.Flush(); err != nil {
		return err
	}
	for _, p := range c.Problems {
		fmt.Fprintf(w, "\n%s: %s\n  %s\n", strings.ToUpper(string(p.Status)), p.Text, p.Do)
	}
	return nil
}

// closureText describes the current or planned closure for the status table.
func closureText(a *admin.Admission) string {
	starts := a.Starts.Format(time.RFC3339)
	switch {
	case a.Starts.IsZero():
		return "open"
	case !a.Closed:
		return "open; closes for maintenance at " + starts
	case a.Ends.IsZero():
		return "CLOSED since " + starts
	case a.Overdue:
		return "CLOSED since " + starts + "; OVERDUE since " + a.Ends.Format(time.RFC3339)
	}
	return "CLOSED since " + starts + "; expected to open at " + a.Ends.Format(time.RFC3339)
}

// databaseText describes the database's availability for the status table.
func databaseText(c *admin.Cluster) string {
	switch {
	case c.DatabaseAnswers == nil:
		return "none"
	case len(c.WithoutDatabase()) > 0:
		return fmt.Sprintf("does not respond to %d of %d nodes",
			len(c.WithoutDatabase()), len(c.Nodes))
	case c.CheckpointAge != nil:
		return fmt.Sprintf("answers; the last checkpoint is %.0f s old", *c.CheckpointAge)
	}
	return "answers"
}

// nodeCounts formats the number of nodes per state, such as "2 live, 1 dead".
func nodeCounts(n *admin.Counts) string {
	var out strings.Builder
	fmt.Fprintf(&out, "%d live", n.Live)
	for _, more := range []struct {
		count int
		state string
	}{{n.Joining, "joining"}, {n.Left, "left"}, {n.Dead, "dead"}} {
		if more.count > 0 {
			fmt.Fprintf(&out, ", %d %s", more.count, more.state)
		}
	}
	return out.String()
}

func printNodes(w io.Writer, c *admin.Cluster) error {
	t := cli.NewTable(w)
	fmt.Fprintln(t, "node\tstate\tseen\tincarnation\tzone\tclients\thttp\tpeers\tversion\tlevels\t"+
		"replicas\tleads\tsessions")
	for i := range c.Nodes {
		n := &c.Nodes[i]
		state := n.State
		if n.Drains {
			state += ", draining"
		}
		fmt.Fprintf(t, "%d\t%s\t%s\t%d\t%s\t%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\n", n.Node, state,
			seen(n), n.Incarnation, cli.Dash(n.Zone), cli.Dash(n.Client), cli.Dash(n.HTTP),
			cli.Dash(n.Peer), cli.Dash(n.Version), levelRange(n), n.Replicas, n.Leads, n.Sessions)
	}
	return t.Flush()
}

// seen formats the time since the node was last heard from.
func seen(n *admin.ClusterNode) string {
	switch {
	case n.Answers:
		return "now"
	case n.Silent != nil:
		ago := time.Duration(*n.Silent * float64(time.Second))
		return ago.Round(time.Second).String() + " ago"
	}
	return "-"
}

func levelRange(n *admin.ClusterNode) string {
	if n.LevelMin == n.LevelMax {
		return fmt.Sprint(n.LevelMin)
	}
	return fmt.Sprintf("%d-%d", n.LevelMin, n.LevelMax)
}

func printShards(w io.Writer, c *admin.Cluster, digests bool) error {
	digest := func(*admin.ClusterShard) string { return "" }
	head := "shard\tslots\tleader\tterm\tapplied\treplicas"
	if digests {
		head += "\tdigest"
		digest = func(s *admin.ClusterShard) string { return "\t" + digestCell(s) }
	}
	t := cli.NewTable(w)
	fmt.Fprintln(t, head)
	for i := range c.Shards {
		s := &c.Shards[i]
		fmt.Fprintf(t, "%d\t%d\t%s%s\n", s.Shard, s.Slots, groupCells(s), digest(s))
	}
	if c.Meta != nil {
		fmt.Fprintf(t, "meta\t-\t%s%s\n", groupCells(c.Meta), digest(c.Meta))
	}
	return t.Flush()
}

func leaderCell(node uint32) string {
	if node == 0 {
		return "none"
	}
	return fmt.Sprint(node)
}

// groupCells formats a Raft group's leader, term, applied index and replicas as table cells.
func groupCells(s *admin.ClusterShard) string {
	var replicas []string
	for i := range s.Replicas {
		replicas = append(replicas, replicaText(&s.Replicas[i]))
	}
	return fmt.Sprintf("%s\t%d\t%d\t%s", leaderCell(s.Leader), s.Term, s.Applied,
		strings.Join(replicas, ", "))
}

// replicaText formats a replica as its node number, followed by any unusual conditions.
func replicaText(r *admin.ClusterReplica) string {
	var unusual []string
	if !r.Voter {
		unusual = append(unusual, "learner")
	}
	if !r.Wanted && r.Voter {
		unusual = append(unusual, "leaving")
	}
	if !r.Answers {
		unusual = append(unusual, "unreachable")
	}
	if r.Lag > 0 {
		unusual = append(unusual, fmt.Sprintf("%d behind", r.Lag))
	}
	if len(unusual) == 0 {
		return fmt.Sprint(r.Node)
	}
	return fmt.Sprintf("%d (%s)", r.Node, strings.Join(unusual, ", "))
}
