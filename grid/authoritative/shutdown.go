package authoritative

import (
	"context"
	"slices"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// A node stops in this order:
//
//  1. EndPinned, and EndUnsaved on the last node, while the players are still connected.
//  2. Save, once they have left.
//  3. The node gives up its shards, and the next leaders ask for the matches.
//  4. Close, which stores or ends the matches that nobody has taken.

// Save stores the state of the matches on every node that has called it, with the inputs that they
// have received. The nodes are all of the cluster's. If the whole cluster stops, the last call thus
// stores the last input, while the shards still work.
func (h *Host) Save(ctx context.Context, nodes []uint32) {
	// Set this first. If two nodes stop together, at least one then finds the other drained.
	h.isDrained.Store(true)
	ctx, cancel := context.WithTimeout(ctx, stopMax)
	defer cancel()
	h.awaitDetours(ctx)
	_ = call.Each(len(nodes), func(i int) error { // one silent node must not stop the others
		_, err := h.ask(ctx, nodes[i], newMessage(askSave, grid.ID{}, 0))
		if err != nil && nodes[i] == h.Cluster.Self().Node() {
			h.Log.Warn("some matches could not save their last state before the stop", "error", err)
		}
		return nil
	})
}

// awaitDetours lets this node's inputs reach their matches. It gives up early, because one shard
// without a leader must not use up the time of the others.
func (h *Host) awaitDetours(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, stopMax/3)
	defer cancel()
	for h.detours.exist() {
		if !h.pause(ctx, retryDelay) {
			return
		}
	}
}

// takeSaveRequest answers askSave. The matches of a node that keeps running need no checkpoint.
func (h *Host) takeSaveRequest(done answer) {
	if !h.isDrained.Load() {
		done(nil, nil)
		return
	}
	if !h.inBackground(func() { done(nil, h.saveAll()) }) {
		done(nil, errElsewhere)
	}
}

func (h *Host) saveAll() error {
	ctx, cancel := context.WithTimeout(h.ctx, stopMax)
	defer cancel()
	pending := h.loopsOf(grid.EverySlot())
	for {
		pending = saveOnce(pending)
		// A paused match may get its lease back, or else it leaves this node.
		pending = slices.DeleteFunc(pending, func(l *loop) bool { return h.loop(idOf(l.key)) != l })
		if len(pending) == 0 {
			return nil
		}
		if !h.pause(ctx, retryDelay) {
			return errElsewhere
		}
	}
}

// saveOnce asks matches to save their state, and returns those that cannot do so yet.
func saveOnce(all []*loop) (refused []*loop) {
	errs := make([]error, len(all))
	var answers sync.WaitGroup
	answers.Add(len(all))
	for i, l := range all {
		done := func(_ []byte, err error) {
			errs[i] = err
			answers.Done()
		}
		err := l.inbox.addRequest(request{do: (*loop).saveForStop, done: done, reads: true})
		if err != nil {
			done(nil, err)
		}
	}
	answers.Wait()
	for i, err := range errs {
		hasEnded := fault.CodeOf(err) == fault.NotFound
		if err != nil && !hasEnded {
			refused = append(refused, all[i])
		}
	}
	return refused
}

// saveForStop runs the next tick early if inputs wait for it, and stores the match's changes.
func (l *loop) saveForStop() ([]byte, error) {
	if l.keeper.interval == 0 {
		return nil, nil
	}
	if l.inbox.hasInputs() {
		l.ticker.tickEarly()
	}
	l.keeper.await() // the update in flight may fail
	if l.rules.Sleeps {
		// With its last checkpoint, the downtime would count against its timers, as in a crash.
		l.clock.advanceTo(l.host.Clock.Micros())
		l.keeper.unsaved = true
	}
	// The reply of a durable match waits for its checkpoint anyway.
	if l.endErr != nil || l.rules.Durable || !l.keeper.unsaved {
		return nil, nil
	}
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
