package authoritative

import (
	"bytes"
	"context"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// A durable match holds back its messages, frames and replies while its checkpoint is out of date.
// After each round of work, the loop stores a checkpoint, waits for that, and then sends them.
// Any match holds the messages of a step that may be interrupted, until that has finished.

// stepsLevel is the feature level that introduced Rules.Durable and Rules.Ends.
const stepsLevel = 7

// output sends a match's messages and replies, or holds them back.
type output struct {
	l       *loop
	effects grid.Effects
	nodes   []uint32     // that got the latest push
	held    []heldOutput // waits for a checkpoint
	isTrial bool         // a new handler runs, which may yet be given up
}

// heldOutput is a message, or else the reply to a request.
type heldOutput struct {
	event match.DataEvent
	to    []grid.SessionID
	reply func(unsaved error) // gets an error if no checkpoint follows
}

var errUnsaved = &fault.Error{Code: fault.Unavailable, Unknown: true, Retry: retryDelay,
	Message: "the match has moved or failed before it could save the request's effects"}

func (o *output) isHeld() bool { return o.l.rules.Durable && o.l.keeper.unsaved }

// send sends data to some sessions, or to all if the list is nil. It retains neither argument.
func (o *output) send(e match.DataEvent, to []grid.SessionID) {
	e.Kind = grid.StreamMatch
	e.ID = o.l.record.ID
	if e.Sender == (grid.ID{}) { // the protocol has no session without a user
		e.Session = 0
		e.Username = ""
	}
	if o.isHeld() || o.isTrial || o.l.steps.mayBeInterrupted() {
		e.Data = bytes.Clone(e.Data)
		o.held = append(o.held, heldOutput{event: e, to: slices.Clone(to)})
	} else {
		o.push(match.KindData, e.Append, to)
	}
}

// reportDropped tells a session how many of its messages did not fit into the queue.
func (o *output) reportDropped(session grid.SessionID, count int) {
	e := match.DroppedEvent{Key: string(o.l.key), Count: count}
	o.push(match.KindDropped, e.Append, []grid.SessionID{session})
}

// push sends an event to some sessions, or to all if the list is nil.
func (o *output) push(kind grid.Kind, appendEvent func([]byte) []byte, to []grid.SessionID) {
	l := o.l
	o.nodes = l.host.Cluster.Gateways(l.slot, l.key, o.nodes[:0])
	if len(o.nodes) == 0 {
		return
	}
	add := func() {
		o.effects.PushNodes(&grid.Turn{Slot: l.slot}, o.nodes, l.key, kind,
			appendEvent(o.effects.Begin()))
	}
	if to == nil {
		add()
	}
	for few := range slices.Chunk(to, grid.AudienceMax) {
		add()
		o.effects.Select(grid.Only(nil, few...))
	}
	l.host.Gateways.Forward(&o.effects)
	if pushes := o.effects.Pushes; len(pushes) > 0 {
		// Forward has added the nodes that players are moving to, which need the same order.
		o.nodes = append(o.nodes[:0], o.effects.NodesOf(&pushes[len(pushes)-1])...)
	}
	o.effects.Reset()
}

// awaitDelivery waits until the players' nodes have the match's messages. The next host's messages
// or a player's removal take other routes, and could otherwise overtake them.
func (o *output) awaitDelivery() { o.l.host.awaitPushes(o.nodes) }

// awaitPushes waits only briefly, so that a node that hangs does not hold up the other players.
func (h *Host) awaitPushes(nodes []uint32) {
	delivered := make(chan struct{}, len(nodes))
	pending := 0
	for _, node := range nodes {
		if node != h.Cluster.Self().Node() {
			pending++
			h.Cluster.AfterPushes(node, func() { delivered <- struct{}{} })
		}
	}
	if pending == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(h.ctx, readTimeout)
	defer cancel()
	for range pending {
		select {
		case <-delivered:
		case <-ctx.Done():
			return
		}
	}
}

// answer runs a request and replies to it.
func (o *output) answer(r request) {
	reply, err := r.do(o.l)
	if err == nil && !r.reads { // a refusal changes nothing, unless the handler has run
		o.l.keeper.unsaved = true
	}
	// A durable match holds all of its replies, below.
	if err == nil && !o.isHeld() && o.l.offer.holdReply(r.seats, r.done) {
		return
	}
	if r.handsOver || !o.isHeld() {
		r.done(reply, err)
		return
	}
	o.held = append(o.held, heldOutput{reply: func(unsaved error) {
		if unsaved != nil {
			r.done(nil, unsaved)
		} else {
			r.done(reply, err)
		}
	}})
}

// commit stores a durable match's changes, and then shows them.
func (o *output) commit() {
	l := o.l
	if !o.isHeld() || l.endErr != nil || l.lease.isClaimed() {
		return
	}
	saved, err := l.save()
	if err == nil {
		err = l.keeper.storeNow(saved)
	}
	switch {
	case errors.Is(err, errNotOwner):
		l.lease.noteClaim() // the next host asks for the state, which has the latest inputs
	case err != nil:
		l.endErr = err
	default:
		// Only now may players see the changes, because a crash can no longer take them back.
		l.keeper.unsaved = false
		o.release(nil)
	}
}

// dropMessages keeps only the held replies.
func (o *output) dropMessages() {
	o.held = slices.DeleteFunc(o.held, func(held heldOutput) bool { return held.reply == nil })
}

// release sends the held output. Given an error, it drops the messages and fails the requests.
func (o *output) release(err error) {
	for _, held := range o.held {
		switch {
		case held.reply != nil:
			held.reply(err)
		case err == nil:
			o.push(match.KindData, held.event.Append, held.to)
		}
	}
	o.held = nil
}
