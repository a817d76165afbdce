package node

import (
	"context"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/deploy"
	"github.com/thronggrid/throng/netio/admin/develop"
)

// developView implements develop.Cluster.
type developView struct{ node *Node }

var _ develop.Cluster = developView{}

func (v developView) Functions(ctx context.Context) (map[uint32][]script.FunctionStats, []uint32) {
	return gather[[]script.FunctionStats](ctx, v.node, topicFunctions, nil)
}

func (v developView) Jobs(ctx context.Context) (map[uint32][]deploy.JobStats, []uint32) {
	return gather[[]deploy.JobStats](ctx, v.node, topicJobs, nil)
}

func (v developView) Logs(
	ctx context.Context, q develop.LogQuery,
) (map[uint32]develop.LogBatch, []uint32) {
	return gather[develop.LogBatch](ctx, v.node, topicLogs, q)
}

func (n *Node) readScriptLog(q develop.LogQuery) develop.LogBatch {
	return n.scriptLog.Read(n.core.Cluster.Number(), q)
}
