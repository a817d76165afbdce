// Package renames queues changes of name until the leaderboards have them.
//
// The command that renames a player also sends the former name to the queue, so a crash cannot
// lose it. The queue is in one slot, whose lock guards it. Only the node's limit on memory
// bounds it, which refuses the renames themselves.
package renames

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/pack"
)

// PageMax is the number of renames that Next returns.
const PageMax = 200

// longQueue is the length at which Page.Long is set. Below losslessLevel, it is also the limit.
const longQueue = 1 << 16

const (
	kindAdd    grid.Kind = 0x3981
	kindRemove grid.Kind = 0x3982
	kindNext   grid.Kind = 0x3991

	unknownCommand = "the queue of renames has no command"
)

// queueLevel is the feature level that introduced the queue.
const queueLevel = 4

// exactRemoveLevel is the feature level from which Remove needs a rename that is in the queue.
const exactRemoveLevel = 6

// losslessLevel is the feature level from which a long queue drops no renames.
const losslessLevel = 8

// Feature declares the queue.
var Feature = grid.Feature{
	Kinds: 0x3900,
	Since: queueLevel,
	Lacks: unknownCommand,
	Ops:   func(grid.Services) []grid.Op { return nil },
	Internal: []grid.Op{{Kind: kindAdd, Name: "renames.add", Write: true},
		{Kind: kindRemove, Name: "renames.remove", Write: true, Idempotent: true, Frees: true}},
	State:  grid.StateOf(func() *queue { return new(queue) }, decode),
	Things: [2]string{"renames"},
}

// Home returns the queue's slot.
func Home() grid.Slot { return grid.SlotOf([]byte("renames")) }

// Rename is a change of a user's username or display name.
//
//codec:generate command
type Rename struct {
	User  grid.ID `codec:"user"`
	Was   string  // the username before the change
	Stamp int64   // when it was queued; increases along the queue
}

// Add queues the rename that a command is applying.
func Add(t *grid.Turn, user grid.ID, was string) {
	if t.FeatureLevel >= queueLevel {
		t.Scratch = appendRename(t.Scratch[:0], Rename{User: user, Was: was})
		t.Outbox.Send(Home(), kindAdd, t.Scratch)
	}
}

// Page is the start of the queue.
//
//codec:generate reply
type Page struct {
	Renames []Rename
	Long    bool // the leaderboards are far behind
}

//codec:generate command
type nextQuery struct{}

// Next returns the oldest renames. They stay in the queue until Remove is called.
func Next(ctx context.Context, calls grid.Calls) (Page, error) {
	return call.Query[Page](ctx, calls, Home(), kindNext, nextQuery{})
}

// Remove removes a rename and all earlier ones. It does nothing if the rename has left the queue.
func Remove(ctx context.Context, calls grid.Calls, last Rename) error {
	_, err := calls.Repeat(ctx, Home(), kindRemove, appendRename(nil, last))
	return err
}

// queue is a slot's state. Clones share the list, so its elements are never modified.
type queue struct {
	all   []Rename
	bytes int64
}

func (r *Rename) bytes() int64 { return 40 + int64(len(r.Was)) }

var (
	commands = grid.Handlers[*queue]{
		kindAdd: grid.Action((*queue).add), kindRemove: grid.Action((*queue).remove)}
	queries = grid.Handlers[*queue]{kindNext: grid.Query((*queue).next)}
)

func (q *queue) Apply(t *grid.Turn, kind grid.Kind, body, out []byte) ([]byte, error) {
	return commands.Run(q, unknownCommand, t, kind, body, out)
}

func (q *queue) Query(kind grid.Kind, body, out []byte) ([]byte, error) {
	return queries.Run(q, "the queue of renames has no query", nil, kind, body, out)
}

func (q *queue) add(t *grid.Turn, r Rename) error {
	r.Stamp = t.Stamp
	if t.FeatureLevel >= losslessLevel || len(q.all) < longQueue {
		q.push(r)
	}
	return nil
}

func (q *queue) push(r Rename) { q.all, q.bytes = append(q.all, r), q.bytes+r.bytes() }

func (q *queue) remove(t *grid.Turn, last Rename) error {
	if q.outdated(t, last) {
		return nil
	}
	for len(q.all) > 0 && q.all[0].Stamp <= last.Stamp {
		q.all, q.bytes = q.all[1:], q.bytes-q.all[0].bytes()
	}
	if len(q.all) == 0 {
		q.all = nil
	}
	return nil
}

// outdated reports whether a rename may have been read before a Rewind. Its stamp would then cover
// renames that were queued later.
func (q *queue) outdated(t *grid.Turn, r Rename) bool {
	if t.FeatureLevel < exactRemoveLevel {
		return r.Stamp-t.Stamp > 30_000_000
	}
	return !slices.Contains(q.all, r)
}

func (q *queue) next(nextQuery) (Page, error) {
	return Page{q.all[:min(len(q.all), PageMax)], len(q.all) >= longQueue}, nil
}

// HasUser implements grid.PersonalState.
func (q *queue) HasUser(user grid.ID) bool {
	return slices.ContainsFunc(q.all, func(r Rename) bool { return r.User == user })
}

// DeleteUser implements grid.PersonalState.
func (q *queue) DeleteUser(_ *grid.Turn, user grid.ID) {
	all := q.all
	*q = queue{}
	for _, r := range all {
		if r.User != user {
			q.push(r)
		}
	}
}

func (q *queue) Clone() *queue { return &queue{slices.Clip(q.all), q.bytes} }

func (q *queue) Sizes() (size, _ grid.Size) {
	return grid.Size{Count: int64(len(q.all)), Bytes: q.bytes}, grid.Size{}
}

func (q *queue) Encode(e *pack.Encoder) {
	e.End(pack.AppendInt(e.Begin(), int64(len(q.all))))
	for _, r := range q.all {
		e.End(appendRename(e.Begin(), r))
	}
}

func decode(d *pack.Decoder) (*queue, error) {
	q, head := new(queue), d.Next()
	n := head.Int()
	err := head.Err()
	for ; n > 0 && err == nil; n-- {
		var r Rename
		r, err = decodeRename(d.Next())
		q.push(r)
	}
	return q, err
}

// Rewind implements grid.RewoundState.
func (q *queue) Rewind(t *grid.Turn, _ int64) {
	q.all = slices.Clone(q.all)
	for i, r := range q.all {
		q.all[i].Stamp = min(r.Stamp, t.Stamp-int64(len(q.all)-i))
	}
}
