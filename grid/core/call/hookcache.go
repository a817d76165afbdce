package call

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/striped"
)

// RepeatsBytesMax is the size of a node's cache of hook results for recent writes. An entry counts
// as repeatBytes, plus the request's size if the hook modified it.
const RepeatsBytesMax = 8 << 20

// RepeatsTimeMax is how long a write's hook result is cached. It must be well below slot.RowLife,
// the time for which slots remember request ids. After that time, a slot applies a retried write as
// a new one, so its hooks must run again.
const RepeatsTimeMax = 5 * time.Minute

const repeatBytes = 128

// digest identifies a write. It is a cryptographic hash, unlike grid.RequestID.Mark, because a
// collision would let a request bypass its hook.
type digest [sha256.Size]byte

func digestOf(kind grid.Kind, id grid.RequestID, request []byte) digest {
	b := binary.BigEndian.AppendUint16(make([]byte, 0, 64), uint16(kind))
	b = binary.BigEndian.AppendUint64(append(b, id.Client[:]...), id.Seq)
	h := sha256.New()
	h.Write(b)
	h.Write(request)
	return digest(h.Sum(b[:0]))
}

// repeats caches the hook results of writes that have a request ID. A client resends such writes
// after it reconnects. Each write is applied only once, so its hooks should also run only once.
type repeats struct {
	sync.Mutex
	young, old map[digest]repeat // two cache generations, rotated at half of bytesMax
	bytes      int               // size of the young generation
	bytesMax   int               // this stripe's share of RepeatsBytesMax
}

func newRepeats(stripes int) *striped.Set[repeats] {
	return striped.New(stripes, func(int) *repeats {
		return &repeats{bytesMax: RepeatsBytesMax / stripes}
	})
}

type repeat struct {
	changed       []byte // the modified request, or nil if the hook left it unchanged
	since         int64  // when the entry was created, in nanoseconds
	before, after bool   // which hooks have run
}

// get returns the cached hook result for a write, or a new entry if none is cached. Callers of
// r.get and r.put must hold the lock.
func (r *repeats) get(id digest, now int64) repeat {
	x, is := r.young[id]
	if !is {
		x, is = r.old[id]
	}
	if !is || now-x.since >= int64(RepeatsTimeMax) {
		return repeat{since: now}
	}
	return x
}

func (r *repeats) put(id digest, x repeat) {
	if r.young == nil || r.bytes > r.bytesMax/2 {
		r.old = r.young
		r.young = make(map[digest]repeat)
		r.bytes = 0
	}
	r.young[id] = x
	r.bytes += repeatBytes + len(x.changed)
}

// Once wraps the hook h so that it does not run again if this node receives a retry of the same
// write within RepeatsTimeMax. If the hook rejected the write, it does run again, because the write
// was not applied.
func (c *Client) Once(h *Hook, kind grid.Kind, numbers grid.RequestID, request []byte) *Hook {
	id := digestOf(kind, numbers, request)
	r := c.repeats.At(uint64(id[0]))
	once := *h
	if h.Before != nil {
		once.Before = func(ctx context.Context, by *grid.Caller, request []byte) ([]byte, error) {
			r.Lock()
			x := r.get(id, c.Now())
			r.Unlock()
			if !x.before {
				made, err := h.Before(ctx, by, request)
				if err != nil {
					return nil, err
				}
				x = r.passed(id, request, made, c.Now())
			}
			if x.changed != nil {
				return x.changed, nil
			}
			return request, nil
		}
	}
	if h.After != nil {
		once.After = func(ctx context.Context, by *grid.Caller, request, reply []byte) {
			if r.first(id, c.Now()) {
				h.After(ctx, by, request, reply)
			}
		}
	}
	return &once
}

// passed records that a write's before hook accepted it. The was argument is the original request,
// and made is the request that the hook returned.
func (r *repeats) passed(id digest, was, made []byte, now int64) repeat {
	r.Lock()
	defer r.Unlock()
	x := r.get(id, now)
	x.before = true
	if !bytes.Equal(was, made) {
		x.changed = made
	}
	r.put(id, x)
	return x
}

// first marks a write's after hook as run, and reports whether this is the first time.
func (r *repeats) first(id digest, now int64) bool {
	r.Lock()
	defer r.Unlock()
	x := r.get(id, now)
	if x.after {
		return false
	}
	x.after = true
	r.put(id, x)
	return true
}
