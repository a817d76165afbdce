package forward

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/shard/peer"
)

// This file has the calls with which two gateways move a session; see netio.Cluster. They are rare,
// so their bodies are JSON.
//
// They rely on the mesh, which sends all channels and replies to a node through one queue. A call
// therefore arrives behind the caller's earlier pushes, signals and match inputs, and its reply
// behind the callee's.

// TapsMax is how many requests for taps may be in force on a node.
const TapsMax = 1 << 16

// tapRequest is the body of a tapStreams call. Its reply is a tapReply.
type tapRequest struct {
	Keys  [][]byte
	Lasts time.Duration
}

// tapReply lists the nodes with members on each stream, or nil if another node leads its slot.
type tapReply [][]uint32

// gatewayHandler answers a gateway on another node. It may retain the question, but must not block.
type gatewayHandler = func(question []byte, answer func([]byte))

// OtherLeader returns the node that leads a stream's slot. It returns 0 if that is this node or is
// unknown.
func (f *Forwarder) OtherLeader(key []byte) uint32 {
	leader := f.options.Leader(grid.SlotOf(key))
	if leader == f.self {
		return 0
	}
	return leader
}

// IsSpread reports whether a stream has members both on this node and on others.
func (f *Forwarder) IsSpread(key []byte) bool {
	var room [16]uint32
	return len(f.sets.of(key, room[:0])) > 0
}

// ServeGateways sets the handler of other nodes' AskGateway.
func (f *Forwarder) ServeGateways(h gatewayHandler) { f.gateway.Store(&h) }

// AskGateway returns the answer of another node's gateway, which is empty if it has no handler.
func (f *Forwarder) AskGateway(
	ctx context.Context, node uint32, question []byte,
) ([]byte, error) {
	answers := make(chan []byte, 1)
	body := append([]byte{askGateway}, question...)
	err := f.callAll(ctx, []uint32{node}, body, func(answer []byte) error {
		answers <- slices.Clone(answer)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return <-answers, nil
}

// Barrier waits until all connected nodes have received what this node has sent them so far, and
// until this node has received what they have sent.
func (f *Forwarder) Barrier(ctx context.Context) error {
	// The call is a message without pushes. Only its place in the queue matters.
	return f.callAll(ctx, f.connected(), []byte{push}, func([]byte) error { return nil })
}

// Tap makes all connected nodes number the messages of some streams for a while, and send them to
// this node too. It is also a Barrier.
func (f *Forwarder) Tap(ctx context.Context, keys [][]byte, lasts time.Duration) error {
	r := tapRequest{keys, lasts}
	noteMembers := func(reply tapReply) error {
		if len(reply) != len(keys) {
			return errTapRefused
		}
		for i, nodes := range reply {
			if len(nodes) > 0 {
				f.taps.noteMembers(keys[i], nodes)
			}
		}
		return nil
	}
	if err := noteMembers(f.beginTap(f.self, r)); err != nil {
		return err
	}
	body, _ := json.Marshal(r) // cannot fail
	body = append([]byte{tapStreams}, body...)
	return f.callAll(ctx, f.connected(), body, func(answer []byte) error {
		var reply tapReply
		if json.Unmarshal(answer, &reply) != nil {
			return errTapRefused
		}
		return noteMembers(reply)
	})
}

var errTapRefused = errors.New("a node has refused to tap a stream")

// beginTap serves a node's request. It returns nil if it refuses.
func (f *Forwarder) beginTap(node uint32, r tapRequest) tapReply {
	isBad := func(key []byte) bool { return grid.CheckKey(key) != nil }
	if f.taps.count.Load() >= TapsMax || slices.ContainsFunc(r.Keys, isBad) {
		return nil
	}
	f.taps.change(node, r.Keys, 1)
	f.options.Clock.AfterFunc(r.Lasts, func() { f.taps.change(node, r.Keys, -1) })
	reply := make(tapReply, len(r.Keys))
	for i, key := range r.Keys {
		slot := grid.SlotOfStream(key, true)
		if f.options.Leader(slot) == f.self {
			reply[i] = f.options.State.Nodes(slot, key, nil)
		}
	}
	return reply
}

// takeMoveCall serves a call from Tap or AskGateway, and reports whether the message was one.
func (f *Forwarder) takeMoveCall(from grid.Origin, body []byte, answer func([]byte)) bool {
	if from == 0 || answer == nil || len(body) == 0 {
		return false
	}
	switch body[0] {
	case tapStreams:
		var r tapRequest
		if json.Unmarshal(body[1:], &r) != nil {
			return false
		}
		reply, _ := json.Marshal(f.beginTap(from.Node(), r)) // cannot fail
		answer(reply)
	case askGateway:
		h := f.gateway.Load()
		if h == nil {
			answer(nil)
		} else {
			(*h)(slices.Clone(body[1:]), answer)
		}
	default:
		return false
	}
	return true
}

func (f *Forwarder) connected() []uint32 { return f.statuses.At(0).appendPeers(nil) }

// callAll calls some nodes at once, and waits for all of them. The check runs as each answer
// arrives, so it is in order with that node's pushes.
func (f *Forwarder) callAll(
	ctx context.Context, nodes []uint32, body []byte, check func(answer []byte) error,
) error {
	outcomes := make(chan error, len(nodes))
	for _, node := range nodes {
		f.options.Peers.Call(node, peer.Relays, slices.Clone(body), func(b []byte, err error) {
			if err == nil {
				err = check(b)
			}
			if err != nil {
				err = fmt.Errorf("call node %d: %w", node, err)
			}
			outcomes <- err
		})
	}
	var failure error
	for range nodes {
		select {
		case err := <-outcomes:
			failure = errors.Join(failure, err)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return failure
}
