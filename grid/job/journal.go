package job

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// Journaled returns calls of which those of jobs are noted. Others pass, and so does what is no
// operation.
func Journaled(calls grid.Calls) grid.Calls { return journaled{calls} }

type journaled struct{ grid.Calls }

type journalKey struct{}

// Call implements grid.Calls.
func (c journaled) Call(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	j, is := ctx.Value(journalKey{}).(*journal)
	if !is {
		return c.Calls.Call(ctx, by, kind, q)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	call, asked := j.read, request{q.Append(nil), q.Fields()}
	if j.Calls.Changes(kind) {
		call = j.write
	}
	reply, err := call(ctx, by, kind, asked)
	if errors.As(err, new(unanswered)) {
		j.stop(err) // lest the function take the error for a refusal, and go on
	}
	return reply, err
}

// What the entries of a journal begin with.
const (
	entryRead   = iota // [0, key, refused, reply or error]
	entryWrite         // [1, kind, number of fields, fields]
	entryAnswer        // [2, the write's number, refused, reply or error]
)

// journal is what a job has done so far.
type journal struct {
	*claim
	stop context.CancelCauseFunc

	mu      sync.Mutex
	reads   map[uint64][]answer    // of earlier runs, by their keys; not given again yet
	writes  map[grid.Kind][]*write // likewise, in their order
	written uint64                 // the number of the last write
	fresh   []byte                 // entries that the slot does not have
	full    bool                   // some did not fit
}

type answer struct {
	reply []byte
	err   error
}

type write struct {
	request
	number  uint64
	*answer // nil: it may or may not be done
}

// request is one whose fields are written.
type request struct {
	fields []byte
	n      int
}

func (r request) Fields() int            { return r.n }
func (r request) Append(b []byte) []byte { return append(b, r.fields...) }

// load reads what earlier runs have noted.
func (j *journal) load(ctx context.Context) error {
	var all []byte
	for place := range j.pieces {
		query := pack.AppendUint(pack.AppendUint(pack.AppendArray(nil, 2), j.id), place)
		reply, err := j.insist(ctx, func(ctx context.Context) ([]byte, error) {
			return j.Calls.Query(ctx, home(), kindPiece, query)
		})
		if err != nil {
			return err
		}
		in := pack.NewCursor(reply)
		in.Fields(1)
		all = append(all, in.Bytes()...)
	}
	j.reads, j.writes = make(map[uint64][]answer), make(map[grid.Kind][]*write)
	byNumber, in := make(map[uint64]*write), pack.NewCursor(all)
	for len(in.Rest()) > 0 {
		more := in.Fields(4)
		switch what, key := in.Uint(), in.Uint(); what {
		case entryRead:
			j.reads[key] = append(j.reads[key], readAnswer(&in))
		case entryWrite:
			j.written++
			w := &write{number: j.written, request: request{n: int(in.Uint()), fields: in.Bytes()}}
			byNumber[w.number], j.writes[grid.Kind(key)] = w, append(j.writes[grid.Kind(key)], w)
		default:
			if a := readAnswer(&in); byNumber[key] != nil {
				byNumber[key].answer = &a
			}
		}
		if err := in.End(more); err != nil {
			return err
		}
	}
	return nil
}

func readAnswer(in *pack.Cursor) answer {
	refused, b := in.Bool(), in.Bytes()
	if refused {
		e := pack.NewCursor(b)
		return answer{err: fault.Read(&e)}
	}
	return answer{reply: b}
}

// noteAnswer keeps an answer for the slot, which gets it before the next write.
func (j *journal) noteAnswer(what, key uint64, reply []byte, err error) {
	if err != nil && isPassing(err) {
		return
	}
	if err != nil {
		reply = fault.Of(err).Append(nil)
	}
	if j.full = j.full || len(j.fresh)+len(reply) > JournalBytesMax; j.full {
		j.fresh = nil // a job that only reads from here on needs none of it
		return
	}
	b := pack.AppendUint(pack.AppendUint(pack.AppendArray(j.fresh, 4), what), key)
	j.fresh = pack.AppendBytes(pack.AppendBool(b, err != nil), reply)
}

// read answers as an earlier run was answered that asked the same, or else asks.
func (j *journal) read(
	ctx context.Context, by grid.Caller, kind grid.Kind, q request,
) ([]byte, error) {
	key := xxhash.Sum64(slices.Concat(by.User[:], q.fields)) + uint64(kind)
	if before := j.reads[key]; len(before) > 0 && !readAgain {
		j.reads[key] = before[1:]
		return before[0].reply, before[0].err
	}
	reply, err := j.insist(ctx, func(ctx context.Context) ([]byte, error) {
		return j.Calls.Call(ctx, by, kind, q)
	})
	j.noteAnswer(entryRead, key, reply, err)
	return reply, err
}

// write does a write once.
func (j *journal) write(
	ctx context.Context, by grid.Caller, kind grid.Kind, q request,
) ([]byte, error) {
	w := j.earlier(kind, q)
	if w == nil {
		if err := j.noteWrite(ctx, kind, q); err != nil {
			return nil, err
		}
		w = &write{request: q, number: j.written}
	}
	if w.answer != nil {
		return w.reply, w.err
	}
	id := grid.RequestID{Seq: w.number, Low: w.number, Mark: grid.MarkOf(w.fields)}
	binary.BigEndian.PutUint64(id.Client[:], j.id)
	binary.BigEndian.PutUint64(id.Client[8:], xxhash.Sum64(j.Job.append(nil)))
	reply, err := j.insist(ctx, func(ctx context.Context) ([]byte, error) {
		return j.Calls.CallNumbered(ctx, by, kind, w.request, id)
	})
	j.noteAnswer(entryAnswer, w.number, reply, err)
	return reply, err
}

// earlier returns the write of an earlier run that one stands for; nil: it is new. That is the same
// request if there is one, and else the next of its kind: it may have a time in it, or a random id.
func (j *journal) earlier(kind grid.Kind, q request) *write {
	all := j.writes[kind]
	if len(all) == 0 {
		return nil
	}
	const near = 16 // calls that a function makes at a time come in any order
	i := max(0, slices.IndexFunc(all[:min(near, len(all))],
		func(w *write) bool { return bytes.Equal(w.fields, q.fields) }))
	w := all[i]
	copy(all[1:], all[:i])
	j.writes[kind] = all[1:]
	return w
}

// noteWrite gives the slot a write, and all that came before it.
func (j *journal) noteWrite(ctx context.Context, kind grid.Kind, q request) error {
	if j.full {
		return errJournal
	}
	b := pack.AppendUint(pack.AppendUint(pack.AppendArray(j.fresh, 4), entryWrite), uint64(kind))
	b = pack.AppendBytes(pack.AppendUint(b, uint64(q.n)), q.fields)
	j.full = true // if this fails, nobody knows what the slot has
	for len(b) > 0 {
		n := min(len(b), pieceBytes)
		err := j.note(ctx, j.pieces, b[:n], n == len(b))
		if fault.CodeOf(err) == fault.FailedPrecondition {
			j.stop(err)
		}
		if err != nil {
			return err
		}
		b, j.pieces = b[n:], j.pieces+1
	}
	j.fresh, j.full, j.written = j.fresh[:0], false, j.written+1
	return nil
}
