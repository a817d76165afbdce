package node

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/shard/cluster"
)

// How long a stopping node waits to transfer its leaderships, and for the cluster to record that it
// has left.
const (
	handOverTimeout = 3 * time.Second
	leaveTimeout    = 2 * time.Second
)

// handOver transfers leadership to other nodes while this one still serves, so that clients see no
// interruption.
func (n *Node) handOver(ctx context.Context) {
	if n.core == nil || !n.clustered {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, handOverTimeout)
	defer cancel()
	if err := n.core.Shards.HandOver(ctx); err != nil {
		n.log.Warn("leadership transfer failed; some shards must wait for an election",
			"error", err)
	}
}

// leave notifies the cluster that this node is shutting down.
func (n *Node) leave(ctx context.Context) {
	if n.core == nil || n.core.Cluster == nil || !n.clustered {
		return
	}
	select {
	case <-n.core.Cluster.Done():
		if errors.Is(n.core.Cluster.Err(), cluster.ErrWentBack) {
			return // it may have no part in the cluster yet, and is back in a moment
		}
	default:
	}
	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()
	if err := n.core.Cluster.Leave(ctx); err != nil {
		n.log.Warn("failed to notify the cluster of the shutdown", "error", err)
	}
}

// Stop shuts the node down and releases its ports and files. It waits for clients and peers until
// shutdown_timeout has passed or ctx ends. Later calls do nothing.
//
// Writes waiting for disk space are abandoned first, because they could block forever. The node
// then drains, and keeps leading its shards and matches meanwhile. The record tables close after
// the shards, because the shards archive messages to those tables.
func (n *Node) Stop(ctx context.Context) error {
	n.space.GiveUp()
	n.lifecycle.Lock()
	defer n.lifecycle.Unlock()
	if n.stopping.Swap(true) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, n.stopPlan().peers)
	defer cancel()
	if n.edge != nil {
		n.drain(ctx)
	}
	n.scripts.Close()
	n.stopBackground()
	n.background.Wait()
	if n.outbox != nil {
		n.outbox.Close()
	}
	n.drained.Store(true)
	n.handOver(ctx)
	n.matches.Close(ctx)
	var errs []error
	if n.admin != nil {
		errs = append(errs, n.admin.Shutdown(ctx))
	}
	if n.stores != nil {
		n.stores.Close()
	}
	if n.indexes != nil {
		n.indexes.Close()
	}
	n.history.Stop(ctx)
	n.space.Close()
	n.stateLimits.close()
	n.leave(ctx)
	if n.core != nil {
		errs = append(errs, ignoreAbandoned(n.core.Close()))
	}
	if n.mesh != nil {
		n.mesh.Close()
	}
	if n.records != nil {
		errs = append(errs, ignoreAbandoned(n.records.Close()))
	}
	if n.database != nil {
		n.database.Close()
	}
	if n.gameDatabase != nil {
		n.gameDatabase.Close()
	}
	if n.social != nil {
		n.social.Close()
	}
	n.events.close()
	n.memory.Close() // last, so that the memory limit also covers the shutdown
	return errors.Join(errs...)
}
