package deploy

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/script/nk"
)

// Build describes the Go module that is compiled into a node. Nodes differ in it during a rolling
// upgrade.
type Build struct {
	ID    string   // empty if the node has no Go module
	Names []string // what the module has registered, such as "rpc buy", in sorted order
	Jobs  job.Plan
	// Loading is set while InitModule runs. Names and Jobs are then empty.
	Loading bool
}

// builds returns the builds of the live nodes, and whether all of them are known.
func (n *Node) builds(ctx context.Context) (all map[uint32]Build, complete bool) {
	all, missing := n.options.Builds(ctx)
	for _, b := range all {
		if b.Loading {
			return all, false
		}
	}
	return all, len(missing) == 0
}

// planRetry is how long a node waits before it retries a request for a build.
const planRetry = 5 * time.Second

// planned records the state for which a node has last set the cluster's job plan.
type planned struct {
	version uint64
	nodes   []uint32
	whole   bool // all nodes reported their builds
	at      int64
}

// planJobs sets the cluster's job plan to the jobs of the scripts and of all live builds. A reload
// sets the plan too, but a new build arrives without one.
func (n *Node) planJobs(ctx context.Context) {
	v, was := n.current.Load(), n.planned
	if v == nil || n.options.Scripts.Go == nil {
		return
	}
	now := planned{version: v.number, nodes: n.options.Cluster.Live(), at: n.options.Clock.Micros()}
	if now.version == was.version && slices.Equal(now.nodes, was.nodes) &&
		(was.whole || n.since(was.at) < planRetry) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	builds, complete := n.builds(ctx)
	if n.planned = now; !complete { // the plan would lose the jobs of the unknown builds
		return
	}
	plan := v.runtime.Plan()
	for _, node := range slices.Sorted(maps.Keys(builds)) {
		plan.Include(new(builds[node].Jobs))
	}
	plan.Version = v.number
	err := plan.Set(ctx, n.calls)
	if fault.CodeOf(err) == fault.InvalidArgument {
		n.log.Error("the jobs of the Go module cannot be scheduled", "error", err)
	}
	n.planned.whole = err == nil
}

// checkHandler returns job.ErrInterrupted if only another node's build handles a job. That node
// takes the job once this node's lease has expired.
func (n *Node) checkHandler(ctx context.Context, v *version, j job.Job) error {
	if n.options.Builds == nil || v.runtime.Plan().Handles(j) {
		return nil
	}
	builds, complete := n.builds(ctx)
	if !complete && n.options.Scripts.Go != nil {
		return fmt.Errorf("%w: another node's build may handle it", job.ErrInterrupted)
	}
	for node, b := range builds {
		if b.Jobs.Handles(j) {
			return fmt.Errorf("%w: it needs the build of node %d", job.ErrInterrupted, node)
		}
	}
	return nil
}

// Invoke calls a function of the Go module; see script.Runtime.Invoke.
func (n *Node) Invoke(ctx context.Context, k nk.Key, by *grid.Caller, arg any) error {
	v := n.current.Load()
	if v == nil {
		return fault.New(fault.Unavailable, "the modules are still loading")
	}
	return v.runtime.Invoke(ctx, k, by, arg)
}
