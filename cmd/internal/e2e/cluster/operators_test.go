package cluster_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/client"
)

// testCluster is a test cluster that is managed with throng admin.
type testCluster struct {
	*testing.T
	*process.Cluster
}

// startCluster starts three nodes with two shards, unless the flags choose another number.
func startCluster(t *testing.T, flags ...string) *testCluster {
	t.Helper()
	flags = append([]string{"--shards", "2"}, flags...)
	return &testCluster{t, program.StartCluster(t, program.Options{Flags: flags, Faults: true})}
}

// scored creates a board with one score of 7 and returns the backend client.
func (o *testCluster) scored(board string) *client.Client {
	o.Helper()
	backend, err := o.Dial(o.Context(), 0, client.Options{})
	program.Must(o.T, err)
	o.Cleanup(func() { _ = backend.Close() })
	_, err = backend.CreateBoard(o.Context(), leaderboard.CreateRequest{Board: board, Operator: leaderboard.Incr})
	program.Must(o.T, err)
	_, err = backend.Submit(o.Context(), leaderboard.SubmitRequest{Board: board, Owner: grid.ID{1}, Score: 7})
	program.Must(o.T, err)
	return backend
}

// says runs an admin command on a node and checks that its output contains want.
func (o *testCluster) says(node int, want string, args ...string) {
	o.Helper()
	said, err := o.Nodes[node].Admin(o.Context(), args...)
	o.wantOutput("admin "+strings.Join(args, " "), said, err, want)
}

// reloadSays is like says, for 'throng script reload'.
func (o *testCluster) reloadSays(node int, want string) {
	o.Helper()
	said, err := o.Nodes[node].Script(o.Context(), "reload")
	o.wantOutput("script reload", said, err, want)
}

func (o *testCluster) wantOutput(command string, said []byte, err error, want string) {
	o.Helper()
	text := string(said)
	if err != nil {
		text += err.Error()
	}
	if !strings.Contains(text, want) {
		o.Errorf("%s: %.1500s, want %q", command, text, want)
	}
}

// leaderOf returns the leader of the shard that holds the named object, such as a board or a slot.
func (o *testCluster) leaderOf(kind, name string) *process.Node {
	o.Helper()
	var at struct{ Leader int }
	program.Eventually(o.T, "the "+kind+" has a leader", func() bool {
		said, err := o.Nodes[0].Admin(o.Context(), "locate", kind, name, "-o", "json")
		return err == nil && json.Unmarshal(said, &at) == nil && at.Leader > 0
	})
	return o.Nodes[at.Leader-1]
}

// replicaCounts returns the replica count by node number.
func (o *testCluster) replicaCounts() map[int]int {
	o.Helper()
	said, err := o.Nodes[0].Admin(o.Context(), "nodes", "-o", "json")
	var list struct {
		Nodes []struct{ Node, Replicas int }
	}
	if err == nil {
		err = json.Unmarshal(said, &list)
	}
	program.Must(o.T, err)
	all := map[int]int{}
	for _, n := range list.Nodes {
		all[n.Node] = n.Replicas
	}
	return all
}

// TestOperators adds shards and a node, and removes a node, without losing data. Harmful commands must be rejected with
// a reason.
func TestOperators(t *testing.T) {
	o := startCluster(t)
	backend := o.scored("weekly")

	o.bans()
	o.shadows()
	o.says(0, "start another node first", "node", "drain", "2")
	o.says(0, "there are 2", "reshard", "--remove-shard", "9", "--yes")
	o.says(0, "new", "reshard", "--add-shards", "2", "--dry-run")
	o.says(0, "new", "reshard", "--add-shards", "2", "--yes")
	o.says(0, "all slots have moved", "watch")
	o.says(1, "migration paused", "pause")
	o.says(1, "ends", "reshard", "--remove-shard", "0", "--yes")
	program.Eventually(t, "another node that knows it", func() bool {
		said, _ := o.Nodes[2].Admin(t.Context(), "watch", "-o", "json", "--once")
		return strings.Contains(string(said), `"paused":true`)
	})
	o.says(2, "on their way already", "reshard", "--remove-shard", "1", "--yes")
	o.says(2, "stay where they are", "cancel")
	o.says(2, "migration resumed", "resume")

	fourth, err := o.Add(program.FreePlace(t))
	program.Must(t, err)
	program.Must(t, fourth.Start(t.Context()))
	program.Eventually(t, "replicas on the new node", func() bool { return o.replicaCounts()[4] > 0 })
	o.says(0, "moving the replicas of node 2", "node", "drain", "2")
	program.Eventually(t, "a node without replicas", func() bool { return o.replicaCounts()[2] == 0 })
	o.says(0, "only a dead node can be forgotten", "node", "remove", "2")
	program.Must(t, o.Nodes[1].Stop(t.Context()))
	program.Eventually(t, "a cluster of three nodes", func() bool {
		_, err := o.Nodes[0].Admin(t.Context(), "node", "remove", "2")
		return err == nil && len(o.replicaCounts()) == 3
	})
	if err := o.Nodes[1].Start(t.Context()); err == nil || !strings.Contains(err.Error(), "has removed this node") {
		t.Errorf("the node that was removed is started again: %v", err)
	}
	o.says(0, "node 4 leads shard 0", "transfer-leader", "0", "4")
	o.says(0, "4096 of 4096 are served", "check")
	o.says(0, "all replicas are identical", "verify")
	page, err := backend.Page(t.Context(), leaderboard.PageRequest{Board: "weekly"})
	if err != nil || len(page.Records) != 1 || page.Records[0].Score != 7 {
		t.Errorf("the board has %+v, %v", page, err)
	}
}
