// Package deletions keeps the events of deleted accounts until each receiver has accepted them.
//
// The command that deletes an account also sends the event to the queue, through its slot's outbox,
// so no failure can separate the two. The queue is in one slot, whose lock guards it. Package
// event/relay empties it.
//
// An entry holds only a user id and a time. The queue has no limit, because it may neither drop an
// event nor refuse a deletion. An entry takes less memory than its account did.
package deletions

import (
	"context"
	"strconv"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/event"
	"github.com/thronggrid/throng/grid/event/relay"
)

const (
	kindAdd    grid.Kind = 0x3c81
	kindRemove grid.Kind = 0x3c82
	kindList   grid.Kind = 0x3c91

	unknownCommand = "the queue of deletions has no command"
)

// Event is the type of the events in the queue.
var Event = event.NewType("account.deleted", "user", "an account was deleted")

// Feature declares the queue.
var Feature = grid.Feature{
	Kinds: 0x3c00,
	Since: event.KeptLevel,
	Lacks: unknownCommand,
	Ops:   func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{
		{Kind: kindAdd, Name: "deletions.add", Write: true, Frees: true},
		{Kind: kindRemove, Name: "deletions.remove", Write: true, Idempotent: true, Frees: true}},
	State:  grid.StateOf(func() *state { return new(state) }, decode),
	Things: [2]string{"deletions"},
}

// Home returns the queue's slot.
func Home() grid.Slot { return grid.SlotOf([]byte("deletions")) }

// deletion is an entry of the queue. A restored account can be deleted again, at another time.
//
//codec:generate command
type deletion struct {
	stamp int64   // the logical time of the user's slot
	user  grid.ID `codec:"user"`
}

// message is the body of the commands and the query.
//
//codec:generate command
type message struct {
	to        event.Receivers
	deletions []deletion // for the query, the entry to list after, if any
}

//codec:generate reply
type page struct{ deletions []deletion }

// Announce emits the event for the deletion that a command is applying. The receivers must come
// from the command, because replicas may be configured differently.
func Announce(t *grid.Turn, user grid.ID, to event.Receivers) {
	if to == 0 || t.FeatureLevel < event.KeptLevel {
		t.Events().Add(Event, event.ID(user))
		return
	}
	t.Scratch = appendMessage(t.Scratch[:0], message{to, []deletion{{t.Stamp, user}}})
	t.Outbox.Send(Home(), kindAdd, t.Scratch)
}

// Queue gives a relay access to the queue.
type Queue struct{ Calls grid.Calls }

var _ relay.Queue = Queue{}

// List implements relay.Queue.
func (q Queue) List(
	ctx context.Context, to event.Receivers, after event.Key,
) ([]event.Kept, error) {
	if !q.Calls.AtLevel(event.KeptLevel) {
		return nil, nil
	}
	request := message{to: to}
	if after != (event.Key{}) {
		request.deletions = []deletion{{after.Time, after.ID}}
	}
	reply, err := call.Query[page](ctx, q.Calls, Home(), kindList, request)
	if err != nil {
		return nil, err
	}
	all := make([]event.Kept, len(reply.deletions))
	for i, d := range reply.deletions {
		// The id depends only on the entry, so every node sends the same one.
		id := grid.UserID(Event.Name, strconv.FormatInt(d.stamp, 10)+" "+d.user.String())
		all[i].Key = event.Key{Time: d.stamp, ID: d.user}
		all[i].Line = event.Line(id, d.stamp, Event, event.ID(d.user))
	}
	return all, nil
}

// Remove implements relay.Queue.
func (q Queue) Remove(ctx context.Context, to event.Receivers, events []event.Kept) error {
	command := message{to: to}
	for _, e := range events {
		command.deletions = append(command.deletions, deletion{e.Time, e.ID})
	}
	_, err := q.Calls.Repeat(ctx, Home(), kindRemove, appendMessage(nil, command))
	return err
}
