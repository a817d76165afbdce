package node

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/cluster"
	"github.com/thronggrid/throng/shard/host"
)

var errNoCluster = fault.New(fault.FailedPrecondition,
	"the node is not part of a cluster: there is nothing to recover by force")

// planRecovery computes the plan for a forced recovery. It also works while the node's startup is
// waiting for the lost nodes.
func (n *Node) planRecovery(ctx context.Context) (*admin.Loss, error) {
	c := n.member.Load()
	if c == nil || !n.clustered {
		return nil, errNoCluster
	}
	l, err := c.Loss(ctx)
	if err != nil {
		return nil, err
	}
	return lossOf(l), nil
}

// startRecovery starts a forced recovery with the surviving nodes.
func (n *Node) startRecovery(ctx context.Context, plan string) error {
	c := n.member.Load()
	if c == nil || !n.clustered {
		return errNoCluster
	}
	number, err := strconv.ParseUint(plan, 16, 64)
	if err != nil {
		return fault.New(fault.InvalidArgument,
			"the plan parameter must be the plan returned by GET /admin/recover")
	}
	return c.Recover(ctx, number)
}

func lossOf(l *cluster.Loss) *admin.Loss {
	out := &admin.Loss{Plan: strconv.FormatUint(l.Plan, 16), Recoveries: l.Recoveries,
		Pending: l.Pending, Asked: l.Asked, Survivors: l.Survivors, Unsure: l.Unsure,
		Lost: []admin.LostNode{}, Groups: []admin.LostGroup{}}
	if l.Refusal != nil {
		out.Refusal = l.Refusal.Error()
		if f, ok := errors.AsType[*fault.Error](l.Refusal); ok {
			out.Refusal = f.Message
		}
	}
	for _, n := range l.Lost {
		out.Lost = append(out.Lost,
			admin.LostNode{Node: n.Number, Peer: n.Address, Silent: n.Silent.Seconds()})
	}
	for _, g := range l.Groups {
		at := admin.LostGroup{Group: fmt.Sprint(g.Group), Voters: g.Voters, From: g.From,
			Term: g.Term, Index: g.Index}
		if g.Group == host.MetaGroup {
			at.Group = "meta"
		}
		if g.At != 0 {
			at.Newest = new(time.UnixMicro(g.At).UTC())
		}
		out.Groups = append(out.Groups, at)
	}
	return out
}
