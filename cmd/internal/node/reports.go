package node

import (
	"context"
	"encoding/json"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/game/decision"
)

// The topics of reports. A report is data that only one node has, which the admin API collects from
// all nodes.
const (
	topicTraffic   = "traffic"
	topicSettings  = "settings"
	topicFunctions = "functions"
	topicJobs      = "jobs"
	topicLogs      = "logs"
	topicGate      = "gate"
	topicBuild     = "build"
	topicMoves     = "moves"     // the progress of a reshard
	topicSlots     = "slots"     // the size of each slot
	topicDatabase  = "database"  // the cluster's choice of a database server
	topicLoss      = "loss"      // a message that the database has gone back in time
	topicStopped   = "stopped"   // the jobs that a rollback has stopped
	topicMatches   = "matches"   // the matches that run given versions of the modules
	topicVersion   = "version"   // a page of the matches that run one version
	topicOutdated  = "outdated"  // the matches that run other files than the active ones
	topicTouches   = "touches"   // how far the modules' writes are recorded
	topicGaps      = "gaps"      // the periods that a node cannot read
	topicCopies    = "copies"    // which of the given periods it can read
	topicGo        = "go"        // a message for the Go module
	topicUnsettled = "unsettled" // a page of the unsettled matches
	topicDecisions = "decisions" // whether a decision of staff waits in the audit backlog
)

// report answers a call of gather on any node. It must not block.
func (n *Node) report(topic string, request []byte) ([]byte, error) {
	switch { // InitModule may already be waiting for a fleet's answer
	case topic == topicGo && n.goModule != nil:
		return []byte("{}"), n.goModule.Receive(request)
	case topic == topicBuild && (n.goModule != nil || n.ready.Load()):
		return json.Marshal(n.build())
	case topic == topicDatabase:
		return serveReport(request, n.history.Answer)
	case topic == topicLoss:
		return serveReport(request, n.noteLoss)
	case !n.ready.Load():
		return nil, n.errNotReady()
	}
	switch topic {
	case topicTraffic:
		return serveReport(request, n.traffic.After)
	case topicSettings:
		return serveReport(request, n.settings)
	case topicFunctions:
		return json.Marshal(n.scripts.Functions())
	case topicJobs:
		return json.Marshal(n.scripts.Jobs())
	case topicStopped:
		return json.Marshal(n.scripts.TakeStoppedJobs())
	case topicMatches:
		return serveReport(request, n.matchesOfVersions)
	case topicVersion:
		return serveReport(request, n.ownMatches)
	case topicUnsettled:
		return serveReport(request, n.ownUnsettled)
	case topicOutdated:
		return json.Marshal(n.outdatedMatches())
	case topicGate:
		return json.Marshal(n.gateState())
	case topicMoves:
		return json.Marshal(n.movesReport())
	case topicSlots:
		return json.Marshal(n.slotSizes())
	case topicTouches:
		return serveReport(request, n.touchesReport)
	case topicDecisions:
		return json.Marshal(n.guard.HasDelayed(decision.IsDecision))
	case topicGaps:
		return json.Marshal(n.gapsReport())
	case topicCopies:
		return serveReport(request, n.copiesReport)
	case topicLogs:
		return serveReport(request, n.readScriptLog)
	}
	return nil, fault.New(fault.Unimplemented, "this node has no report %.64q", topic)
}

func serveReport[Q, R any](request []byte, serve func(Q) R) ([]byte, error) {
	var q Q
	if err := json.Unmarshal(request, &q); err != nil {
		return nil, fault.New(fault.InvalidArgument, "decode the request for a report: %v", err)
	}
	return json.Marshal(serve(q))
}

// gather returns the report of each live node by node number, and the nodes that did not send one.
// The node must have joined, and the request must be encodable as JSON.
func gather[R any](
	ctx context.Context, n *Node, topic string, request any,
) (reports map[uint32]R, missing []uint32) {
	body, _ := json.Marshal(request)
	reports = map[uint32]R{}
	for _, r := range n.core.Cluster.Gather(ctx, topic, body) {
		var report R
		if r.Err != nil || json.Unmarshal(r.Body, &report) != nil {
			missing = append(missing, r.Node)
		} else {
			reports[r.Node] = report
		}
	}
	return reports, missing
}
