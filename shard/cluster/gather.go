package cluster

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// Report is one node's reply to Gather.
type Report struct {
	Node uint32
	Body []byte
	Err  error // set if the node is unreachable or rejected the request
}

// Gather calls Options.Report on every live node, including this one, and returns the replies in
// node order. It waits at most surveyTimeout, and works without a meta leader.
func (n *Node) Gather(ctx context.Context, topic string, request []byte) []Report {
	return n.gather(ctx, func(uint32) bool { return true }, topic, request)
}

// GatherFrom is like Gather, but asks only the given nodes.
func (n *Node) GatherFrom(
	ctx context.Context, nodes []uint32, topic string, request []byte,
) []Report {
	chosen := func(node uint32) bool { return slices.Contains(nodes, node) }
	return n.gather(ctx, chosen, topic, request)
}

func (n *Node) gather(
	ctx context.Context, chosen func(node uint32) bool, topic string, request []byte,
) []Report {
	var reports []Report
	for _, node := range n.meta.Topology().Nodes {
		isLive := node.State == meta.Live || node.Number == n.self.number
		if isLive && chosen(node.Number) {
			reports = append(reports, Report{Node: node.Number})
		}
	}
	r := &reportRequest{topic, request}
	errs := n.collect(ctx, len(reports), surveyTimeout,
		func(i int, answered peer.Done) { n.call(reports[i].Node, encode(r), answered) },
		func(i int, reply []byte) error {
			reports[i].Body = reply
			return nil
		})
	for i, err := range errs {
		reports[i].Err = err
	}
	return reports
}

//codec:generate request read=.read kind=aboutReport
type reportRequest struct {
	topic   string
	request []byte
}

func (n *Node) takeReport(r reportRequest, answer func([]byte)) {
	if n.options.Report == nil {
		answer(refused(fault.New(fault.InvalidArgument, "this node has no report %.64q", r.topic)))
		return
	}
	go func() { // a large report must not delay the heartbeats on the same connection
		if body, err := n.options.Report(r.topic, r.request); err != nil {
			answer(refused(err))
		} else {
			answer(done(body))
		}
	}()
}
