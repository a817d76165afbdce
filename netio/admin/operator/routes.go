// Package operator declares the admin routes behind the console's pages for operators: recent
// traffic, the slot map, drain previews and the configuration. None of them changes anything.
package operator

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/thronggrid/throng/netio/admin/route"
)

// Cluster provides the data for the routes.
type Cluster interface {
	// Samples calls History.After on every live node, and lists the nodes that did not reply.
	Samples(ctx context.Context, after int) (byNode map[uint32][]Sample, missing []uint32)
	// Slots summarises this node's copy of the slot table.
	Slots() SlotMap
	// PlanDrain previews the drain of a node, or returns the reason why it would be refused.
	PlanDrain(ctx context.Context, node uint32) (DrainPlan, error)
	// Settings returns a node's configuration without secrets. Zero selects this node.
	Settings(ctx context.Context, node uint32) ([]Setting, error)
}

// Routes lists the package's routes.
var Routes = route.List(
	route.New(route.Spec{Name: "cluster.traffic", Pattern: "GET /admin/traffic",
		Doc: "Show recent players, requests and latency", Scope: route.ClusterRead}, getTraffic),
	route.New(route.Spec{Name: "cluster.slots", Pattern: "GET /admin/slots",
		Doc: "Count each shard's slots", Scope: route.ClusterRead}, getSlots),
	route.New(route.Spec{Name: "node.drain_plan", Pattern: "GET /admin/drain/plan",
		Doc: "Preview the drain of a node", Scope: route.ClusterRead}, planDrain),
	route.New(route.Spec{Name: "config.get", Pattern: "GET /admin/config",
		Doc: "Show a node's configuration without secrets", Scope: route.ConfigRead}, getConfig),
)

// TrafficRequest selects the points after a Unix time in seconds.
type TrafficRequest struct {
	After int `json:"after,omitempty"`
}

// Traffic is the recent client traffic of all live nodes together.
type Traffic struct {
	Points  []TrafficPoint `json:"points"`
	Missing []uint32       `json:"missing"` // nodes that did not reply and are not counted
}

func getTraffic(c *route.Call, q *TrafficRequest) (Traffic, error) {
	// Omit the newest step, which some nodes may not have recorded yet.
	until := int(time.Now().Add(-Step).Unix())
	byNode, missing := route.Service[Cluster](c).Samples(c, q.After)
	return Traffic{Points: merge(byNode, until), Missing: missing}, nil
}

// SlotMap counts the slots of each shard by where they are moving.
type SlotMap struct {
	Groups []SlotGroup `json:"groups"` // sorted by shard, then by target
}

// SlotGroup counts the slots that have the same shard and the same target.
type SlotGroup struct {
	Shard  int `json:"shard"`
	Target int `json:"target"` // where the slots are moving; equal to Shard if they stay
	Slots  int `json:"slots"`
}

// Add counts one slot.
func (m *SlotMap) Add(shard, target int) {
	group := SlotGroup{Shard: shard, Target: target}
	i, found := slices.BinarySearchFunc(m.Groups, group, func(a, b SlotGroup) int {
		return cmp.Or(a.Shard-b.Shard, a.Target-b.Target)
	})
	if !found {
		m.Groups = slices.Insert(m.Groups, i, group)
	}
	m.Groups[i].Slots++
}

func getSlots(c *route.Call, _ *route.Empty) (SlotMap, error) {
	return route.Service[Cluster](c).Slots(), nil
}

// DrainPlanRequest names the node to drain.
type DrainPlanRequest struct {
	Node uint32 `json:"node"`
}

// DrainPlan lists the replicas that a drain would move.
type DrainPlan struct {
	Moves []ReplicaMove `json:"moves"`
}

// ReplicaMove names the node that is expected to receive a shard's replica.
type ReplicaMove struct {
	Shard int    `json:"shard"`
	To    uint32 `json:"to"`
}

func planDrain(c *route.Call, q *DrainPlanRequest) (DrainPlan, error) {
	return route.Service[Cluster](c).PlanDrain(c.Request.Context(), q.Node)
}

// ConfigurationRequest names a node. The default is the node that receives the request.
type ConfigurationRequest struct {
	Node uint32 `json:"node,omitempty"`
}

// Configuration holds all settings of a node.
type Configuration struct {
	Settings []Setting `json:"settings"`
}

// Setting is a configuration key with its current value.
type Setting struct {
	Section    string `json:"section"`
	Name       string `json:"name"`
	Value      string `json:"value"`
	Origin     string `json:"origin"` // "default", or the file, variable or flag that set it
	Doc        string `json:"doc"`
	Reloadable bool   `json:"reloadable"`
}

func getConfig(c *route.Call, q *ConfigurationRequest) (Configuration, error) {
	settings, err := route.Service[Cluster](c).Settings(c, q.Node)
	return Configuration{settings}, err
}
