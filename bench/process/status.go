package process

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Status is one node's view of its cluster, from /admin/cluster.
type Status struct {
	Status   string // "ok" if there are no problems
	Problems []struct{ Status, Check, Text string }
	Asked    uint32 `json:"responding_node"` // ID of the node that answered
	Nodes    []struct {
		Node               uint32
		HTTP               string `json:"http_addr"`
		Replicas, Sessions int
		Leads              int `json:"shards_led"`
	}
	Shards []ShardStatus // sorted by number, without removed shards
	Meta   ShardStatus
}

// Says returns the text of the first problem that a check has found, or "". An empty check matches
// any problem that is more than a warning.
func (s *Status) Says(check string) string {
	for _, p := range s.Problems {
		if p.Check == check || check == "" && p.Status != "warning" {
			return p.Text
		}
	}
	return ""
}

// ShardStatus describes one shard, or the meta group.
type ShardStatus struct {
	Shard, Slots int
	Leader       uint32 // 0 if there is no leader
	Term         uint64
	Replicas     []struct {
		Node    uint32
		Voter   bool
		Answers bool `json:"reachable"`
	}
}

// Migration is the progress of slot migration, from /admin/reshard.
type Migration struct {
	Planned, Left int
	Steps         map[string]int // slots in each migration step, on shards that the node leads
	Next          *Move          // a pending slot migration, or nil if there is none
}

// Move names the source and destination shards of a migrating slot.
type Move struct{ From, To int }

// Status returns the node's view of its cluster.
func (n *Node) Status(ctx context.Context) (Status, error) {
	return Decode[Status](n.Get(ctx, "/admin/cluster"))
}

// Migration returns the node's view of slot migration.
func (n *Node) Migration(ctx context.Context) (Migration, error) {
	return Decode[Migration](n.Get(ctx, "/admin/reshard"))
}

// Decode parses the JSON result of Node.Get or Node.Admin, or passes on the error.
func Decode[T any](text []byte, err error) (v T, _ error) {
	if err == nil {
		err = json.Unmarshal(text, &v)
	}
	if err != nil && len(text) > 0 {
		err = fmt.Errorf("%w: %.200s", err, text)
	}
	return v, err
}

// Healthy returns an error unless the cluster is healthy: every shard has a leader and all its
// replicas, and no replica is far behind.
func (n *Node) Healthy(ctx context.Context) error {
	s, err := n.Status(ctx)
	if err != nil || s.Status == "ok" {
		return err
	}
	texts := []string{"the cluster is " + s.Status}
	for _, p := range s.Problems {
		texts = append(texts, p.Text)
	}
	return errors.New(strings.Join(texts, ": "))
}

// Replicated returns an error unless every shard and the meta group have three responding voters.
// Until then the cluster may not survive the loss of a node.
func (c *Cluster) Replicated(ctx context.Context) error {
	s, err := c.Nodes[0].Status(ctx)
	if err != nil {
		return err
	}
	for _, g := range append(s.Shards, s.Meta) {
		voters := 0
		for _, r := range g.Replicas {
			if r.Voter && r.Answers {
				voters++
			}
		}
		if voters < 3 || len(s.Shards) == 0 {
			return errors.New("not all shards have three replicas")
		}
	}
	return nil
}

// Leaders returns the leader of each shard that has one.
func (c *Cluster) Leaders(ctx context.Context) (map[int]*Node, error) {
	status, err := c.Nodes[0].Status(ctx)
	leaders := map[int]*Node{}
	for _, s := range status.Shards {
		if n := c.ByID(&status, s.Leader); n != nil {
			leaders[s.Shard] = n
		}
	}
	return leaders, err
}

// MetaLeader returns the leader of the meta group, or nil if it has none.
func (c *Cluster) MetaLeader(ctx context.Context) (*Node, error) {
	status, err := c.Nodes[0].Status(ctx)
	return c.ByID(&status, status.Meta.Leader), err
}

// AwaitBalanced waits until all nodes are ready and the cluster has spread its shard leaders
// evenly. Two consecutive polls must show the same leaders, to rule out a leadership transfer in
// progress.
func (c *Cluster) AwaitBalanced(ctx context.Context, shards int) error {
	if err := c.Ready(ctx); err != nil {
		return err
	}
	var before map[int]*Node
	return Retry(ctx, ReadyWait, 200*time.Millisecond, func(ctx context.Context) error {
		now, err := c.Leaders(ctx)
		if err == nil && !(len(now) == shards && c.balanced(now) && maps.Equal(now, before)) {
			err = errors.New("the shard leaders are not spread evenly over the nodes")
		}
		before = now
		return err
	})
}

// balanced reports whether every node leads the same number of shards, give or take one.
func (c *Cluster) balanced(leaders map[int]*Node) bool {
	leads := make([]int, len(c.Nodes))
	for _, n := range leaders {
		leads[n.number-1]++
	}
	return slices.Max(leads)-slices.Min(leads) <= 1
}

// ByID returns the node that has the given ID in a status, or nil.
func (c *Cluster) ByID(status *Status, id uint32) *Node {
	for _, s := range status.Nodes {
		for _, n := range c.Nodes {
			if s.Node == id && s.HTTP == n.Place.HTTP {
				return n
			}
		}
	}
	return nil
}
