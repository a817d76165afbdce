package authoritative

import (
	"context"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
)

// Save stores the state of the matches on every node that is stopping, with the inputs that they
// have received. A stopping node calls it with all nodes once its players have left, and while the
// shards still work. If the whole cluster stops, the last call thus stores the last input.
func (h *Host) Save(ctx context.Context, nodes []uint32) {
	h.isStopping.Store(true) // first, so that of two nodes, at least one finds the other stopping
	ctx, cancel := context.WithTimeout(ctx, stopMax)
	defer cancel()
	for h.detours.exist() { // their inputs have not reached a match yet
		if !h.pause(ctx, retryDelay) {
			return
		}
	}
	_ = call.Each(len(nodes), func(i int) error {
		// After an error, the node's matches still have their regular checkpoints.
		_, _ = h.ask(ctx, nodes[i], newMessage(askSave, grid.ID{}, 0))
		return nil
	})
}

// takeSaveRequest answers askSave. The matches of a node that keeps running need no checkpoint.
func (h *Host) takeSaveRequest(done answer) {
	if !h.isStopping.Load() {
		done(nil, nil)
		return
	}
	started := h.inBackground(func() {
		h.saveAll()
		done(nil, nil)
	})
	if !started {
		done(nil, errElsewhere)
	}
}

func (h *Host) saveAll() {
	var pending sync.WaitGroup
	// A match that refuses has ended or moved.
	r := request{do: (*loop).saveForStop, reads: true, done: func([]byte, error) { pending.Done() }}
	for _, l := range h.loopsOf(grid.EverySlot()) {
		if !l.isSaved.Load() {
			continue
		}
		pending.Add(1)
		if l.inbox.addRequest(r) != nil {
			pending.Done()
		}
	}
	pending.Wait()
}

// saveForStop runs the next tick early if inputs wait for it, and stores the match's changes.
func (l *loop) saveForStop() ([]byte, error) {
	if l.inbox.hasInputs() {
		l.ticker.tickEarly()
	}
	// The reply of a durable match waits for its checkpoint anyway.
	if l.endErr != nil || l.rules.Durable || !l.keeper.unsaved {
		return nil, nil
	}
	l.keeper.await()
	l.keeper.hurry()
	l.keeper.update(l.host.Clock.Micros())
	l.keeper.await()
	return nil, nil
}

// EndUnsaved ends the matches without checkpoints, and waits for that. A cluster's last node calls
// it while its players can still be told. The other matches run until Close, and so get all inputs.
func (h *Host) EndUnsaved(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stopMax)
	defer cancel()
	for h.hasUnsaved() {
		h.notify(grid.EverySlot(), lastNodeStops)
		if !h.pause(ctx, retryDelay) {
			return
		}
	}
}

func (h *Host) hasUnsaved() (has bool) {
	h.loops.Range(func(_, found any) bool {
		l := found.(*loop)
		has = !l.isSaved.Load() && l.settler.unsettled.Load() == nil
		return !has
	})
	return has
}

// Close stops the matches on this node. If a match's slot already has a new leader, Close gives the
// match time to move to that node. The remaining matches save a final checkpoint, if they use
// checkpoints, so that the next leader can resume them.
func (h *Host) Close(ctx context.Context) {
	if h == nil {
		return
	}
	// Set closed before notifying, so that no loop can start and miss the notice.
	h.mu.Lock()
	h.closed = true
	h.mu.Unlock()
	h.notify(grid.EverySlot(), nodeStops)
	h.Look(grid.SlotSetOf()) // wake the goroutine started by Follow, so that it exits
	// The loops need h.ctx for their last checkpoints, so it ends after them, or at a deadline.
	defer context.AfterFunc(ctx, h.cancel)()
	defer h.Clock.AfterFunc(stopMax, h.cancel).Stop()
	h.done.Wait()
	h.cancel()
}
