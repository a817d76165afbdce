package call

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
)

// A Survey sends the same query to many slots. Its functions are never called concurrently.
type Survey struct {
	Kind grid.Kind
	// Body returns the query, which must not be modified afterwards. It is called for each request,
	// so a search can narrow itself down by its results so far.
	Body func() []byte
	// Wanted reports whether a slot still needs to be asked. If it is nil, all slots are asked.
	Wanted func(grid.Slot) bool
	// Result receives each slot's reply, in any order, and may retain it.
	Result func(slot grid.Slot, reply []byte) error
}

// Run asks the slots' leaders, and stops at the first error. It sends one request to each shard,
// and more only if the replies are large or slow, or a slot has just moved.
func (s Survey) Run(ctx context.Context, calls grid.Calls) error {
	r := &surveyRun{Survey: s, calls: calls}
	groups := slotGroups(calls)
	return each(len(groups), slotsAtOnce, func(i int) error {
		err := r.askAll(ctx, groups[i])
		if err != nil {
			r.failed.Store(true)
		}
		return err
	})
}

// slotGroups divides all slots into the groups that can share a request.
func slotGroups(calls grid.Calls) (groups [][]grid.Slot) {
	groupOf := func(slot grid.Slot) int { return int(slot) }
	// A wrapper around the client must see each query.
	if c, ok := calls.(*Client); ok && c.options.ShardOf != nil {
		groupOf = c.options.ShardOf
	}
	positions := make(map[int]int)
	for slot := range grid.Slot(grid.Slots) {
		group := groupOf(slot)
		at, known := positions[group]
		if !known {
			at = len(groups)
			positions[group] = at
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], slot)
	}
	return groups
}

type surveyRun struct {
	Survey
	calls  grid.Calls
	failed atomic.Bool
	mu     sync.Mutex // held while one of the Survey's functions runs
}

func (r *surveyRun) askAll(ctx context.Context, slots []grid.Slot) error {
	for {
		batch := r.nextBatch(slots)
		if len(batch.slots) == 0 || r.failed.Load() {
			return nil
		}
		if ctx.Err() != nil {
			return errLate
		}
		replies, err := batch.ask(ctx, r.calls)
		if err != nil {
			return err
		}
		slots, err = r.deliver(batch.slots, replies)
		if err != nil {
			return err
		}
	}
}

// nextBatch returns the request for the slots that are still wanted.
func (r *surveyRun) nextBatch(slots []grid.Slot) slotBatch {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Wanted != nil {
		slots = slices.DeleteFunc(slots, func(slot grid.Slot) bool { return !r.Wanted(slot) })
	}
	if len(slots) == 0 {
		return slotBatch{}
	}
	return slotBatch{kind: r.Kind, body: r.Body(), slots: slots}
}

// deliver passes the replies on, and returns the slots that have none.
func (r *surveyRun) deliver(
	slots []grid.Slot, replies map[grid.Slot][]byte,
) (unanswered []grid.Slot, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, slot := range slots {
		reply, answered := replies[slot]
		if !answered {
			unanswered = append(unanswered, slot)
		} else if err := r.Result(slot, reply); err != nil {
			return nil, err
		}
	}
	return unanswered, nil
}
