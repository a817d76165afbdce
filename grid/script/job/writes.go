package job

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// wanted is a write that the job requests in the current run.
type wanted struct {
	request
	by   grid.Caller
	kind grid.Kind
}

// earlier indexes the writes that previous runs of the job made. Each list is in the original
// order.
type earlier struct {
	byContent map[uint64][]*write // by request hash; removed once this run repeats them exactly
	byKind    map[grid.Kind][]*write
}

func (e *earlier) add(w *write) {
	if e.byKind == nil {
		e.byContent, e.byKind = make(map[uint64][]*write), make(map[grid.Kind][]*write)
	}
	key := keyOf(w.kind, nil, w.fields)
	e.byContent[key], e.byKind[w.kind] = append(e.byContent[key], w), append(e.byKind[w.kind], w)
}

// same finds and removes the first write identical to q that an earlier run of the job recorded. It
// returns nil if there is none. The result may already be provisionally matched to a different
// write (see history.write).
func (e *earlier) same(q *wanted) *write {
	key := keyOf(q.kind, nil, q.fields)
	all := e.byContent[key]
	if len(all) == 0 {
		return nil
	}
	e.byContent[key] = all[1:]
	return all[0]
}

// next removes and returns the first recorded write of the given kind that the current run has not
// repeated. It returns nil if there is none.
func (e *earlier) next(kind grid.Kind) *write {
	for len(e.byKind[kind]) > 0 {
		w := e.byKind[kind][0]
		if e.byKind[kind] = e.byKind[kind][1:]; !w.taken {
			return w
		}
	}
	return nil
}

// write applies a job's write exactly once across all runs of the job. It compares q with the
// writes that earlier runs recorded:
//
//  1. If a recorded write is identical, q is a repeat of it.
//  2. Otherwise q is assumed to repeat the next recorded write of the same kind, because the two
//     may differ only in a timestamp.
//  3. If no such recorded write is left, q is sent as a new write.
//
// The assumption in step 2 is provisional (see write.lent). If a later write in this run is
// identical to that recorded write, it takes q's place, and q goes through steps 2 and 3 again.
func (j *history) write(ctx context.Context, q *wanted) ([]byte, error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	w := j.earlier.same(q)
	switch {
	case w == nil:
		reply, _, err := j.borrowOrSend(ctx, q)
		return reply, err
	case w.lent == nil:
		w.taken = true
		j.course.Left--
	default:
		borrower := w.lent
		w.lent = nil
		j.course.Inexact--
		_, isNew, err := j.borrowOrSend(ctx, borrower)
		// err belongs to the write that was wrongly matched to w, not to q. Fail only if that write
		// could not be completed. A rejection is just counted below.
		if err != nil && (isTransient(err) || j.full) {
			return nil, err
		}
		if isNew {
			if j.course.Late++; err != nil && !ReplyDropped(err) {
				j.course.Refused++
			}
		}
	}
	return j.send(ctx, q.by, w)
}

// borrowOrSend handles a write q that matches no write of the job's earlier runs exactly. It
// assumes that q repeats the next recorded write of the same kind. If none is left, it records and
// sends q as a new write.
func (j *history) borrowOrSend(
	ctx context.Context, q *wanted,
) (reply []byte, isNew bool, err error) {
	if w := j.earlier.next(q.kind); w != nil {
		w.taken, w.lent = true, q
		j.course.Left--
		j.course.Inexact++
		// The content is the earlier run's. If its version was rolled back, the write must not pass
		// for one of the restored code. A Go module has no version.
		by := q.by
		if by.Source.Version != 0 {
			by.Source.Version = j.first
		}
		reply, err = j.send(ctx, by, w)
		return reply, false, err
	}
	if err := j.noteWrite(ctx, q.kind, q.request); err != nil {
		return nil, true, err
	}
	reply, err = j.send(ctx, q.by, &write{request: q.request, kind: q.kind, number: j.written})
	return reply, true, err
}

// send executes the write w, unless the job's history already has its reply. In that case send
// returns the recorded reply.
func (j *history) send(ctx context.Context, by grid.Caller, w *write) ([]byte, error) {
	reply, err := j.answerTo(ctx, by, w)
	if err == nil || fault.Of(err).Unknown {
		j.effects.Add(1)
	}
	return reply, err
}

func (j *history) answerTo(ctx context.Context, by grid.Caller, w *write) ([]byte, error) {
	if w.answer != nil {
		return w.reply, w.err
	}
	id := grid.RequestID{Client: j.client, Seq: w.number, Low: w.number,
		Mark: grid.MarkOf(w.fields)}
	if j.Calls.AtLevel(grid.StepIDsLevel) {
		id.Life = grid.OfStep
		id.Owner = j.journal.Owner
	}
	if o := j.open; o != nil && o.answer == nil && w.number-o.number < grid.RequestsMax {
		// Keep slots from discarding the stored reply to the previous run's last write, because
		// that write may still be resent.
		id.Low = o.number
	}
	isRetry := false
	reply, err := j.await(ctx, true, func(ctx context.Context) ([]byte, error) {
		// If this process was paused since the last attempt, another node may have finished the
		// step, and the stores may have dropped its request ids.
		if isRetry && !j.journal.IsOwner() {
			return nil, errNotResent
		}
		isRetry = true
		if w.kind&slotCommand != 0 {
			return j.sendCommand(ctx, w, id)
		}
		return j.Calls.CallNumbered(ctx, by, w.kind, w.request, id)
	})
	j.noteAnswer(entryAnswer, w.number, reply, err)
	if err == nil || !isTransient(err) {
		w.answer = &answer{reply, err}
	}
	return reply, err
}

// errNotResent is transient, so that await stops the run and records no answer.
var errNotResent = &fault.Error{Code: fault.Unavailable, Unknown: true,
	Message: "another node continues"}

// slotCommand is added to the kind of a write that is a slot's internal command, and not an
// operation. Its fields are the slot's number and the command's body.
const slotCommand grid.Kind = 0x8000

func commandWrite(slot grid.Slot, kind grid.Kind, body []byte) *wanted {
	fields := append(pack.AppendUint(nil, uint64(slot)), body...)
	return &wanted{request: request{fields, 2}, kind: kind | slotCommand}
}

func (j *history) sendCommand(ctx context.Context, w *write, id grid.RequestID) ([]byte, error) {
	in := pack.NewCursor(w.fields)
	slot := grid.Slot(in.Uint())
	return j.Calls.Command(call.WithID(ctx, id), slot, w.kind&^slotCommand, in.Rest())
}
