package authoritative

import (
	"bytes"
	"errors"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// A durable match holds back its messages, frames and replies while its checkpoint is out of date.
// After each round of work, the loop stores a checkpoint, waits for that, and then sends them. Its
// callbacks run as steps (steps.go).

// stepsLevel is the feature level that introduced Rules.Durable and Rules.Ends.
const stepsLevel = 7

// output sends a match's messages and replies, or holds them back.
type output struct {
	l       *loop
	effects grid.Effects
	// held waits for a checkpoint. Each function gets an error if none follows.
	held    []func(error)
	isTrial bool // a new handler runs, which may yet be given up
}

var errUnsaved = &fault.Error{Code: fault.Unavailable, Unknown: true, Retry: retryDelay,
	Message: "the match has moved or failed before it could save the request's effects"}

func (o *output) isHeld() bool { return o.l.rules.Durable && o.l.keeper.unsaved }

// send sends data to some sessions, or to all if the list is nil. It retains neither argument.
func (o *output) send(e match.DataEvent, to []grid.SessionID) {
	if o.isHeld() || o.isTrial {
		o.hold(e, to)
	} else {
		o.push(e, to)
	}
}

func (o *output) hold(e match.DataEvent, to []grid.SessionID) {
	e.Data = bytes.Clone(e.Data)
	recipients := slices.Clone(to)
	o.held = append(o.held, func(err error) {
		if err == nil {
			o.push(e, recipients)
		}
	})
}

func (o *output) push(e match.DataEvent, to []grid.SessionID) {
	l := o.l
	var room [8]uint32 // for the usual few nodes; the slice grows if there are more
	nodes := l.host.Cluster.Gateways(l.slot, l.key, room[:0])
	if len(nodes) == 0 {
		return
	}
	e.Kind = grid.StreamMatch
	e.ID = l.record.ID
	if e.Sender == (grid.ID{}) { // the protocol has no session without a user
		e.Session = 0
		e.Username = ""
	}
	push := func() {
		o.effects.PushNodes(&grid.Turn{Slot: l.slot}, nodes, l.key, match.KindData,
			e.Append(o.effects.Begin()))
	}
	if to == nil {
		push()
	}
	for few := range slices.Chunk(to, grid.AudienceMax) {
		push()
		o.effects.Select(grid.Only(nil, few...))
	}
	l.host.Gateways.Forward(&o.effects)
	o.effects.Reset()
}

// reportDropped tells a session how many of its messages did not fit into the queue.
func (o *output) reportDropped(session grid.SessionID, count int) {
	l := o.l
	nodes := l.host.Cluster.Gateways(l.slot, l.key, nil)
	if len(nodes) == 0 {
		return
	}
	e := match.DroppedEvent{Key: string(l.key), Count: count}
	o.effects.PushNodes(&grid.Turn{Slot: l.slot}, nodes, l.key, match.KindDropped,
		e.Append(o.effects.Begin()))
	o.effects.Select(grid.Only(nil, session))
	l.host.Gateways.Forward(&o.effects)
	o.effects.Reset()
}

// answer runs a request and replies to it.
func (o *output) answer(r request) {
	reply, err := r.do(o.l)
	if err == nil && !r.reads { // a refusal changes nothing, unless the handler has run
		o.l.keeper.unsaved = true
	}
	if r.handsOver || !o.isHeld() {
		r.done(reply, err)
		return
	}
	o.held = append(o.held, func(unsaved error) {
		if unsaved != nil {
			r.done(nil, unsaved)
		} else {
			r.done(reply, err)
		}
	})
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

// release sends the held output. Given an error, it drops the messages and fails the requests.
func (o *output) release(err error) {
	for _, release := range o.held {
		release(err)
	}
	o.held = nil
}
