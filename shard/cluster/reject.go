package cluster

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// keyRejected is the setting that records why the cluster permanently rejected this data directory.
// Without it, a copy would take over its node as soon as the original stops for a moment.
const keyRejected = "outcast"

var errLeftBehind = fault.New(fault.Aborted, "the cluster was recovered by force without this "+
	"node: keep its data directory aside, and join again with an empty one")

func errTwin(node uint32) error {
	return fmt.Errorf("two processes run as node %d, on copies of one data directory: stop this "+
		"one, or let it join with an empty data directory", node)
}

// checkRejected returns an error if the cluster has permanently rejected this data directory.
func (n *Node) checkRejected() error {
	why, err := n.host.Setting(keyRejected)
	if err == nil && why != nil {
		err = fmt.Errorf("the cluster has permanently rejected this data directory: %s", why)
	}
	return err
}

// reject records that the cluster has permanently rejected this data directory, and returns the
// error with which the node must stop.
func (n *Node) reject(why error) error {
	if err := n.host.PutSetting(keyRejected, []byte(why.Error())); err != nil {
		return errors.Join(why, err)
	}
	return why
}

// nodeChanged handles peer connection events. If two processes claim this node's number, the
// process that is registered with the meta group keeps running. The other one is an old copy.
func (n *Node) nodeChanged(e peer.Event) {
	switch {
	case e.State != peer.Refused:
		n.connections.note(e, n.clock.Micros())
		n.noteExit(e)
		if e.State == peer.Up { // the other node cannot vote with this one before that
			n.poll(e.Node.Node())
		}
	case e.Why.Reason == peer.LeftBehind:
		chans.TrySend(n.rejected, error(e.Why))
	case !n.liveness.registered.Load():
		n.noteBehind(false)
	}
}

// superseded reports whether err means that the meta group has registered a conflicting or newer
// incarnation of this node.
func superseded(err error) bool {
	var f *fault.Error
	return errors.As(err, &f) && f.Code == fault.Aborted && !f.Unknown
}
