package job

import (
	"errors"
	"fmt"
	"math"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/pack"
)

// The numbers of fields that every job has in a snapshot, and that stepLevel has added.
const (
	jobFields  = 9
	stepFields = 7
)

// Encode writes a snapshot, which consists of:
//   - the plan;
//   - [last job id, dropped count, job count, …], ending with each schedule's due time and job
//     id, and then the start of a hold if there is one;
//   - for each job, [id, claim stamp, lease end, dropped count, complete chunks, all chunks,
//     handler, subject, due time, …], followed by the chunks of its history. A job that has any of
//     them ends with [kind of receipt, data, seed, start, failures, failure, is unsettled].
func (s *Jobs) Encode(e *pack.Encoder) {
	e.End(s.plan.Append(e.Begin()))
	fields := 3 + 2*len(s.timers)
	if s.heldFrom != 0 {
		fields++
	}
	b := pack.AppendUint(pack.AppendArray(e.Begin(), fields), s.last)
	b = pack.AppendUint(pack.AppendUint(b, s.dropped), uint64(s.byID.Len()))
	for _, x := range s.timers {
		b = pack.AppendUint(pack.AppendInt(b, x.at), x.job)
	}
	if s.heldFrom != 0 {
		b = pack.AppendInt(b, s.heldFrom)
	}
	e.End(b)
	s.byID.Scan(func(id uint64, w *waiting) bool {
		hasMore := w.receipt != 0 || w.Data != "" || w.seed != "" || w.failures > 0
		fields := jobFields
		if hasMore {
			fields += stepFields
		}
		b := pack.AppendUint(pack.AppendArray(e.Begin(), fields), id)
		b = pack.AppendUint(pack.AppendInt(pack.AppendInt(b, w.claim), w.until), w.dropped)
		b = pack.AppendUint(pack.AppendUint(b, uint64(w.whole)), uint64(len(w.history)))
		b = pack.AppendInt(pack.AppendString(pack.AppendString(b, w.Handler), w.Subject), w.At)
		if hasMore {
			b = pack.AppendBytes(pack.AppendUint(b, uint64(w.receipt)), []byte(w.Data))
			b = pack.AppendInt(pack.AppendBytes(b, []byte(w.seed)), w.started)
			b = pack.AppendString(pack.AppendUint(b, uint64(w.failures)), w.failure)
			b = pack.AppendBool(b, w.isUnsettled)
		}
		e.End(b)
		for _, piece := range w.history {
			e.End(pack.AppendBytes(e.Begin(), []byte(piece)))
		}
		return e.Err() == nil
	})
}

// Decode reads a snapshot written by Encode, and rejects any other input.
func Decode(d *pack.Decoder) (s *Jobs, err error) {
	s = New()
	if s.plan, err = ReadPlan(d.Next()); err != nil {
		return nil, fmt.Errorf("decode job plan: %w", err)
	}
	in := d.Next()
	more := in.Fields(3 + 2*len(s.plan.Schedules))
	s.last, s.dropped = in.Uint(), in.Uint()
	count := in.Uint()
	for range s.plan.Schedules {
		s.timers = append(s.timers, timer{min(max(in.Int(), 0), math.MaxInt64/second), in.Uint()})
	}
	if more > 0 {
		s.heldFrom = in.Int()
		more--
	}
	if err := in.End(more); err != nil {
		return nil, fmt.Errorf("decode job timers: %w", err)
	}
	for i := range count {
		if err := s.decodeJob(d); err != nil {
			return nil, fmt.Errorf("job %d of %d: %w", i+1, count, err)
		}
	}
	return s, nil
}

func (s *Jobs) decodeJob(d *pack.Decoder) error {
	in := d.Next()
	more := in.Fields(jobFields)
	id, w := in.Uint(), &waiting{claim: in.Int(), until: in.Int(), dropped: in.Uint()}
	whole, pieces := in.Uint(), in.Uint()
	w.Job = Job{Handler: string(in.String()), Subject: string(in.String()), At: in.Int()}
	if more >= stepFields {
		w.receipt = grid.Kind(in.Uint())
		w.Data = string(in.Bytes())
		w.seed = string(in.Bytes())
		w.started = in.Int()
		w.failures = int(min(in.Uint(), math.MaxInt32))
		w.failure = string(in.String())
		w.isUnsettled = in.Bool()
		more -= stepFields
	}
	if err := in.End(more); err != nil {
		return err
	}
	if before, _, _ := s.byID.Max(); id <= before || id > s.last || whole > pieces {
		return errors.New("job ID or history length out of range")
	}
	for w.whole = int(whole); pieces > 0; pieces-- {
		in = d.Next()
		piece := string(in.Bytes())
		if in.Err() != nil {
			return in.Err()
		}
		w.history, w.bytes = append(w.history, piece), w.bytes+len(piece)
	}
	s.put(id, w)
	return nil
}
