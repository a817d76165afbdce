package node

import (
	"context"
	"time"

	"github.com/thronggrid/throng/durable/spool"
	"github.com/thronggrid/throng/grid/account/deletions"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
	"github.com/thronggrid/throng/grid/record"
)

const (
	// abandonedAfter is the age at which a kept event is discarded if its receiver is no longer
	// configured. It is long, so that a start with missing settings loses nothing.
	abandonedAfter = 30 * 24 * time.Hour
	discardEvery   = time.Hour
)

// relays holds each receiver's relays, one for each queue of kept events.
type relays map[event.Receivers][]*relay.Relay

// waiting returns the number of a receiver's kept events, and the age of the oldest.
func (all *relays) waiting(to event.Receivers) (total int64, oldest time.Duration) {
	if all == nil {
		return 0, 0
	}
	for _, r := range (*all)[to] {
		count, age := r.Waiting()
		total += count
		oldest = max(oldest, age)
	}
	return total, oldest
}

// startRelays delivers kept events until ctx ends. records is nil without record tables.
func (n *Node) startRelays(ctx context.Context, records record.Store) {
	queues := []relay.Queue{deletions.Queue{Calls: n.calls}}
	if records != nil {
		queues = append(queues, relay.Table{Records: records})
	}
	all := relays{}
	for _, to := range n.events.outlets {
		for _, queue := range queues {
			r := relay.New(relay.Options{Queue: queue, To: to.receiver, Send: to.Send,
				BatchBytesMax: spool.BatchBytesMax, Leads: n.leadsKeptEvents, Clock: n.clock,
				Logger: n.log.With("to", receiverName(to.receiver))})
			all[to.receiver] = append(all[to.receiver], r)
			n.background.Go(func() { r.Run(ctx) })
		}
	}
	n.events.relays.Store(&all)
	n.background.Go(func() {
		for clock.Sleep(ctx, n.clock, discardEvery) == nil {
			if n.leadsKeptEvents() {
				n.discardAbandoned(ctx, queues)
			}
		}
	})
}

func (n *Node) leadsKeptEvents() bool { return n.core.LeadsSlot(deletions.Home()) }

// discardAbandoned removes the old kept events of the receivers that this node does not have. They
// would otherwise link deleted players to their purchases forever.
func (n *Node) discardAbandoned(ctx context.Context, queues []relay.Queue) {
	before := n.clock.Micros() - abandonedAfter.Microseconds()
	for to := range (allReceivers &^ n.events.receivers).All() {
		log := n.log.With("to", receiverName(to))
		for _, queue := range queues {
			count, err := relay.Discard(ctx, queue, to, before)
			if count > 0 {
				log.Warn("discarded old events for a receiver that is no longer configured",
					"events", count)
			}
			if err != nil && ctx.Err() == nil {
				log.Warn("discarding old events failed, and is retried", "error", err)
			}
		}
	}
}
