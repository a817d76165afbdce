package deploy

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/module"
)

// startMax is how long a starting node keeps retrying if the cluster's modules fail to load.
const startMax = 10 * time.Second

// transient wraps a startup error that should be retried.
type transient struct{ error }

// A starter chooses and activates the modules of a starting node.
type starter struct {
	*Node
	files   []byte // the archive of script_dir, or nil if it is not set or cannot be read
	empty   bool   // script_dir has no modules
	refusal error  // why script_dir cannot be deployed
	failing int64  // when the cluster's modules first failed to load
}

// Start loads the node's modules. Until Close, the node then switches to each version of the
// modules that the cluster activates.
func (n *Node) Start(ctx context.Context, calls *call.Client, services script.Node) error {
	n.calls = calls
	n.services = services
	n.services.JobRoom = n.jobs.room
	n.modules = module.Client{Calls: calls}
	s := starter{Node: n}
	own, err := n.read()
	s.refusal = err
	if own != nil {
		s.files, s.empty = own.archive, own.empty
	}
	for {
		err := s.attempt(ctx)
		if err == nil {
			break
		}
		if !errors.As(err, new(transient)) {
			return err
		}
		n.log.Info("waiting for the modules of the cluster", "reason", err)
		if err := clock.Sleep(ctx, clock.Real(), pollEvery); err != nil {
			return err
		}
	}
	ctx, n.stop = context.WithCancel(context.WithoutCancel(ctx))
	n.done.Go(func() { n.follow(ctx) })
	n.done.Go(func() { n.watchLoad(ctx) })
	n.done.Go(func() { n.watchTasks(ctx) })
	return nil
}

// attempt deploys script_dir if it has changed, and otherwise runs the cluster's modules.
func (s *starter) attempt(ctx context.Context) error {
	status, err := s.status(ctx)
	if err != nil {
		return transient{err}
	}
	s.held.inherit(status.Of(s.options.Cluster.Self()).InUse, s.options.Clock.Micros())
	if status.Version == 0 {
		return s.beginFirst(ctx, &status)
	}
	if s.refusal != nil {
		return s.runDeployed(ctx, &status, verdict{})
	}
	v, err := s.judge(ctx, s.files, status.Version)
	if err != nil {
		return transient{err}
	}
	if v.deploy {
		err := s.deployOwn(ctx, &status)
		if err == nil || errors.As(err, new(transient)) {
			return err
		}
		s.refusal = err
	}
	return s.runDeployed(ctx, &status, v)
}

// beginFirst starts a node whose cluster has no modules yet.
func (s *starter) beginFirst(ctx context.Context, status *module.Status) error {
	if s.refusal != nil {
		return s.refusal
	}
	if s.files != nil {
		return s.deployOwn(ctx, status)
	}
	s.noteRead("", 0)
	if s.options.Scripts.Go == nil {
		return nil
	}
	// Publish nothing, so that a node with a script_dir still can.
	v := s.load(0, nil)
	if v.err != nil {
		return v.err
	}
	return s.switchTo(v)
}

var errEmptyDirectory = errors.New("it has no modules; to remove the deployed ones, run " +
	"'throng script reload'")

// deployOwn makes script_dir the cluster's active version, and switches this node to it.
func (s *starter) deployOwn(ctx context.Context, status *module.Status) error {
	if s.empty && status.Version > 0 && s.options.Scripts.Go == nil {
		return errEmptyDirectory // a volume that is not mounted must not remove a game's code
	}
	if status.Staged != 0 && s.othersRun(status) {
		// That deploy waits for this node's answer, and often has the same files.
		s.try(ctx, status.Staged)
		s.report(ctx, status)
		return transient{errors.New("another deploy is under way")}
	}
	if status.Staged != 0 {
		s.report(ctx, status) // another starting node may be waiting, as if this one still ran
	}
	sources := script.SourceChecksum(s.files)
	if err := s.noteAttempt(sources, status.Version); err != nil {
		return err
	}
	archive, err := s.asStored(ctx, s.files)
	if err != nil {
		return transient{err}
	}
	v := s.load(0, archive)
	if v.err != nil {
		return v.err
	}
	if s.othersRun(status) {
		err = s.activateLoaded(ctx, status, v)
	} else {
		err = s.publish(ctx, status.Version, v)
	}
	if err == nil {
		s.noteRead(sources, s.current.Load().number)
	}
	return err
}

// activateLoaded is like activate, for a node that has loaded v but does not follow the cluster
// yet. Following would first start the modules that v replaces.
func (s *starter) activateLoaded(ctx context.Context, status *module.Status, v *version) error {
	ctx, cancel := context.WithTimeout(ctx, transferMax+answerMax+2*askMax)
	defer cancel()
	number, err := s.modules.Stage(ctx, v.archive)
	if code := fault.CodeOf(err); code == fault.Aborted || code == fault.Unavailable {
		return transient{err}
	}
	if err != nil {
		return err
	}
	staged := *v
	staged.number = number
	s.tried.Store(&staged)
	s.report(ctx, status)
	// A node that runs nothing is starting too, and will load whichever version is active then.
	// One that runs a later version has overtaken this deploy, which checkActive then notices.
	hasAnswered := func(r module.Report) bool {
		return r.Tried == number || r.Runs == 0 || r.Runs > status.Version
	}
	err = s.await(ctx, number, hasAnswered)
	if err == nil {
		err = s.checkActive(ctx, status.Version)
	}
	if err != nil {
		_ = s.modules.Abort(ctx, number) // if this fails, the pending version expires by itself
		return err
	}
	if err := s.modules.Commit(ctx, number, v.runtime.Plan()); err != nil {
		return transient{err} // the next attempt sees the outcome
	}
	return s.switchTo(&staged)
}

// checkActive fails if another deploy has finished since this node chose to replace a version.
func (s *starter) checkActive(ctx context.Context, version uint64) error {
	now, err := s.status(ctx)
	if err == nil && now.Version != version {
		err = fmt.Errorf("version %d was deployed meanwhile", now.Version)
	}
	if err != nil {
		return transient{err}
	}
	return nil
}

// runDeployed switches this node to the cluster's active version.
func (s *starter) runDeployed(ctx context.Context, status *module.Status, own verdict) error {
	v := s.tried.Load()
	if v == nil || v.number != status.Version || v.err != nil {
		archive, err := s.archive(ctx, status.Version)
		if err != nil {
			return transient{err}
		}
		v = s.load(status.Version, archive)
	}
	if v.err != nil {
		return s.handleFailure(ctx, status, own, v.err)
	}
	switch {
	case s.refusal != nil:
		s.log.Error("script_dir was not deployed, so the node runs the last deploy",
			"version", v.number, "error", s.refusal)
		v.warnings = append(slices.Clip(v.warnings),
			fmt.Sprintf("script_dir was not deployed when this node started: %v", s.refusal))
	case own.reason != "":
		s.log.Info("the node runs the last deploy instead of script_dir",
			"version", v.number, "reason", own.reason)
	}
	if s.refusal == nil && own.read != nil {
		s.noteRead(own.read.Sources, own.read.Version)
	}
	return s.switchTo(v)
}

// handleFailure decides what happens when the cluster's modules do not load on this node.
func (s *starter) handleFailure(
	ctx context.Context, status *module.Status, own verdict, cause error,
) error {
	s.report(ctx, status) // replace the status that this node reported before its restart
	if s.failing == 0 {
		s.failing = s.options.Clock.Micros()
	}
	switch {
	case s.since(s.failing) <= startMax:
		return transient{cause}
	case s.refusal != nil:
		return fmt.Errorf("script_dir cannot be deployed: %w; the last deploy fails too: %v",
			s.refusal, cause)
	case s.othersRun(status):
		return cause
	case !own.rescues:
		return fmt.Errorf("version %d of the modules fails to load: %w; to replace it, put "+
			"changed modules into script_dir", status.Version, cause)
	}
	// No node is left to take a deploy, so this is the only way to replace the broken modules.
	s.log.Error("the cluster's modules failed to load; replacing them with script_dir",
		"error", cause)
	return s.deployOwn(ctx, status)
}

// othersRun reports whether another live node runs the cluster's active version of the modules.
func (n *Node) othersRun(s *module.Status) bool {
	c := n.options.Cluster
	return s.Version > 0 && slices.ContainsFunc(c.Live(), func(node uint32) bool {
		return node != c.Self() && s.Of(node).Runs == s.Version
	})
}

// publish makes v the cluster's active version and switches this node to it. The was argument is
// the number of the version that v replaces.
func (n *Node) publish(ctx context.Context, was uint64, v *version) (err error) {
	ctx, cancel := context.WithTimeout(ctx, transferMax)
	defer cancel()
	now := *v
	now.number, err = n.modules.Publish(ctx, was, v.archive, v.runtime.Plan())
	switch {
	case fault.CodeOf(err) == fault.InvalidArgument:
		return err
	case err != nil:
		return transient{err}
	}
	return n.switchTo(&now)
}
