package slot

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/internal/features"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/commit"
)

// No store drops the request id of a step by itself. One node first lists such ids, and then asks
// every slot for the steps that have not ended. A step stores its history before its first write,
// so a listed id whose step is missing afterwards belongs to a step that has ended. This depends
// on no clock, and drops nothing while a slot is unavailable.

const (
	// The pauses between two rounds over the slots. The short one follows a round that has found
	// work, and lets one slot take RowsMax steps in that time.
	busyPause = 10 * time.Second
	idlePause = time.Minute
	// recordsPause is the least time for which the record tables keep the ids of a step that has
	// ended. An attempt by a node that has lost the step may still be on its way.
	recordsPause = RowLife * time.Microsecond
	// stepIDsAtOnce bounds the memory of a round, which surveys the steps for each such batch.
	stepIDsAtOnce = 1 << 18
	// roundTimeout keeps a lost request from stopping the task.
	roundTimeout = 5 * time.Minute
)

// StepIDsTask drops the request ids of steps that have ended, while the node leads the first slot.
func StepIDsTask(s *grid.Services, log *slog.Logger) grid.Task {
	return grid.Task{Run: func(ctx context.Context, _ grid.Origin) {
		c := collector{s, log}
		var both sync.WaitGroup
		both.Go(func() { c.cleanSlots(ctx) })
		both.Go(func() { c.cleanRecords(ctx) })
		both.Wait()
	}}
}

type collector struct {
	*grid.Services
	log *slog.Logger
}

func (c collector) isResponsible() bool { return c.AtLevel(grid.StepIDsLevel) && c.Leads(0) }

func (c collector) logFailure(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		c.log.Warn("dropping the request ids of finished jobs and callbacks failed, and is retried",
			"error", err)
	}
}

func (c collector) cleanSlots(ctx context.Context) {
	pause := busyPause
	for clock.Wait(c.Clock, pause, ctx.Done()) {
		if !c.isResponsible() {
			pause = busyPause
			continue
		}
		pause = idlePause
		if dropped := c.forget(ctx, nil); dropped > 0 {
			pause = busyPause
		}
	}
}

func (c collector) forget(ctx context.Context, records record.Store) (dropped int) {
	round, cancel := clock.WithTimeout(ctx, c.Clock, roundTimeout)
	defer cancel()
	dropped, err := ForgetEndedSteps(round, c.Calls, records)
	c.logFailure(ctx, err)
	return dropped
}

// cleanRecords does all the work that needs the record tables.
func (c collector) cleanRecords(ctx context.Context) {
	var earlier *steps // nil unless the previous round's survey has succeeded
	var earlierAt int64
	for clock.Wait(c.Clock, recordsPause, ctx.Done()) {
		if !c.isResponsible() {
			earlier = nil
			continue
		}
		if c.Records == nil || c.Records == (record.None{}) {
			c.forget(ctx, record.None{})
			continue
		}
		c.forget(ctx, c.Records)
		if earlier != nil {
			c.logFailure(ctx, c.deleteOutcomes(ctx, earlier, earlierAt))
		}
		var err error
		earlierAt = c.Clock.Micros()
		earlier, err = c.unended(ctx)
		c.logFailure(ctx, err)
	}
}

// deleteOutcomes deletes the rows of the steps that had ended at an earlier time, given the steps
// that had not.
func (c collector) deleteOutcomes(ctx context.Context, earlier *steps, at int64) error {
	for list := commit.ListSteps(c.Records, at); !list.IsDone(); {
		rows, err := list.Next(ctx, stepIDsAtOnce)
		if err != nil || len(rows) == 0 {
			return err
		}
		// A wrong clock may have dated a row before the earlier survey, so ask again.
		now, err := c.unended(ctx)
		if err != nil {
			return err
		}
		rows = slices.DeleteFunc(rows,
			func(r commit.StepRow) bool { return earlier.has(r.Client) || now.has(r.Client) })
		if err := commit.DeleteSteps(ctx, c.Records, rows); err != nil {
			return err
		}
	}
	return nil
}

func (c collector) unended(ctx context.Context) (*steps, error) {
	ctx, cancel := clock.WithTimeout(ctx, c.Clock, roundTimeout)
	defer cancel()
	return surveySteps(ctx, c.Calls, c.Records)
}

// steps is the set of the steps that may not have ended.
type steps struct {
	listed     map[grid.ID]bool // by grid.StepOf
	hasRecords bool             // the record tables were searched too
}

func (s *steps) add(clients []grid.ID) {
	for _, client := range clients {
		s.listed[grid.StepOf(client)] = true
	}
}

func (s *steps) has(client grid.ID) bool {
	isUnknown := !s.hasRecords && grid.IsRecordStep(client)
	return isUnknown || s.listed[grid.StepOf(client)]
}

// surveySteps asks the slots, and the record tables unless they are nil. It returns nil after an
// error.
func surveySteps(ctx context.Context, calls grid.Calls, records record.Store) (*steps, error) {
	all := &steps{listed: map[grid.ID]bool{}, hasRecords: records != nil}
	err := call.Survey{
		Kind: kindUnendedSteps,
		Body: func() []byte { return pack.AppendArray(nil, 0) },
		Result: func(_ grid.Slot, reply []byte) error {
			list, err := call.Reply[clientList](reply, nil)
			all.add(list.clients)
			return err
		},
	}.Run(ctx, calls)
	if err != nil {
		return nil, err
	}
	for i := range features.All {
		list := features.All[i].Steps
		if list == nil || records == nil {
			continue
		}
		clients, err := list(ctx, records)
		if err != nil && !errors.Is(err, record.ErrNone) {
			return nil, err
		}
		all.add(clients)
	}
	return all, nil
}

// ForgetEndedSteps makes all slots drop the results of steps that have ended. If records is nil, it
// keeps the steps whose histories are there. It returns how many clients it has found to drop.
func ForgetEndedSteps(
	ctx context.Context, calls grid.Calls, records record.Store,
) (dropped int, _ error) {
	r := round{calls: calls, records: records}
	err := call.Survey{
		Kind:   kindStepIDs,
		Body:   func() []byte { return appendStepIDsQuery(nil, stepIDsQuery{}) },
		Result: func(slot grid.Slot, reply []byte) error { return r.list(ctx, slot, reply) },
	}.Run(ctx, calls)
	if err == nil {
		err = r.forget(ctx)
	}
	return r.dropped, err
}

// round is one call of ForgetEndedSteps.
type round struct {
	calls   grid.Calls
	records record.Store
	pages   []stepPage
	listed  int // the clients in pages
	dropped int
}

type stepPage struct {
	slot    grid.Slot
	clients []grid.ID
}

// list adds all clients of a slot, given their first page. A row that moves meanwhile may be left
// for the next round.
func (r *round) list(ctx context.Context, slot grid.Slot, first []byte) error {
	page, err := call.Reply[clientList](first, nil)
	for skip := uint64(stepIDsPage); err == nil && len(page.clients) > 0; skip += stepIDsPage {
		r.pages = append(r.pages, stepPage{slot, page.clients})
		r.listed += len(page.clients)
		if len(page.clients) < stepIDsPage {
			break
		}
		page, err = call.Query[clientList](ctx, r.calls, slot, kindStepIDs, stepIDsQuery{skip})
	}
	if err == nil && r.listed >= stepIDsAtOnce {
		return r.forget(ctx)
	}
	return err
}

// forget drops the listed clients whose steps have ended.
func (r *round) forget(ctx context.Context) error {
	if r.listed == 0 {
		return nil
	}
	pages := r.pages
	r.pages = nil
	r.listed = 0
	unended, err := surveySteps(ctx, r.calls, r.records)
	if err != nil {
		return err
	}
	for i := range pages {
		pages[i].clients = slices.DeleteFunc(pages[i].clients, unended.has)
		r.dropped += len(pages[i].clients)
	}
	return call.Each(len(pages), func(i int) error {
		if len(pages[i].clients) == 0 {
			return nil
		}
		body := appendClientList(nil, clientList{pages[i].clients})
		_, err := r.calls.Repeat(ctx, pages[i].slot, kindForgetSteps, body)
		return err
	})
}
