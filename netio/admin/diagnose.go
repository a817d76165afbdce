package admin

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Status is the severity of a problem, or of a cluster's worst problem.
type Status string

// The severity levels, from best to worst.
const (
	StatusOK       Status = "ok"
	StatusWarning  Status = "warning"  // a risky setup; does not affect the overall status
	StatusDegraded Status = "degraded" // serving, with reduced fault tolerance
	StatusCritical Status = "critical" // partly or fully unavailable
)

// Problem is a failed cluster check with a suggested remedy.
type Problem struct {
	Status Status `json:"status"` // warning, degraded or critical
	Check  string `json:"check"`  // stable name of the check
	Text   string `json:"text"`
	Do     string `json:"remedy"`
}

// Counts holds a cluster's numbers of nodes, shards, slots, replicas and sessions.
type Counts struct {
	Live     int `json:"nodes_live"`
	Dead     int `json:"nodes_dead"`
	Left     int `json:"nodes_left"`
	Joining  int `json:"nodes_joining"`
	Shards   int `json:"shards"`
	Led      int `json:"shards_led"` // shards with a leader
	Slots    int `json:"slots"`
	Served   int `json:"slots_served"`     // slots whose shard has a leader
	Present  int `json:"replicas_present"` // number of reachable voters with data
	Wanted   int `json:"replicas_wanted"`
	Sessions int `json:"sessions"`
}

// Diagnose runs all cluster health checks, and fills in Status, Problems and Counts.
func (c *Cluster) Diagnose() {
	c.count()
	c.Status, c.Problems = StatusOK, []Problem{}
	c.checkLeaders()
	for i := range c.Nodes {
		c.checkNode(&c.Nodes[i])
	}
	c.checkReported()
	c.checkEmpty()
	c.checkReplicas()
	c.checkProgress()
	c.checkQuorums()
	c.checkCopies()
	c.checkShardCount()
	c.checkDigests()
	c.checkDatabase()
	c.checkKeys()
	c.checkPublicURLs()
	c.checkClosure()
	c.checkPausedReshard()
	slices.SortStableFunc(c.Problems, func(a, b Problem) int {
		return cmp.Compare(a.Status, b.Status) // "critical" < "degraded" < "warning"
	})
	if len(c.Problems) > 0 && c.Problems[0].Status != StatusWarning {
		c.Status = c.Problems[0].Status
	}
}

func (c *Cluster) count() {
	n := &c.Counts
	for i := range c.Nodes {
		switch c.Nodes[i].State {
		case "live":
			n.Live++
		case "dead":
			n.Dead++
		case "left":
			n.Left++
		default:
			n.Joining++
		}
		n.Sessions += int(c.Nodes[i].Sessions)
	}
	n.Shards = len(c.Shards)
	for i := range c.Shards {
		s := &c.Shards[i]
		n.Slots += s.Slots
		if s.Leader != 0 {
			n.Led++
			n.Served += s.Slots
		}
		n.Present += min(s.present(), c.Replicas)
		n.Wanted += c.Replicas
	}
}

// present returns the number of reachable voting replicas.
func (s *ClusterShard) present() (count int) {
	for _, r := range s.Replicas {
		if r.Voter && r.Answers && !s.isEmpty(&r) {
			count++
		}
	}
	return count
}

// isEmpty reports whether a replica runs, but has nothing of its group's log yet.
func (s *ClusterShard) isEmpty(r *ClusterReplica) bool {
	return r.Answers && r.Stored == 0 && r.Applied == 0 && s.Applied > 0
}

// absent returns the nodes whose voting replicas are unreachable.
func (s *ClusterShard) absent() (nodes []uint32) {
	for _, r := range s.Replicas {
		if r.Voter && !r.Answers {
			nodes = append(nodes, r.Node)
		}
	}
	return nodes
}

func (c *Cluster) add(status Status, check, text, do string) {
	c.Problems = append(c.Problems, Problem{status, check, text, do})
}

// checkLeaders reports a problem if a shard or the meta group has no leader.
func (c *Cluster) checkLeaders() {
	if c.Meta != nil && c.Meta.Leader == 0 {
		c.add(StatusCritical, "meta", "the meta group has no leader that answers: nothing can "+
			"join, move or be replaced, and gateways close their sessions",
			c.noLeaderRemedy(c.Meta.absent()))
	}
	var shards []int
	var absent []uint32
	for i := range c.Shards {
		if s := &c.Shards[i]; s.Leader == 0 {
			shards = append(shards, s.Shard)
			absent = append(absent, s.absent()...)
		}
	}
	if len(shards) > 0 {
		c.add(StatusCritical, "leaders", fmt.Sprintf("%s no leader that answers: %d of %d slots "+
			"are not served", have("shard", shards), c.Counts.Slots-c.Counts.Served,
			c.Counts.Slots), c.noLeaderRemedy(absent))
	}
}

// reports returns whether a check fails on the asked node.
func (c *Cluster) reports(check string) bool {
	return slices.ContainsFunc(c.Nodes, func(n ClusterNode) bool {
		return n.Node == c.Asked &&
			slices.ContainsFunc(n.Problems, func(p Problem) bool { return p.Check == check })
	})
}

// noLeaderRemedy returns advice for the operator when a Raft group has no leader. The absent
// argument lists the nodes whose voters are unreachable.
func (c *Cluster) noLeaderRemedy(absent []uint32) string {
	if c.reports("links") || c.reports("clock") {
		return "ask another node, because this one may be cut off from a leader that still serves"
	}
	if len(absent) == 0 {
		return "wait a few seconds for the election; if it does not finish, check the node logs"
	}
	slices.Sort(absent)
	absent = slices.Compact(absent)
	return fmt.Sprintf("start %s again, or restore connectivity from node %d: a majority of the "+
		"voters is needed; if they are permanently lost, see throng admin recover",
		named("node", absent), c.Asked)
}

// checkNode reports a node that is dead, unreachable, or out of disk or memory.
func (c *Cluster) checkNode(n *ClusterNode) {
	if n.DiskFull {
		c.add(StatusDegraded, "disk", fmt.Sprintf("node %d takes no new data: its disk has too "+
			"little space left", n.Node), "free space on the disk of its data directory")
	}
	if n.MemoryFull {
		c.add(StatusDegraded, "memory", fmt.Sprintf("node %d takes no new data: the memory in use "+
			"is above memory_limit", n.Node), "raise memory_limit, or delete what is not needed")
	}
	if n.Answers && n.State == "dead" {
		c.add(StatusDegraded, "nodes", fmt.Sprintf("node %d (%s) answers node %d, but counts as "+
			"dead and takes no players", n.Node, n.Peer, c.Asked), "it rejoins by itself once "+
			"its links to the other nodes and its clock are right")
	}
	if n.Answers || n.State != "live" && n.Replicas == 0 {
		return
	}
	since := n.Since.UTC().Format(time.DateTime)
	text, do := fmt.Sprintf("node %d (%s) is %s since %s UTC, with %s", n.Node, n.Peer, n.State,
		since, plural(n.Replicas, "replica")), "start it again, or replace it with another node; "+
		"if it is running, fix the network between the nodes"
	if n.State == "live" {
		text = fmt.Sprintf("node %d (%s) does not answer node %d", n.Node, n.Peer, c.Asked)
		do = "start it again if it is down; otherwise fix the network between the nodes, or the " +
			"clock or certificate that the log names"
	}
	c.add(StatusDegraded, "nodes", text, do)
}

// checkReported adds the problems that nodes have found in themselves. A warning that several
// nodes give is listed once.
func (c *Cluster) checkReported() {
	warned := map[string]bool{}
	for i := range c.Nodes {
		for _, p := range c.Nodes[i].Problems {
			if p.Status != StatusWarning || !warned[p.Text] {
				c.add(p.Status, p.Check, fmt.Sprintf("node %d %s", c.Nodes[i].Node, p.Text), p.Do)
			}
			warned[p.Text] = true
		}
	}
}

// checkClosure reports a closed game. It is only a warning, because a rolling restart waits for the
// status to be OK.
func (c *Cluster) checkClosure() {
	a := c.Admission
	if a == nil || !a.Closed {
		return
	}
	text := "the game is closed for maintenance, and players are refused"
	if a.Overdue {
		text += "; it was expected to open at " + a.Ends.Format(time.RFC3339)
	}
	c.add(StatusWarning, "maintenance", text,
		"it does not open by itself: run 'throng admin maintenance open' when the work is done")
}

// checkPausedReshard reports a pause of slot migration. It is only a warning, because operators
// pause a reshard in order to restart nodes.
func (c *Cluster) checkPausedReshard() {
	r := c.Reshard
	if r == nil || !r.Paused {
		return
	}
	text := "slot migration is paused, so the next reshard will wait"
	if r.Left > 0 {
		text = "a reshard is paused, with " + plural(r.Left, "slot") + " left to move"
	}
	c.add(StatusWarning, "reshard_paused", text, "run 'throng admin resume' to end the pause")
}

// checkQuorums reports a group that would lose its majority with one more node, although the shards
// have all their replicas. That happens while voters are added or replaced.
func (c *Cluster) checkQuorums() {
	atRisk := func(s *ClusterShard) bool { return s.present()-1 <= len(s.absent())+1 }
	if c.Replicas > 1 && c.Counts.Present == c.Counts.Wanted &&
		slices.ContainsFunc(c.Groups(), atRisk) {
		c.add(StatusDegraded, "replicas", "a shard or the meta group has no voter to spare",
			"start any missing node, and wait until 'throng admin shards' shows all voters")
	}
}

// checkEmpty reports voters without any data. They can vote, but are no copy of their shard.
func (c *Cluster) checkEmpty() {
	for _, g := range c.Groups() {
		name := fmt.Sprintf("shard %d", g.Shard)
		if g == c.Meta {
			name = "the meta group"
		}
		for _, r := range g.Replicas {
			if r.Voter && g.isEmpty(&r) {
				c.add(StatusDegraded, "replicas",
					fmt.Sprintf("the replica of %s on node %d is empty", name, r.Node),
					"wait for the leader's snapshot; if it does not arrive, check that node's "+
						"free disk space and the leader's log")
			}
		}
	}
}

// checkReplicas looks for shards with too few replicas, and replicas that are behind.
func (c *Cluster) checkReplicas() {
	var few, behind []int
	for i := range c.Shards {
		s := &c.Shards[i]
		if s.present() < c.Replicas {
			few = append(few, s.Shard)
		}
		if slices.ContainsFunc(s.Replicas, func(r ClusterReplica) bool { return r.Lag > LagMax }) {
			behind = append(behind, s.Shard)
		}
	}
	if len(few) > 0 {
		do := "wait: replicas are rebuilt on other nodes unless the nodes above come back"
		if lack := c.Replicas - c.Counts.Live; c.reports("links") {
			do = "fix the broken link first"
		} else if lack > 0 {
			do = fmt.Sprintf("start %s more, with --join", plural(lack, "node"))
		}
		c.add(StatusDegraded, "replicas", fmt.Sprintf("%s fewer than %d replicas: %d of %d are "+
			"available", have("shard", few), c.Replicas, c.Counts.Present, c.Counts.Wanted), do)
	}
	if len(behind) > 0 {
		c.add(StatusDegraded, "lag", fmt.Sprintf("%s a replica that lags by more than %d entries",
			have("shard", behind), LagMax), "wait for it to catch up; if it does not, check its "+
			"node's disk and CPU ('throng admin shards' shows which node)")
	}
}

// checkProgress reports voters that still have not stored an entry from several seconds ago. Such a
// voter is of no use to a majority, even if its group writes too little for it to reach LagMax.
func (c *Cluster) checkProgress() {
	var nodes []uint32
	for _, g := range c.Groups() {
		due := min(g.AppliedEarlier, g.Applied) // a new shard may reuse a number
		for _, r := range g.Replicas {
			if r.Voter && r.Answers && r.Stored < due && !g.isEmpty(&r) {
				nodes = append(nodes, r.Node)
			}
		}
	}
	if len(nodes) == 0 {
		return
	}
	slices.Sort(nodes)
	c.add(StatusDegraded, "lag", fmt.Sprintf("replicas on %s are several seconds behind their "+
		"leaders", named("node", slices.Compact(nodes))),
		"wait for them to catch up; if they do not, check the disk, CPU and network there")
}

// checkCopies warns about shards with a single replica, as in a two-node cluster.
func (c *Cluster) checkCopies() {
	var single []int
	for i := range c.Shards {
		voter := func(r ClusterReplica) bool { return r.Voter }
		all := c.Shards[i].Replicas
		if at := slices.IndexFunc(all, voter); at >= 0 && !slices.ContainsFunc(all[at+1:], voter) {
			single = append(single, c.Shards[i].Shard)
		}
	}
	if len(single) == 0 || c.Alone {
		return
	}
	do := "back up often until the cluster has three nodes"
	if c.Replicas == 1 {
		do = "the cluster was created with --replicas 1: back up often, or restore a backup into " +
			"a cluster with 3 replicas"
	}
	c.add(StatusWarning, "copies", have("shard", single)+" one copy only: three nodes are needed "+
		"to survive the loss of a node", do)
}

// checkShardCount warns if there are too few shards for every node to lead one.
func (c *Cluster) checkShardCount() {
	nodes := 0
	for i := range c.Nodes {
		if c.Nodes[i].State == "live" && !c.Nodes[i].Drains {
			nodes++
		}
	}
	if spare := nodes - len(c.Shards); spare > 0 && len(c.Shards) > 0 {
		c.add(StatusWarning, "shards",
			fmt.Sprintf("there are too few shards: %d of %d nodes can lead none", spare, nodes),
			fmt.Sprintf("to spread the writes, run 'throng admin reshard --add-shards %d'", spare))
	}
}

// checkDigests reports replicas whose state differs at the same log index.
func (c *Cluster) checkDigests() {
	for _, s := range c.Groups() {
		if !s.Differ() {
			continue
		}
		name := fmt.Sprintf("shard %d", s.Shard)
		if s == c.Meta {
			name = "the meta group"
		}
		c.add(StatusCritical, "digests", "the replicas of "+name+" differ, as "+
			"'throng admin shards --digests' shows", "this is a bug or faulty memory: take a "+
			"backup, keep the data directory of the differing node aside, let it rejoin with an "+
			"empty one, and report the problem")
	}
}

// checkDatabase reports nodes that cannot reach the database.
func (c *Cluster) checkDatabase() {
	away := c.WithoutDatabase()
	if len(away) == 0 {
		return
	}
	remedy := "restart the database or restore connectivity; 'throng migrate status' shows the " +
		"error"
	if slices.ContainsFunc(c.Nodes, refusesServer) {
		remedy = "follow the advice about the two database servers"
	}
	c.add(StatusDegraded, "database", fmt.Sprintf("the database does not answer %s: "+
		"profiles, wallets, objects and old messages are refused there, and new messages wait on "+
		"the disk", named("node", away)), remedy)
}

// refusesServer reports whether a node reaches only a database server that it may not use.
func refusesServer(n ClusterNode) bool {
	return slices.ContainsFunc(n.Problems, func(p Problem) bool {
		return p.Check == "database_server" && p.Status != StatusWarning
	})
}

// WithoutDatabase returns the nodes that cannot reach the database.
func (c *Cluster) WithoutDatabase() (all []uint32) {
	for i := range c.Nodes {
		n := &c.Nodes[i]
		if n.DatabaseAway || n.Node == c.Asked && c.DatabaseAnswers != nil && !*c.DatabaseAnswers {
			all = append(all, n.Node)
		}
	}
	return all
}

// namesMax limits how many shards or nodes one problem description lists.
const namesMax = 8

// named formats a noun and a list of numbers, such as "shard 1" or "shards 1, 2".
func named[N int | uint32](what string, numbers []N) string {
	if len(numbers) != 1 {
		what += "s"
	}
	var names []string
	for _, n := range numbers[:min(len(numbers), namesMax)] {
		names = append(names, fmt.Sprint(n))
	}
	if more := len(numbers) - namesMax; more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return what + " " + strings.Join(names, ", ")
}

// have formats the start of a sentence, such as "shard 1 has" or "shards 1, 2 have".
func have(what string, numbers []int) string {
	if len(numbers) == 1 {
		return named(what, numbers) + " has"
	}
	return named(what, numbers) + " have"
}

// plural formats a count with a noun, such as "1 node" or "2 nodes".
func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
