package aged

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/thronggrid/throng/bench/process"
)

const (
	pollEvery = 250 * time.Millisecond
	replicas  = 3 // of each shard, by default
)

func (b *bench) addNode(ctx context.Context) error {
	n, err := b.Cluster.Add(b.places[nodes])
	if err != nil {
		return err
	}
	return b.startNode(ctx, n)
}

func (b *bench) addShard(ctx context.Context) error {
	first := b.Cluster.Nodes[0]
	_, err := first.Admin(ctx, "reshard", "--add-shards", "1", "--yes")
	if err != nil {
		return err
	}
	err = b.await(ctx, func(ctx context.Context) error {
		m, err := first.Migration(ctx)
		if err == nil && m.Left > 0 {
			return fmt.Errorf("%d of %d slots have not moved", m.Left, m.Planned)
		}
		return err
	})
	if err != nil {
		return err
	}
	return b.settle(ctx)
}

// loseDisk replaces the second node with an empty one, as an operator would.
func (b *bench) loseDisk(ctx context.Context) error {
	n := b.Cluster.Nodes[1]
	lost, err := n.Status(ctx)
	if err != nil {
		return err
	}
	n.Kill()
	err = n.Wipe()
	if err != nil {
		return err
	}
	err = b.startNode(ctx, n)
	if err != nil {
		return err
	}
	return b.await(ctx, func(ctx context.Context) error {
		_, err := b.Cluster.Nodes[0].Admin(ctx, "forget", fmt.Sprint(lost.Asked))
		return err
	})
}

// restart stops and starts the added node, which has received all its data from other nodes.
func (b *bench) restart(ctx context.Context) error {
	n := b.Cluster.Nodes[nodes]
	err := n.Stop(ctx)
	if err != nil {
		return err
	}
	return b.startNode(ctx, n)
}

// checkpoint stores a checkpoint that has all writes from before the call.
func (b *bench) checkpoint(ctx context.Context, flags ...string) error {
	began := time.Now()
	args := append([]string{"checkpoint", "now", "-o", "json"}, flags...)
	return b.await(ctx, func(ctx context.Context) error {
		// The meta leader writes the scheduled checkpoints, and cancels a running one for ours.
		leader, err := b.Cluster.MetaLeader(ctx)
		if err != nil {
			return err
		}
		if leader == nil {
			return errors.New("the meta group has no leader")
		}
		stored, err := process.Decode[struct{ Created time.Time }](leader.Admin(ctx, args...))
		if err == nil && stored.Created.Before(began) { // the scheduled one finished first
			return fmt.Errorf("the latest checkpoint is from %v", stored.Created)
		}
		return err
	})
}

// destroy writes a checkpoint at full speed, kills all nodes and removes their data directories.
func (b *bench) destroy(ctx context.Context) error {
	if b.Players != nil {
		b.Players.Close()
	}
	err := b.checkpoint(ctx, "--rate", "1GiB")
	b.Cluster.Kill()
	for _, n := range b.Cluster.Nodes {
		err = errors.Join(err, n.Wipe())
	}
	return err
}

// restore builds a new cluster from the checkpoint. Each node loads a share of it.
func (b *bench) restore(ctx context.Context) error {
	count := len(b.places)
	err := b.newCluster(ctx, count, nil, "--restore", "--restore-nodes", strconv.Itoa(count))
	if err != nil {
		return err
	}
	err = b.Cluster.StartTogether(ctx)
	if err != nil {
		return err
	}
	return b.settle(ctx)
}

func (b *bench) startNode(ctx context.Context, n *process.Node) error {
	err := n.Start(ctx)
	if err != nil {
		return err
	}
	return b.settle(ctx)
}

// settle waits until the cluster is healthy, and has spread its replicas and leaders evenly.
func (b *bench) settle(ctx context.Context) error {
	var status process.Status
	err := b.await(ctx, func(ctx context.Context) (err error) {
		status, err = b.Cluster.Nodes[0].Status(ctx)
		if err != nil {
			return err
		}
		return checkReplicas(&status, len(b.Cluster.Nodes))
	})
	if err != nil {
		return err
	}
	return b.Cluster.AwaitBalanced(ctx, len(status.Shards))
}

// checkReplicas returns an error unless all replicas work, and are spread evenly over count nodes.
func checkReplicas(status *process.Status, count int) error {
	held := map[uint32]int{}
	for _, s := range status.Shards {
		if len(s.Replicas) != replicas {
			return fmt.Errorf("shard %d has %d replicas", s.Shard, len(s.Replicas))
		}
		for _, r := range s.Replicas {
			if !r.Voter || !r.Answers {
				return fmt.Errorf("node %d has no working replica of shard %d", r.Node, s.Shard)
			}
			held[r.Node]++
		}
	}
	counts := slices.Collect(maps.Values(held))
	if len(counts) != count || slices.Max(counts)-slices.Min(counts) > 1 {
		return fmt.Errorf("the replicas are not spread evenly over the nodes: %v", held)
	}
	problem := status.Says("")
	if problem != "" {
		return errors.New(problem)
	}
	return nil
}

// await retries until try succeeds. It logs the reason for a long wait, and ends the run if a node
// exits.
func (b *bench) await(ctx context.Context, try func(context.Context) error) error {
	const logEvery = 20 * time.Second
	logged := time.Now()
	return process.Retry(ctx, stepTimeout, pollEvery, func(ctx context.Context) error {
		for _, n := range b.Cluster.Nodes {
			if n.Process().Exited() {
				b.Fail(fmt.Errorf("node %d: %w", n.Number(), n.Process().Ended()))
			}
		}
		err := try(ctx)
		if err != nil && time.Since(logged) > logEvery {
			b.Logf("waiting: %v", err)
			logged = time.Now()
		}
		return err
	})
}
