package admin

import (
	"strings"
	"testing"
	"time"
)

// three returns a healthy cluster with three nodes and three shards.
func three() *Cluster {
	c := &Cluster{Asked: 1, Replicas: 3, Meta: &ClusterShard{Leader: 1}}
	for n := range uint32(3) {
		c.Nodes = append(c.Nodes, ClusterNode{Node: n + 1, State: "live", Answers: true, Replicas: 3,
			Since: time.UnixMicro(0), Sessions: 5})
		c.Shards = append(c.Shards, ClusterShard{Shard: int(n), Slots: 100, Leader: n + 1})
	}
	for _, s := range append([]*ClusterShard{c.Meta}, &c.Shards[0], &c.Shards[1], &c.Shards[2]) {
		for n := range uint32(3) {
			s.Replicas = append(s.Replicas, ClusterReplica{Node: n + 1, Voter: true, Wanted: true, Answers: true})
		}
	}
	return c
}

// without marks a node of the test cluster as unreachable, which leaves the shards it led without a leader.
func (c *Cluster) without(node uint32) {
	c.Nodes[node-1].Answers = false
	for _, s := range append([]*ClusterShard{c.Meta}, &c.Shards[0], &c.Shards[1], &c.Shards[2]) {
		s.Replicas[node-1].Answers = false
		if s.Leader == node {
			s.Leader = 0
		}
	}
}

func TestAStuckVoterOfAQuietGroupDegrades(t *testing.T) {
	for group := range three().Groups() {
		for stored, want := range map[uint64]Status{7: StatusDegraded, 8: StatusOK} {
			c := three()
			g := c.Groups()[group]
			g.AppliedEarlier = 8
			g.Applied = 9
			for i, index := range []uint64{9, 9, stored} {
				g.Replicas[i].Stored = index
			}
			c.Diagnose()
			_, said := describe(c.Problems)
			if c.Status != want || want != StatusOK && !strings.Contains(said, "replicas on node 3 are") {
				t.Errorf("group %d with a voter at entry %d is %s: %s", group, stored, c.Status, said)
			}
		}
	}
}

func TestAnEmptyVoterIsNotPresent(t *testing.T) {
	c := three()
	s := &c.Shards[0]
	s.Applied = 9
	s.Replicas[0].Stored = 9
	s.Replicas[1].Stored = 9
	c.Diagnose()
	if c.Counts.Present != 8 || c.Problems[0].Text != "the replica of shard 0 on node 3 is empty" {
		t.Errorf("%d replicas are present, with the problems %v", c.Counts.Present, c.Problems)
	}
}

func TestDiagnose(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Cluster)
		status Status
		checks string   // the checks expected to report a problem, in order
		say    []string // text expected in the problems or their remedies
	}{
		"all is well": {func(*Cluster) {}, StatusOK, "", nil},
		"a node is silent": {func(c *Cluster) { c.without(3); c.Shards[2].Leader = 1 }, StatusDegraded,
			"nodes replicas",
			[]string{"node 3 () does not answer node 1", "shards 0, 1, 2 have fewer than 3", "6 of 9"}},
		"a node is dead": {func(c *Cluster) { c.without(3); c.Shards[2].Leader = 1; c.Nodes[2].State = "dead" },
			StatusDegraded, "nodes replicas", []string{"is dead since 1970-01-01 00:00:00 UTC, with 3 replicas",
				"start 1 node more, with --join"}},
		"a dead node answers": {func(c *Cluster) { c.Nodes[2].State = "dead" }, StatusDegraded, "nodes",
			[]string{"node 3 () answers node 1, but counts as dead", "rejoins by itself"}},
		"the meta group has two voters": {func(c *Cluster) { c.Meta.Replicas[2].Voter = false }, StatusDegraded,
			"replicas", []string{"no voter to spare"}},
		"a dead node holds nothing": {func(c *Cluster) {
			c.Nodes = append(c.Nodes, ClusterNode{Node: 4, State: "dead"})
		}, StatusOK, "", nil},
		"a shard has no leader": {func(c *Cluster) { c.Shards[1].Leader = 0 }, StatusCritical, "leaders",
			[]string{"shard 1 has no leader that answers: 100 of 300 slots", "wait a few seconds"}},
		"the majority is away": {func(c *Cluster) { c.without(2); c.without(3) }, StatusCritical,
			"leaders nodes nodes replicas", []string{"shards 1, 2 have no leader", "start nodes 2, 3 again"}},
		"the meta group has no leader": {func(c *Cluster) { c.Meta.Leader = 0 }, StatusCritical, "meta",
			[]string{"nothing can join"}},
		"a replica is far behind": {func(c *Cluster) { c.Shards[0].Replicas[1].Lag = LagMax + 1 }, StatusDegraded,
			"lag", []string{"shard 0 has a replica that lags by more than 1000 entries"}},
		"a disk is full": {func(c *Cluster) { c.Nodes[1].DiskFull = true }, StatusDegraded, "disk",
			[]string{"node 2 takes no new data", "free space"}},
		"memory is full": {func(c *Cluster) { c.Nodes[2].MemoryFull = true }, StatusDegraded, "memory",
			[]string{"node 3 takes no new data", "memory_limit"}},
		"some nodes do not reach the database": {func(c *Cluster) {
			c.DatabaseAnswers = new(false)
			c.Nodes[2].DatabaseAway = true
		}, StatusDegraded, "database", []string{"the database does not answer nodes 1, 3"}},
		"replicas differ": {func(c *Cluster) {
			for i, digest := range []string{"a", "b", "a"} {
				c.Shards[0].Replicas[i].Digest, c.Shards[0].Replicas[i].DigestAt = digest, 7
				c.Shards[1].Replicas[i].Digest, c.Shards[1].Replicas[i].DigestAt = digest, uint64(i)
			}
		}, StatusCritical, "digests", []string{"replicas of shard 0 differ"}},
		"too few nodes": {func(c *Cluster) {
			c.Nodes = c.Nodes[:1]
			for i := range c.Shards {
				c.Shards[i].Leader, c.Shards[i].Replicas = 1, c.Shards[i].Replicas[:1]
			}
		}, StatusDegraded, "replicas copies", []string{"start 2 nodes more",
			"shards 0, 1, 2 have one copy only: three nodes"}},
		"one replica is all that is wanted": {func(c *Cluster) {
			c.Replicas = 1
			for i := range c.Shards {
				c.Shards[i].Replicas = c.Shards[i].Replicas[i : i+1]
			}
		}, StatusOK, "copies", []string{"have one copy only", "--replicas 1"}},
		"a single node": {func(c *Cluster) {
			c.Replicas, c.Alone = 1, true
			for i := range c.Shards {
				c.Shards[i].Replicas = c.Shards[i].Replicas[:1]
			}
		}, StatusOK, "", nil},
	} {
		t.Run(name, func(t *testing.T) {
			at := three()
			c.change(at)
			at.Diagnose()
			checks, said := describe(at.Problems)
			if at.Status != c.status || checks != c.checks {
				t.Errorf("%s for %q, want %s for %q", at.Status, checks, c.status, c.checks)
			}
			for _, want := range c.say {
				if !strings.Contains(said, want) {
					t.Errorf("it does not say %q:\n%s", want, said)
				}
			}
		})
	}
}

// A long list of node numbers in a problem description is truncated.
func TestNamed(t *testing.T) {
	got := named("node", []uint32{1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
	if got != "nodes 1, 2, 3, 4, 5, 6, 7, 8, and 2 more" {
		t.Error(got)
	}
}

func TestTooFewShardsWarn(t *testing.T) {
	c := three()
	c.Nodes = append(c.Nodes, ClusterNode{Node: 4, State: "live", Answers: true},
		ClusterNode{Node: 5, State: "live", Answers: true, Drains: true})
	c.Diagnose()
	if c.Status != StatusOK || len(c.Problems) != 1 || !strings.Contains(c.Problems[0].Do, "--add-shards 1") {
		t.Errorf("%s: %+v", c.Status, c.Problems)
	}
}

// describe returns the names of the failed checks, and the problems' texts and remedies.
func describe(problems []Problem) (checks, said string) {
	for _, p := range problems {
		checks += " " + p.Check
		said += p.Text + "\n" + p.Do + "\n"
	}
	return strings.TrimSpace(checks), said
}

func TestDiagnoseListsWhatNodesReport(t *testing.T) {
	c, warning := three(), Problem{StatusWarning, "database_rollback", "found a loss", ""}
	c.Nodes[1].Problems = []Problem{warning, {StatusDegraded, "links", "has no link", "fix it"}}
	c.Nodes[2].Problems = []Problem{warning}
	c.Diagnose()
	checks, said := describe(c.Problems)
	if c.Status != StatusDegraded || checks != "links database_rollback" || !strings.Contains(said, "node 2 has no") {
		t.Errorf("%s for %q: %s", c.Status, checks, said)
	}
}

func TestACutOffNodeDoesNotAdviseARecovery(t *testing.T) {
	c := three()
	c.without(2)
	c.Nodes[0].Problems = []Problem{{StatusDegraded, "links", "has no link", ""}}
	c.Diagnose()
	if _, said := describe(c.Problems); strings.Contains(said, "recover") || !strings.Contains(said, "ask another") {
		t.Error(said)
	}
}
