package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

const (
	// joinPause is how long a joining node waits to retry after all addresses have failed.
	joinPause = 500 * time.Millisecond
	// joinTimeout is how long a joining node waits for a reply from one address.
	joinTimeout = 15 * time.Second
)

// joinReply is the reply to a node that asks to join the cluster.
//
//codec:generate append=.append decode=.decode required=4
type joinReply struct {
	cluster grid.ID
	number  uint32
	peers   []peer.Node `codec:"peers"`
	// generation identifies the cluster's latest forced recovery.
	generation uint32
	rollback   host.Rollback `codec:"inline"` // the cluster's latest one
}

// joinReply builds the reply to a joining node from the result of the meta.Join command.
func (n *Node) joinReply(answer []byte) []byte {
	reply, _, again, err := answerOf(answer)
	if again || err != nil {
		return answer
	}
	var r meta.Reply
	if err := r.Decode(reply); err != nil {
		return refused(err)
	}
	t := n.meta.Topology()
	w := joinReply{cluster: t.Cluster, number: r.Number, peers: nodesOf(t, r.Number),
		generation: n.self.generation, rollback: *n.witnesses.rollback.Load()}
	return done(w.append(nil))
}

// join tries the Join addresses in a loop until one assigns a node number or the request is
// permanently rejected. With Bootstrap, it creates the cluster if all the other nodes are new. A
// node that does not answer may have a cluster, so it is waited for.
func (n *Node) join(ctx context.Context) error {
	r := meta.Join{Profile: n.profile()}
	command := encode(&joinRequest{command: r.Append(nil), expected: n.options.Expected,
		goModule: n.options.GoModule})
	for {
		refusals, reasons := 0, []string{}
		allNew := true
		for _, address := range n.options.Join {
			if n.options.Bootstrap && address == n.options.Addresses.Peer {
				continue
			}
			w, err := n.askToJoin(ctx, address, command)
			switch {
			case err == nil:
				return n.joined(w)
			case ctx.Err() != nil:
				return fmt.Errorf("join the cluster: %w", context.Cause(ctx))
			case isPermanent(err):
				return fmt.Errorf("join the cluster at %s: %w", address, err)
			case isFinalRefusal(err):
				if refusals++; refusals == len(n.options.Join) {
					return fmt.Errorf("join the cluster at %s: %w", address, err)
				}
			}
			allNew = allNew && isNew(err)
			reasons = append(reasons, address+": "+err.Error())
			if n.liveness.logged.first(address + err.Error()) {
				n.log.Warn("the cluster cannot be joined yet; retrying",
					"address", address, "error", err)
			}
		}
		reason := "the cluster cannot be joined yet at " + strings.Join(reasons, "; at ")
		if n.options.Bootstrap && allNew {
			err := n.checkNew(ctx)
			if err == nil {
				return n.createCluster()
			}
			reason = n.explainNotNew(err)
		}
		n.waits(reason)
		if err := clock.Sleep(ctx, n.clock, joinPause); err != nil {
			return fmt.Errorf("join the cluster: %w", err)
		}
	}
}

// awaitNew returns the result of Options.CheckNew, once that is known. A node without Join has no
// other cluster to wait for.
func (n *Node) awaitNew(ctx context.Context) error {
	for {
		err := n.checkNew(ctx)
		if fault.CodeOf(err) != fault.Unavailable {
			return err
		}
		n.waits(n.explainNotNew(err))
		if err := clock.Sleep(ctx, n.clock, joinPause); err != nil {
			return fmt.Errorf("create the cluster: %w", err)
		}
	}
}

// explainNotNew logs an error of Options.CheckNew once, and returns it as a reason to wait.
func (n *Node) explainNotNew(err error) string {
	reason := "the cluster cannot be created yet: " + err.Error()
	if n.liveness.logged.first(reason) {
		n.log.Warn("the cluster cannot be created yet; retrying", "error", err)
	}
	return reason
}

func (n *Node) checkNew(ctx context.Context) error {
	if n.options.CheckNew == nil {
		return nil
	}
	return n.options.CheckNew(ctx)
}

// isNew reports whether err is the answer of a node that is in no cluster yet.
func isNew(err error) bool {
	r, ok := errors.AsType[*peer.Refusal](err)
	return ok && r.Reason == peer.NotJoined
}

// isFinalRefusal reports whether err is a refused peer connection that retrying cannot fix without
// a configuration change. One example is a node that dials its own address.
func isFinalRefusal(err error) bool {
	var r *peer.Refusal
	return errors.As(err, &r) && (r.Final() || r.Reason == peer.Itself)
}

func (n *Node) askToJoin(ctx context.Context, address string, command []byte) (*joinReply, error) {
	type result struct {
		w   *joinReply
		err error
	}
	answered := make(chan result, 1)
	n.peers.Ask(address, peer.Members, append([]byte(nil), command...),
		func(answer []byte, err error) {
			var w joinReply
			if err == nil {
				var body []byte
				var again bool
				if body, _, again, err = answerOf(answer); again {
					err = errNoLeader
				}
				if err == nil {
					err = parse("the join reply", body, w.decode)
				}
			}
			chans.TrySend(answered, result{&w, err})
		})
	late := n.after(joinTimeout)
	defer late.stop()
	select {
	case r := <-answered:
		return r.w, r.err
	case <-late.c:
		return nil, fault.New(fault.Unavailable, "it does not answer")
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// joined stores the cluster ID and node number that this node received on joining.
func (n *Node) joined(w *joinReply) error {
	n.self.cluster, n.self.number, n.self.peers = w.cluster, w.number, w.peers
	n.self.generation = w.generation
	n.log.Info("joined the cluster", "node", w.number, "cluster", w.cluster.String())
	n.witnesses.rollback.Store(&w.rollback)
	return errors.Join(n.host.RecordRollback(w.rollback), n.storeMembership())
}
