package commit

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
	"github.com/thronggrid/throng/grid/record/steplog"
)

// stepPeriods is added to the period of a write whose request id is OfStep. No clock reaches it.
const stepPeriods = 1 << 40

// Once is like record.Update, for a Part of a grid.StepRequest. If a transaction with that id has
// committed before, it does not call f, and reports a repeat. The zero id runs f every time.
func Once(
	ctx context.Context, s *grid.Services, id grid.RequestID, p *record.Plan,
	f func(record.Tx) error,
) (isRepeat bool, err error) {
	if id.Seq == 0 {
		return false, record.Update(ctx, s.Records, p, f)
	}
	if p != nil {
		whole := *p
		whole.Rows = slices.Clip(p.Rows)
		whole.Appends = false
		whole.Get(Outcomes, record.UUID(id.Client))
		p = &whole
	}
	err = record.Update(ctx, s.Records, p, func(tx record.Tx) error {
		r := &request{id: id, op: new(grid.Op)}
		var t rows
		t.begin([]*request{r})
		if err := t.load(tx); err != nil {
			return err
		}
		prior, err := t.admit(0, r, nil)
		isRepeat = prior != nil
		if isRepeat || err != nil {
			return err
		}
		if err := logged(tx, id, s.Clock.Micros(), f); err != nil {
			return err
		}
		success := []byte{byte(fault.OK)}
		t.keep(r, 0, 0, len(success))
		return t.store(tx, s.Clock.Micros(), success)
	})
	return isRepeat, err
}

// logged calls f, and logs that as a write of the request's owner, if it has one.
func logged(tx record.Tx, id grid.RequestID, now int64, f func(record.Tx) error) error {
	if x, isInGroup := tx.(*trackedTx); isInGroup { // the group logs it, with its payments
		x.step = id
		return f(tx)
	}
	if err := f(tx); err != nil || id.Owner == (grid.ID{}) {
		return err
	}
	return steplog.Put(tx, &steplog.Entry{Owner: id.Owner, At: now, Step: id.Client})
}

// StepRow identifies the stored outcomes of a step.
type StepRow struct {
	Client grid.ID
	period uint64
}

// StepList pages through the rows of steps.
type StepList struct {
	store  record.Store
	rows   record.Range
	isDone bool
}

// ListSteps lists rows that were last written before a time in Unix µs. It omits the rows of that
// time's own period.
func ListSteps(store record.Store, before int64) *StepList {
	last := stepPeriods + uint64(max(before/period, 1)) - 1
	return &StepList{store: store, rows: record.Range{Limit: record.RowsMax,
		From: []record.Value{record.Uint(stepPeriods)}, To: []record.Value{record.Uint(last)}}}
}

// IsDone reports whether Next has returned all rows.
func (l *StepList) IsDone() bool { return l.isDone }

// Next returns the next rows, and stops at the page that reaches the limit.
func (l *StepList) Next(ctx context.Context, limit int) (all []StepRow, _ error) {
	for !l.isDone && len(all) < limit {
		var page record.Page
		err := l.store.View(ctx, func(from record.Reader) (err error) {
			page, err = from.Scan(Periods, l.rows)
			return err
		})
		if err != nil {
			return nil, err
		}
		for _, r := range page.Rows {
			all = append(all, StepRow{Client: r.Key[1].UUID(), period: r.Key[0].Uint()})
		}
		l.rows.After = page.Next
		l.isDone = page.Next == nil
	}
	return all, nil
}

// DeleteSteps deletes the outcomes of steps that have ended.
func DeleteSteps(ctx context.Context, store record.Store, ended []StepRow) error {
	for some := range slices.Chunk(ended, groupWritesMax) {
		err := store.Update(ctx, func(tx record.Tx) error {
			for _, r := range some {
				client := record.UUID(r.Client)
				if err := tx.Delete(Periods, record.Uint(r.period), client); err != nil {
					return err
				}
				if err := tx.Delete(Outcomes, client); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}
