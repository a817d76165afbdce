package admin

import (
	"bytes"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin"
)

// The feature level can be raised once every node that is not dead supports it.
func TestLevelsOf(t *testing.T) {
	c := &admin.Cluster{Level: 1, Nodes: []admin.ClusterNode{{Node: 1, State: "live", LevelMax: 2},
		{Node: 2, State: "left", LevelMax: 1}, {Node: 3, State: "dead", LevelMax: 1}}}
	l := levelsOf(c)
	err := l.check()
	if l.Newest != 2 || len(l.Behind) != 1 || err == nil || !strings.Contains(err.Error(), "node 2 ") {
		t.Errorf("%+v, %v", l, err)
	}
	c.Nodes[1].LevelMax = 2
	if l = levelsOf(c); l.check() != nil || l.Newest != 2 {
		t.Errorf("%+v", l)
	}
}

// Digests are compared only when all reachable replicas have one at the same log index.
func TestDigests(t *testing.T) {
	at := func(applied, one, two uint64, digest string) *admin.Cluster {
		return &admin.Cluster{Shards: []admin.ClusterShard{{Leader: 1, Term: 3, Applied: applied,
			Replicas: []admin.ClusterReplica{{Node: 1, Answers: true, DigestAt: one, Digest: "aa"},
				{Node: 2, Answers: true, DigestAt: two, Digest: digest}, {Node: 3}}}}}
	}
	before := at(7, 5, 5, "aa")
	if digestsReady(before, at(9, 9, 5, "aa")) || digestsReady(before, at(9, 5, 5, "aa")) ||
		!digestsReady(before, at(9, 9, 9, "aa")) || digestsReady(before, &admin.Cluster{}) {
		t.Error("they are taken to be there, or not, when they are not, or are")
	}
	for want, c := range map[string]*admin.Cluster{
		"aa at 9": at(9, 9, 9, "aa"), "DIFFER: 1: aa at 9, 2: bb at 9, 3: - at 0": at(9, 9, 9, "bb"),
		"aa at 8": at(9, 8, 9, "bb"), "-": at(9, 0, 0, ""),
	} {
		if got := digestCell(&c.Shards[0]); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestExitCodeOfAStatus(t *testing.T) {
	for status, want := range map[admin.Status]int{
		admin.StatusOK: exit.OK, admin.StatusDegraded: exit.Degraded, admin.StatusCritical: exit.Critical,
	} {
		if got := exit.Code(checkStatus(&admin.Cluster{Status: status})); got != want {
			t.Errorf("%s ends with exit code %d, want %d", status, got, want)
		}
	}
}

// The table of 'throng admin shards' marks replicas that are learners, leaving, lagging or unreachable.
func TestPrintShards(t *testing.T) {
	c := &admin.Cluster{Shards: []admin.ClusterShard{{Replicas: []admin.ClusterReplica{
		{Node: 1, Voter: true, Wanted: true, Answers: true, Applied: 50},
		{Node: 2, Voter: true, Answers: true, Applied: 40, Lag: 10},
		{Node: 3, Wanted: true},
	}}}}
	var out bytes.Buffer
	if err := printShards(&out, c, false); err != nil ||
		!strings.Contains(out.String(), "1, 2 (leaving, 10 behind), 3 (learner, unreachable)") {
		t.Errorf("%v\n%s", err, &out)
	}
}
