package host

import (
	"cmp"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
)

const (
	// Dropping outbox receipts costs two writes to every slot, so it is done rarely: when this node
	// holds receiptsMany receipts, or after receiptChecks consecutive checks (an hour by default)
	// have found at least one.
	receiptsMany  = 2 * grid.Slots
	receiptChecks = 120
	// settleAtOnce is the number of slot.KindSettle commands in flight.
	settleAtOnce = 512
)

// dropReceipts periodically makes all slots delete their old outbox receipts, which they keep to
// detect duplicate messages (see slot.KindSettle). It runs until the node stops, but acts only
// while this node leads slot 0. Concurrent or interrupted cleanups are harmless.
func (h *Host) dropReceipts() {
	results := make(chan *grid.Outcomes, settleAtOnce)
	var client grid.ShardClient
	for checks := 0; clock.Wait(h.clock, h.options.SwapAfter/swapSweeps, h.stop); {
		receipts := 0
		for _, g := range h.Groups() {
			receipts += g.machine.Receipts()
		}
		if checks++; receipts == 0 {
			checks = 0
		}
		due := receipts >= receiptsMany || checks >= receiptChecks
		if !due || h.leader(0) == nil {
			continue
		}
		checks = 0
		if client == nil {
			client = h.openCluster(func(o *grid.Outcomes) { results <- o })
		}
		floor, err := h.settleSlots(client, results, 0)
		if err == nil {
			_, err = h.settleSlots(client, results, floor)
		}
		h.options.Logger.Debug("dropping outbox receipts has ended", "error", err)
	}
}

// settleSlots makes every slot drop its receipts for outbox messages numbered up to floor. It
// returns the highest floor that is safe to use next: all slots have delivered their messages up to
// that number.
func (h *Host) settleSlots(
	client grid.ShardClient, results <-chan *grid.Outcomes, floor uint64,
) (lowest uint64, err error) {
	lowest = math.MaxUint64
	body := slot.AppendSettle(nil, floor)
	for next := grid.Slot(0); next < grid.Slots && err == nil; {
		waiting := 0
		for ; waiting < settleAtOnce && err == nil; next++ {
			ref := grid.Ref{Kind: slot.KindSettle, Slot: next}
			if err = client.Write(next, ref.Kind, grid.RequestID{}, body, ref); err == nil {
				waiting++
			}
		}
		for client.Flush(); waiting > 0; {
			select {
			case o := <-results:
				settled, failed := lowestSettled(o)
				lowest, err = min(lowest, settled), cmp.Or(err, failed)
				waiting -= len(o.Refs)
				o.Release()
			case <-h.stop:
				return 0, errNotServing
			}
		}
	}
	return lowest, err
}

func lowestSettled(o *grid.Outcomes) (lowest uint64, err error) {
	lowest, err = math.MaxUint64, o.Err
	for i := 0; i < len(o.Refs) && err == nil; i++ {
		_, reply := o.Body(i)
		settled, malformed := slot.ReadSettle(reply)
		lowest, err = min(lowest, settled), cmp.Or(outcomeOf(o, i), malformed)
	}
	return lowest, err
}
