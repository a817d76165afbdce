package cluster

import "github.com/thronggrid/throng/grid/core/clock"

// InContact reports whether it is certain that the cluster has not declared this node dead. Unlike
// Options.Isolate, it is already right at the moment when a paused process resumes. After a
// large jump of the clock, which may have been a sleep, it is false until the next heartbeat.
func (n *Node) InContact() bool {
	silent := micros(clock.Latest(n.clock) - n.liveness.confirmed.Load())
	return n.self.alone || silent < n.options.DeadAfter*3/4
}
