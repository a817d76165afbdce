package assembly

import (
	"context"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/migrate"
)

// topicWrites is the report that paces migrations. The reply is [all writes, slow writes].
const topicWrites = "writes"

type (
	// MoveProgress describes the slots that one node has yet to send.
	MoveProgress = migrate.Progress
	// MoveFailure describes the failed attempts to move one slot.
	MoveFailure = migrate.Failure
)

// MoveProgress returns this node's part of the running reshard. Call it after Join.
func (n *Node) MoveProgress() MoveProgress { return n.mover.Load().Progress() }

// FailingMoves returns the moves from this node that keep failing. Call it after Join.
func (n *Node) FailingMoves() []MoveFailure { return n.mover.Load().Failing() }

// reporter is the type of cluster.Options.Report.
type reporter = func(topic string, request []byte) ([]byte, error)

// reportOwn returns a reporter that answers this package's topics, and passes others to next.
func (n *Node) reportOwn(next reporter) reporter {
	return func(topic string, request []byte) ([]byte, error) {
		if m := n.mover.Load(); topic == topicWrites && m != nil {
			w := m.Writes()
			return pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, 2), w.All), w.Slow), nil
		}
		if topic == topicRoom {
			return appendRoom(nil, n.Shards.Room()), nil
		}
		if topic == topicFiles {
			return n.takeOffer(request)
		}
		if topic == topicHistory {
			return n.reportHistory(), nil
		}
		if next == nil {
			return nil, fault.New(fault.Unimplemented, "this node has no report %.64q", topic)
		}
		return next(topic, request)
	}
}

// surveyWrites implements migrate.Options.Survey.
func (n *Node) surveyWrites(ctx context.Context) (all map[uint32]migrate.Writes, complete bool) {
	reports := n.Cluster.Gather(ctx, topicWrites, nil)
	all = make(map[uint32]migrate.Writes)
	for _, r := range reports {
		in := pack.NewCursor(r.Body)
		more := in.Fields(2)
		w := migrate.Writes{All: in.Uint(), Slow: in.Uint()}
		err := in.End(more)
		if r.Err == nil && err == nil {
			all[r.Node] = w
		}
	}
	return all, len(all) == len(reports)
}
