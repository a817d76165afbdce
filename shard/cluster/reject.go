package cluster

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/peer"
)

// keyRejected is the setting that records why the cluster permanently rejected this data directory.
// The cluster recognizes a stale copy of a directory by its low incarnation number, but every
// restart raises that number. Without this setting, the copy would be accepted after enough
// restarts.
const keyRejected = "outcast"

// checkRejected returns an error if the cluster has permanently rejected this data directory.
func (n *Node) checkRejected() error {
	why, err := n.host.Setting(keyRejected)
	if err == nil && why != nil {
		err = fmt.Errorf("the cluster has permanently rejected this data directory: %s", why)
	}
	return err
}

// reject records that the cluster has permanently rejected this data directory, and stops the node.
func (n *Node) reject(why error) {
	if err := n.host.PutSetting(keyRejected, []byte(why.Error())); err != nil {
		why = errors.Join(why, err)
	}
	n.end(why)
}

// nodeChanged handles peer connection events. If two processes claim this node's number, the
// process that is registered with the meta group keeps running and the other stops.
func (n *Node) nodeChanged(e peer.Event) {
	switch {
	case e.State != peer.Refused:
		n.connections.note(e, n.clock.Micros())
		n.noteExit(e)
	case e.Why.Reason == peer.LeftBehind || !n.liveness.registered.Load():
		n.noteRejected(e.Why)
	}
}

// superseded reports whether err means that the meta group has registered a conflicting or newer
// incarnation of this node.
func superseded(err error) bool {
	var f *fault.Error
	return errors.As(err, &f) && f.Code == fault.Aborted && !f.Unknown
}

// noteRejected reports that the cluster has permanently rejected this node. The heartbeat goroutine
// then stores the reason and stops the node.
func (n *Node) noteRejected(why error) { chans.TrySend(n.rejected, why) }
