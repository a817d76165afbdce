package cluster

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// transfers queues the leadership transfers that this node has been asked to make.
type transfers struct {
	wake chan struct{}

	mu  sync.Mutex
	all map[int]transfer // latest request per group
}

func (o *transfers) add(t transfer) {
	o.mu.Lock()
	if o.all == nil {
		o.all = make(map[int]transfer)
	}
	o.all[t.group] = t
	o.mu.Unlock()
	chans.Wake(o.wake)
}

func (o *transfers) take() map[int]transfer {
	o.mu.Lock()
	defer o.mu.Unlock()
	all := o.all
	o.all = nil
	return all
}

const (
	// Transfer checks for the new leader at intervals of transferEvery, resends its request after
	// every transferAgain checks, and gives up after transferWait and the time for the syncs.
	transferWait  = 5 * time.Second
	transferEvery = 20 * time.Millisecond
	transferAgain = 25
)

// Transfer moves a shard's leadership to the given node and waits until it leads.
func (n *Node) Transfer(ctx context.Context, number int, to uint32) error {
	t := n.meta.Topology()
	if number >= len(t.Shards) || !slices.Contains(t.Shards[number].Voters, to) {
		return fault.New(fault.FailedPrecondition, "node %d has no replica of shard %d that could "+
			"lead it", to, number)
	}
	late := n.after(transferWait + n.timeForSyncs(electionSyncs))
	defer late.stop()
	for look := 0; n.options.Leader(number) != to; look++ {
		if from := n.options.Leader(number); from != 0 && look%transferAgain == 0 {
			order := transfer{group: number, to: to}
			n.call(from, encode(&order), func([]byte, error) {})
		}
		select {
		case <-late.c:
			return fault.New(fault.Unavailable, "node %d does not lead shard %d yet: its replica "+
				"may be behind", to, number)
		default:
		}
		if err := clock.Sleep(ctx, n.clock, transferEvery); err != nil {
			return err
		}
	}
	return nil
}

// runTransfers starts the queued leadership transfers. It does not retry failures, because the
// requester resends any transfer that is still needed.
func (n *Node) runTransfers() {
	for _, t := range n.transfers.take() {
		if s, ok := n.host.Status(t.group); !ok || !s.Serves || t.term != 0 && s.Term != t.term {
			continue
		}
		// Only the transfers that balance leaders name a term.
		if may := n.options.MayBalance; t.term != 0 && may != nil && !may(t.group) {
			continue
		}
		n.running.Go(func() {
			if err := n.host.Transfer(t.group, t.to); err != nil {
				n.log.Debug("leadership transfer failed", "shard", t.group, "to", t.to,
					"error", err)
			}
		})
	}
}
