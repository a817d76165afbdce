package cluster_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/process"
	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/netio/client"
)

// lossy is a three-node test cluster for recovering from the permanent loss of two nodes.
type lossy struct{ *process.Cluster }

// admin runs throng admin against node n.
func (c *lossy) admin(t *testing.T, n *process.Node, args ...string) (string, error) {
	return c.typing(t, "", n, args...)
}

// typing runs throng admin with the given text on stdin.
func (c *lossy) typing(t *testing.T, answer string, n *process.Node, args ...string) (string, error) {
	args = slices.Concat([]string{"admin"}, args, n.AdminFlags())
	cmd := exec.CommandContext(t.Context(), "throng", args...)
	cmd.Stdin = strings.NewReader(answer)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// recover runs 'admin recover --force', so that the cluster continues with only node n. The command must list what will
// be lost and ask for confirmation.
func (c *lossy) recover(t *testing.T, n *process.Node) {
	t.Helper()
	answer := "no\n"
	program.AwaitEvery(t, "the recovery is confirmed", 200*time.Millisecond, func() error {
		said, err := c.typing(t, answer, n, "recover", "--force")
		outcome := fmt.Errorf("it is answered %q, and says, %v:\n%s", answer, err, said)
		asks := strings.Contains(said, "lost node") && strings.Contains(said, "shard without a majority") &&
			strings.Contains(said, "Type yes")
		switch {
		case err == nil && asks && answer == "yes\n":
			return nil
		case err == nil:
			t.Fatal(outcome)
		case asks && answer == "no\n":
			looked, err := c.admin(t, n, "recover", "-o", "json")
			if err != nil || !strings.Contains(looked, `"recoveries":0,"pending":false`) ||
				!strings.Contains(said, "nothing was changed") {
				t.Fatalf("after a no: %v\n%s\n%s", err, said, looked)
			}
			answer = "yes\n"
		}
		return outcome
	})
}

// complete waits until all replicas exist and have caught up.
func (c *lossy) complete(t *testing.T, n *process.Node) {
	t.Helper()
	program.Await(t, "all replicas are complete", func() error {
		said, err := c.admin(t, n, "shards", "-o", "json")
		var all struct{ Shards []admin.ClusterShard }
		if err == nil {
			err = json.Unmarshal([]byte(said), &all)
		}
		there := 0
		for _, s := range all.Shards {
			for _, r := range s.Replicas {
				if r.Voter && r.Wanted && r.Answers && r.Lag == 0 {
					there++
				}
			}
		}
		if err == nil && there > 0 && there == 3*len(all.Shards) {
			return nil
		}
		return fmt.Errorf("%d replicas are complete: %v\n%s", there, err, said)
	})
}

// TestRecoverByForce permanently loses two of three nodes. The survivor must keep its data, accept writes and replicate
// to replacement nodes. A lost node that returns with its old data must be rejected.
func TestRecoverByForce(t *testing.T) {
	t.Parallel()
	c := &lossy{program.StartCluster(t, program.Options{Flags: []string{"--dead-after", "3s"}})}
	left, lost := c.Nodes[2], c.Nodes[:2]
	player, err := client.Dial(t.Context(), strings.Join(c.Addrs(), ","),
		client.Options{Credential: client.ServerKey(c.Key), Patience: client.RetryFor, First: lost[0].Addr})
	if err != nil {
		t.Fatal(err)
	}
	defer player.Close()
	hasty, err := client.Dial(t.Context(), left.Place.Client,
		client.Options{Credential: client.ServerKey(c.Key), Patience: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer hasty.Close()
	board := leaderboard.CreateRequest{Board: "b"}
	if _, err := player.CreateBoard(t.Context(), board); err != nil {
		t.Fatal(err)
	}
	records := 0
	submit := func() {
		t.Helper()
		ctx, stop := context.WithTimeout(t.Context(), program.Patience)
		defer stop()
		records++
		r := leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{byte(records)}, Score: int64(records)}
		if _, err := player.Submit(ctx, r); err != nil {
			t.Fatal(err)
		}
	}
	for range 20 {
		submit()
	}
	c.complete(t, left)
	if said, err := c.admin(t, left, "recover", "--force", "--yes"); err == nil ||
		!strings.Contains(said, "have a majority") {
		t.Errorf("before the loss: %v\n%s", err, said)
	}
	if said, err := c.admin(t, left, "recover", "--yes"); err == nil || !strings.Contains(said, "requires --force") {
		t.Errorf("unexpected confirmation result: %v\n%s", err, said)
	}
	for _, n := range lost {
		n.Kill()
	}
	again := leaderboard.SubmitRequest{Board: "b", Owner: grid.ID{1}, Score: 1}
	if _, err := hasty.Submit(t.Context(), again); fault.CodeOf(err) != fault.Unavailable ||
		!client.Retryable(err) {
		t.Errorf("a write without a majority: %v", err)
	}
	c.recover(t, left)
	submit()
	page, err := player.Page(t.Context(), leaderboard.PageRequest{Board: "b", Rank: 1, Limit: 1})
	if err != nil || page.Total != records {
		t.Errorf("%d records, %v, want %d", page.Total, err, records)
	}
	if s := player.Stats(); s.SetBack != 1 {
		t.Errorf("%+v: the player is to be told once that writes may be lost", s)
	}

	if err := lost[1].Start(t.Context()); err == nil {
		t.Error("a node that was given up was taken back with its old data")
	}
	for _, n := range lost {
		if err := n.Wipe(); err != nil {
			t.Fatal(err)
		}
		if err := n.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	c.complete(t, left)
	submit()
	c.forget(t, left)
}

// forget checks that the lost nodes can be removed from the topology and a live node cannot.
func (c *lossy) forget(t *testing.T, n *process.Node) {
	t.Helper()
	if said, err := c.admin(t, n, "forget", "3"); err == nil || !strings.Contains(said, "node 3 is live") {
		t.Errorf("a live node was forgotten: %v\n%s", err, said)
	}
	for _, number := range []string{"1", "2"} {
		// 'admin forget' fails until every shard has dropped the node.
		program.Await(t, "node "+number+" is forgotten", func() error {
			said, err := c.admin(t, n, "forget", number)
			if err != nil {
				return fmt.Errorf("%w\n%s", err, said)
			}
			return nil
		})
	}
	var all struct{ Nodes []admin.ClusterNode }
	said, err := c.admin(t, n, "nodes", "-o", "json")
	if err == nil {
		err = json.Unmarshal([]byte(said), &all)
	}
	if err != nil || len(all.Nodes) != 3 || all.Nodes[0].Node != 3 {
		t.Errorf("nodes 1 and 2 were forgotten, and there are: %v\n%s", err, said)
	}
}
