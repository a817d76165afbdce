package job

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/thronggrid/throng/grid"
)

// WithHistory wraps a grid.Calls so that a job's operations, queries and commands are recorded,
// and are replayed if the job runs again. Calls made outside a job are not recorded.
func WithHistory(calls grid.Calls) grid.Calls { return withHistory{calls} }

// WithoutHistory returns a context whose calls are not recorded, even inside a job.
func WithoutHistory(ctx context.Context) context.Context {
	return context.WithValue(grid.WithStepRequest(ctx, grid.RequestID{}), historyKey{}, nil)
}

type asReadKey struct{}

// AsRead returns a context whose commands are recorded as reads. It is for reservations, which
// expire by themselves. A step that has only reserved has not written, and its retry reserves
// again.
func AsRead(ctx context.Context) context.Context {
	return context.WithValue(ctx, asReadKey{}, true)
}

type withHistory struct{ grid.Calls }

type historyKey struct{}

// historyOf returns the history of the job running in ctx, or nil outside a job.
func historyOf(ctx context.Context) *history {
	switch v := ctx.Value(historyKey{}).(type) {
	case *history:
		return v
	case Opener:
		if run := v.Open(); run != nil {
			return run.history
		}
	}
	return nil
}

// Opener begins a run only when its step makes a call, for steps that rarely do.
type Opener interface {
	// Open returns the same run each time, and nil once the step has ended.
	Open() *Run
}

// WithOpener returns a context whose calls belong to the Opener's run.
func WithOpener(ctx context.Context, o Opener) context.Context {
	return context.WithValue(ctx, historyKey{}, o)
}

// IsKey reports whether a context's key is the one for the step to which its calls belong.
func IsKey(key any) bool { return key == historyKey{} }

// Recorded reports whether calls with ctx are recorded in a job's history.
func Recorded(ctx context.Context) bool { return historyOf(ctx) != nil }

// Call implements grid.Calls.
func (c withHistory) Call(
	ctx context.Context, by grid.Caller, kind grid.Kind, q grid.Request,
) ([]byte, error) {
	j := historyOf(ctx)
	if j == nil {
		return c.Calls.Call(ctx, by, kind, q)
	}
	asked := request{q.Append(nil), q.Fields()}
	if j.Calls.Changes(kind) {
		return j.decided(j.write(ctx, &wanted{asked, by, kind}))
	}
	return j.read(ctx, keyOf(kind, by.User[:], asked.fields),
		func(ctx context.Context) ([]byte, error) { return j.Calls.Call(ctx, by, kind, asked) })
}

// Query implements grid.Calls.
func (c withHistory) Query(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	j := historyOf(ctx)
	if j == nil {
		return c.Calls.Query(ctx, slot, kind, body)
	}
	return j.read(ctx, keyInSlot(slot, kind, body),
		func(ctx context.Context) ([]byte, error) { return j.Calls.Query(ctx, slot, kind, body) })
}

// Command implements grid.Calls.
func (c withHistory) Command(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	j := historyOf(ctx)
	if j == nil {
		return c.Calls.Command(ctx, slot, kind, body)
	}
	if ctx.Value(asReadKey{}) == nil {
		return j.decided(j.write(ctx, commandWrite(slot, kind, body)))
	}
	return j.read(ctx, keyInSlot(slot, kind, body),
		func(ctx context.Context) ([]byte, error) { return j.Calls.Command(ctx, slot, kind, body) })
}

// Repeat implements grid.Calls. An idempotent command is recorded too, because its reply can
// differ the second time.
func (c withHistory) Repeat(
	ctx context.Context, slot grid.Slot, kind grid.Kind, body []byte,
) ([]byte, error) {
	if Recorded(ctx) {
		return c.Command(ctx, slot, kind, body)
	}
	return c.Calls.Repeat(ctx, slot, kind, body)
}

// WithStableRandom wraps a grid.Calls so that Random returns the same bytes when a job is replayed.
// The bytes are stored in the job's history, so use them for IDs and random choices, never for
// secrets.
func WithStableRandom(ctx context.Context, calls grid.Calls) grid.Calls {
	if j := historyOf(ctx); j != nil {
		return drawing{calls, j}
	}
	return calls
}

type drawing struct {
	grid.Calls
	history *history
}

// Random implements grid.Calls.
func (d drawing) Random(b []byte) {
	// Record the random bytes in the job's history, using their length as the lookup key. All other
	// keys are hashes, so a small number will not collide.
	key := uint64(len(b))
	if before, found := d.history.recall(key); found {
		copy(b, before.reply)
		return
	}
	d.Calls.Random(b)
	d.history.noteRead(key, b, nil)
}

// keyOf returns the hash that identifies a request in a job's history of recorded calls.
func keyOf(kind grid.Kind, whose, body []byte) uint64 {
	return xxhash.Sum64(slices.Concat(whose, body)) + uint64(kind)
}

func keyInSlot(slot grid.Slot, kind grid.Kind, body []byte) uint64 {
	return keyOf(kind, binary.BigEndian.AppendUint32(nil, uint32(slot)), body)
}

// read returns the recorded reply if an earlier run of the job made the same read. Otherwise it
// performs the read and records the reply. It holds no lock while it waits, because a job may query
// hundreds of slots at once.
func (j *history) read(
	ctx context.Context, key uint64, ask func(context.Context) ([]byte, error),
) ([]byte, error) {
	if before, found := j.recall(key); found {
		return before.reply, before.err
	}
	isRetry := false
	reply, err := j.await(ctx, false, func(ctx context.Context) ([]byte, error) {
		if isRetry {
			j.saveAnswer(ctx)
		}
		isRetry = true
		return ask(ctx)
	})
	j.noteRead(key, reply, err)
	return j.decided(reply, err)
}

func (j *history) recall(key uint64) (a answer, found bool) {
	j.mu.Lock()
	defer j.mu.Unlock()
	before := j.reads[key]
	if len(before) == 0 {
		return a, false
	}
	j.reads[key] = before[1:]
	return before[0], true
}

func (j *history) noteRead(key uint64, reply []byte, err error) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.noteAnswer(entryRead, key, reply, err)
}

// decided passes a call's result through, but stops the job if the call's outcome is unknown. If
// the job kept running, its script could mistake the error for a rejection.
func (j *history) decided(reply []byte, err error) ([]byte, error) {
	if errors.As(err, new(unanswered)) {
		j.stop(err)
	}
	return reply, err
}

// Replay summarizes how the current run of a job compares with its earlier runs.
type Replay struct {
	Before   int  // number of writes made by earlier runs of the job
	Reloaded bool // the job first ran with a different version of the script modules
	Left     int  // writes of earlier runs that this run has not repeated
	Inexact  int  // writes assumed to repeat an earlier write, although their content differs
	Late     int  // writes first treated as a repeat, then found to be new and sent late
	Refused  int  // writes sent late and rejected, after the script had seen them succeed
	Waited   bool // a call had to be retried during this run of the job
}

// ReplayOf reports how the job running in ctx has differed from its earlier runs so far.
func ReplayOf(ctx context.Context) (c Replay) {
	if j := historyOf(ctx); j != nil {
		j.mu.Lock()
		defer j.mu.Unlock()
		c = j.course
		c.Waited = j.waited.Load()
	}
	return c
}
