package job

import (
	"context"
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
)

// The types of entries in a job's history, which is the log of calls that is replayed if the job
// runs again. Each entry is an array of four elements: its type and the three described below.
const (
	// entryRead records the result of a read: the request's hash, a flag that is true if the read
	// failed, and the encoded reply or error.
	entryRead = iota
	// entryWrite records a write before it is sent: the request's grid.Kind, its number of fields,
	// and the encoded fields.
	entryWrite
	// entryAnswer records the result of a write: the write's position among the job's writes
	// (starting at 1), a flag that is true if the write failed, and the encoded reply or error.
	entryAnswer
	// entryBegin records which version of the script modules first ran the job. The version is
	// followed by two unused elements, false and empty bytes.
	entryBegin
)

// history records a job's reads and writes. When the job runs again, it replays the recorded
// results.
type history struct {
	*claim
	stop context.CancelCauseFunc

	mu      sync.Mutex
	reads   map[uint64][]answer // recorded replies not yet replayed, by request hash
	earlier earlier             // the writes made by earlier runs of the job
	open    *write              // the previous run's last write, whose outcome may be unknown
	course  Replay
	first   uint64 // the version of the modules that first ran the job, if it has run before
	written uint64 // sequence number of the job's latest write
	fresh   []byte // encoded history entries not yet sent to the job slot
	full    bool   // some calls could not be recorded, so the job may not write
}

type answer struct {
	reply []byte
	err   error
}

type write struct {
	request
	kind    grid.Kind
	number  uint64
	*answer      // nil if the outcome is unknown
	taken   bool // the current run has repeated this write
	// lent is set if the job's current run made a write with different content that is assumed to
	// repeat this recorded write. It points to that newer write.
	lent *wanted
}

// request is a grid.Request that is already encoded.
type request struct {
	fields []byte
	n      int
}

func (r request) Fields() int            { return r.n }
func (r request) Append(b []byte) []byte { return append(b, r.fields...) }

// load fetches and decodes the reads and writes that earlier runs of the job recorded.
func (j *history) load(ctx context.Context, version uint64) error {
	var all []byte
	for place := range j.pieces {
		query := appendPieceQuery(nil, pieceQuery{j.id, place})
		r, err := call.Reply[pieceReply](j.retry(ctx, func(ctx context.Context) ([]byte, error) {
			return j.Calls.Query(ctx, home(), kindPiece, query)
		}))
		if err != nil {
			return err
		}
		all = append(all, r.piece...)
	}
	j.reads = make(map[uint64][]answer)
	if j.pieces == 0 {
		j.noteAnswer(entryBegin, version, nil, nil)
	}
	byNumber, in := make(map[uint64]*write), pack.NewCursor(all)
	for len(in.Rest()) > 0 {
		more := in.Fields(4)
		switch what, key := in.Uint(), in.Uint(); what {
		case entryRead:
			j.reads[key] = append(j.reads[key], readAnswer(&in))
		case entryWrite:
			j.written++
			w := &write{kind: grid.Kind(key), number: j.written,
				request: request{n: int(in.Uint()), fields: in.Bytes()}}
			byNumber[w.number], j.open = w, w
			j.earlier.add(w)
		case entryBegin:
			readAnswer(&in)
			j.first = key
			j.course.Reloaded = key != version
		default:
			if a := readAnswer(&in); byNumber[key] != nil {
				byNumber[key].answer = &a
			}
		}
		if err := in.End(more); err != nil {
			return err
		}
	}
	j.course.Before, j.course.Left = int(j.written), int(j.written)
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

// noteAnswer buffers a call's result for the job's history. Buffered results are saved in the job
// queue's slot before the job's next write.
func (j *history) noteAnswer(what, key uint64, reply []byte, err error) {
	if err == nil || !isTransient(err) {
		j.buffer(what, key, reply, err)
	}
}

// buffer adds a call's reply or error to the job's unsaved history. Unlike noteAnswer, it also
// records temporary errors.
func (j *history) buffer(what, key uint64, reply []byte, err error) {
	if err != nil {
		e := fault.Of(err)
		if !j.Calls.AtLevel(fault.ReasonLevel) { // an older node may replay the job
			e = e.AtLevel(0)
		}
		reply = e.Append(nil)
	}
	if j.full = j.full || len(j.fresh)+len(reply) > HistoryBytesMax; j.full {
		j.fresh = nil // the job can no longer write, so the buffer will never be sent
		return
	}
	b := pack.AppendUint(pack.AppendUint(pack.AppendArray(j.fresh, 4), what), key)
	j.fresh = pack.AppendBytes(pack.AppendBool(b, err != nil), reply)
}

// noteWrite saves a new write request, and the call results buffered before it, in the job's stored
// history.
func (j *history) noteWrite(ctx context.Context, kind grid.Kind, q request) error {
	b := pack.AppendUint(pack.AppendUint(pack.AppendArray(j.fresh, 4), entryWrite), uint64(kind))
	err := j.store(ctx, pack.AppendBytes(pack.AppendUint(b, uint64(q.n)), q.fields))
	if err == nil {
		j.written++
	}
	return err
}

// store appends the encoded entries in b to the job's stored history. b must start with the
// buffered entries (j.fresh). Even if b is empty, store checks that this runner still holds the
// job's lease.
func (j *history) store(ctx context.Context, b []byte) error {
	if j.full {
		return errHistory
	}
	// Block the job's further writes until every chunk of this history update is stored. After a
	// failure, writes stay blocked, because it is unknown how much was stored.
	j.full = true
	for first := true; first || len(b) > 0; first = false {
		n := min(len(b), pieceBytes)
		err := j.note(ctx, j.pieces, b[:n], n == len(b))
		if fault.CodeOf(err) == fault.FailedPrecondition {
			j.stop(err)
		}
		if err != nil {
			return err
		}
		b, j.pieces = b[n:], j.pieces+uint64(min(n, 1))
	}
	j.fresh, j.full = j.fresh[:0], false
	return nil
}
