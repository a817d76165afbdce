package deploy

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/module"
)

// answerMax is how long each phase of a reload waits for all nodes. It exceeds the time needed to
// declare a crashed node dead, after which the reload stops waiting for that node.
const answerMax = 30 * time.Second

// Status is the deployment state of the cluster's modules.
type Status struct {
	Version  uint64          // the active version, or 0 if there is none
	Modules  []string        // the modules that this node runs
	Warnings []string        // warnings about the modules and about skipped files
	Nodes    []module.Report // the version that each live node runs, and any load error
	Log      module.Log
}

// Status returns the active version of the modules and the version that each live node runs.
func (n *Node) Status(ctx context.Context) (Status, error) {
	var all Status
	if v := n.current.Load(); v != nil {
		all.Modules, all.Warnings = v.names, v.warnings
		if own := n.own.Load(); own != nil && script.SameSources(own.archive, v.archive) {
			all.Warnings = slices.Concat(own.skipped, v.warnings)
		}
	}
	s, err := n.status(ctx)
	all.Version = s.Version
	for _, node := range n.options.Cluster.Live() {
		r := s.Of(node)
		r.Node = node
		all.Nodes = append(all.Nodes, r)
	}
	if err != nil {
		return all, err
	}
	all.Log, err = n.modules.History(ctx)
	if warning := rolledBackWarning(all.Log); warning != "" {
		all.Warnings = append(slices.Clone(all.Warnings), warning)
	}
	return all, err
}

// Reload deploys the modules in this node's directory, and returns once all nodes run them. An
// error normally means that all nodes keep their old modules. If the error's Unknown flag is set,
// the new modules may be active.
func (n *Node) Reload(ctx context.Context) error {
	own, err := n.read()
	switch {
	case err != nil:
		return unchanged(fault.FailedPrecondition, err)
	case own == nil:
		return fault.New(fault.FailedPrecondition,
			"this node has no script_dir: restart it with --script-dir, or use a node that has one")
	}
	sources := script.SourceChecksum(own.archive)
	status, err := n.status(ctx)
	if err == nil {
		err = n.noteAttempt(sources, status.Version)
	}
	if err != nil {
		return unchanged(fault.CodeOf(err), err)
	}
	if err := n.deployFiles(ctx, own.archive); err != nil {
		return err
	}
	if v := n.current.Load(); v != nil {
		n.noteRead(sources, v.number)
	}
	return nil
}

// deployFiles activates the files of an archive, under the checksum that they already have.
func (n *Node) deployFiles(ctx context.Context, archive []byte) error {
	archive, err := n.asStored(ctx, archive)
	if err != nil {
		return unchanged(fault.CodeOf(err), err)
	}
	return n.activate(ctx, archive)
}

// activate has every live node load an archive. If they all succeed, they all switch to it.
func (n *Node) activate(ctx context.Context, archive []byte) error {
	// Continue even if the caller disconnects, so that the reload is not left half finished.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*answerMax+askMax)
	defer cancel()
	number, err := n.modules.Stage(ctx, archive)
	if err != nil {
		return unchanged(fault.CodeOf(err), err)
	}
	err = n.await(ctx, number, func(r module.Report) bool { return r.Tried == number })
	v := n.tried.Load()
	if err == nil && (v == nil || v.number != number || v.err != nil) {
		err = fmt.Errorf("this node has not loaded version %d", number)
	}
	if err != nil {
		_ = n.modules.Abort(ctx, number) // if this fails, the pending version expires by itself
		return unchanged(fault.FailedPrecondition, err)
	}
	if err = n.modules.Commit(ctx, number, v.runtime.Plan()); err == nil {
		err = n.await(ctx, number, func(r module.Report) bool { return r.Runs >= number })
	}
	if err != nil {
		return &fault.Error{Code: fault.Unavailable, Unknown: true, Message: fmt.Sprintf(
			"all nodes can run version %d, but %v: see 'throng script status'", number, err)}
	}
	log, _ := n.modules.History(ctx) // Status repeats the warning
	if warning := rolledBackWarning(log); warning != "" {
		n.log.Warn("files that were rolled back are deployed again", "detail", warning)
	}
	return nil
}

func unchanged(code fault.Code, err error) error {
	text := err.Error()
	if e, is := err.(*fault.Error); is {
		text = e.Message
	}
	return fault.New(code, "nothing was reloaded: %s", text)
}

// await waits until done returns true for the module status of every live node. It fails if a node
// cannot load the version with the given number.
func (n *Node) await(ctx context.Context, number uint64, done func(module.Report) bool) error {
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	n.pollNow()
	for late := n.options.Cluster.Live(); ; {
		if s, err := n.status(ctx); err == nil {
			late = n.options.Cluster.Live()
			for _, node := range late {
				if r := s.Of(node); r.Tried == number && r.Reason != "" {
					return fmt.Errorf("node %d cannot run the modules: %s", node, r.Reason)
				}
			}
			late = slices.DeleteFunc(late, func(node uint32) bool { return done(s.Of(node)) })
			if len(late) == 0 {
				return nil
			}
		}
		if clock.Sleep(ctx, clock.Real(), reloadPollEvery) != nil {
			return fmt.Errorf("nodes %v have not answered within %v", late, answerMax)
		}
	}
}
