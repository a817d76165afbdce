package job

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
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
	// entryRetired takes the place of a refused write that may be made again, so that its number is
	// not used twice. Its other elements are unused.
	entryRetired
	// entryEffect follows a call outside the cluster that has succeeded. Its other elements are
	// unused.
	entryEffect
)

// history records a job's reads and writes. When the job runs again, it replays the recorded
// results.
type history struct {
	*retrier
	stop   context.CancelCauseFunc
	client grid.ID // of the writes' request IDs
	// persist appends entries to the stored history. It fails with FAILED_PRECONDITION if another
	// runner has taken over.
	persist func(ctx context.Context, entries []byte) error
	journal *Journal
	running context.Context
	effects atomic.Int64 // see Run.Effects
	gaveUp  atomic.Bool  // the function has seen a transient error; see Journal.IsImpatient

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

// entry is a decoded entry of a history.
type entry struct {
	what, key uint64
	request   // of a write
	answer    // of any other entry
	encoded   []byte
}

// readEntries decodes a history. After an error, it still returns the entries before it.
func readEntries(encoded []byte) (all []entry, _ error) {
	for in := pack.NewCursor(encoded); len(in.Rest()) > 0; {
		from := in.Offset()
		more := in.Fields(4)
		e := entry{what: in.Uint(), key: in.Uint()}
		if e.what == entryWrite {
			e.request = request{n: int(in.Uint()), fields: in.Bytes()}
		} else {
			e.answer = readAnswer(&in)
		}
		if err := in.End(more); err != nil {
			return all, err
		}
		e.encoded = encoded[from:in.Offset()]
		all = append(all, e)
	}
	return all, nil
}

// load indexes the reads and writes that earlier runs of the job recorded.
func (j *history) load(entries []entry, version uint64) {
	j.reads = make(map[uint64][]answer)
	if len(entries) == 0 {
		j.noteAnswer(entryBegin, version, nil, nil)
	}
	byNumber := make(map[uint64]*write)
	for _, e := range entries {
		switch e.what {
		case entryRead:
			j.reads[e.key] = append(j.reads[e.key], e.answer)
		case entryWrite:
			j.written++
			j.open = &write{kind: grid.Kind(e.key), number: j.written, request: e.request}
			byNumber[j.written] = j.open
			j.earlier.add(j.open)
		case entryAnswer:
			if w := byNumber[e.key]; w != nil {
				w.answer = &e.answer
			}
		case entryBegin:
			j.first = e.key
			j.course.Reloaded = e.key != version
		case entryRetired:
			j.written++
		}
	}
	j.course.Before = len(byNumber)
	j.course.Left = len(byNumber)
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
	// An interruption cancels the calls that follow it, and the next run must not see their errors.
	// It must not wait for another match again, though.
	isInterrupted := j.running.Err() != nil && !errors.Is(err, ErrUnanswered)
	isFinalError := err != nil && !isTransient(err) && !isInterrupted
	if err == nil || isFinalError {
		j.buffer(what, key, reply, err)
	}
}

// buffer adds a call's reply or error to the job's unsaved history. Unlike noteAnswer, it also
// records temporary errors.
func (j *history) buffer(what, key uint64, reply []byte, err error) {
	if err != nil {
		reply = fault.Of(err).Append(nil)
	}
	j.full = j.full || len(j.fresh)+len(reply) > HistoryBytesMax
	if j.full {
		j.fresh = nil // the job can no longer write, so the buffer will never be sent
		return
	}
	j.fresh = appendEntry(j.fresh, what, key, err != nil, reply)
}

// appendEntry encodes any entry other than a write.
func appendEntry(b []byte, what, key uint64, refused bool, reply []byte) []byte {
	b = pack.AppendUint(pack.AppendUint(pack.AppendArray(b, 4), what), key)
	return pack.AppendBytes(pack.AppendBool(b, refused), reply)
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
	err := j.persist(ctx, b)
	if fault.CodeOf(err) == fault.FailedPrecondition {
		j.stop(err)
	}
	if err != nil {
		return err
	}
	j.fresh = j.fresh[:0]
	j.full = false
	return nil
}
