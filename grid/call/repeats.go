package call

import (
	"bytes"
	"context"
	"sync"

	"github.com/thronggrid/throng/grid"
)

// RepeatsBytesMax is how much a node remembers of the last writes that had a hook. Each counts as
// repeatBytes, and as its request besides if the hook has changed that.
const RepeatsBytesMax = 8 << 20

const repeatBytes = 128

// repeats remembers what hooks have said to numbered writes. A client that has lost its connection
// sends these again; they are done once, and their hooks should be too.
type repeats struct {
	sync.Mutex
	young, old map[grid.RequestID]repeat // the old are forgotten when the young fill their half
	bytes      int                       // of the young
}

type repeat struct {
	changed       []byte // the request as it shall be; nil: as it came
	before, after bool   // it has passed these
}

// get needs the lock, as does put.
func (r *repeats) get(id grid.RequestID) repeat {
	if x, is := r.young[id]; is {
		return x
	}
	return r.old[id]
}

func (r *repeats) put(id grid.RequestID, x repeat) {
	if r.young == nil || r.bytes > RepeatsBytesMax/2 {
		r.young, r.old, r.bytes = make(map[grid.RequestID]repeat), r.young, 0
	}
	r.young[id] = x
	r.bytes += repeatBytes + len(x.changed)
}

// Once returns a hook for the write with an id, which hears of it once, however often this node is
// sent it. A request that was refused is not remembered: it was not done.
func (c *Client) Once(h *Hook, id grid.RequestID) *Hook {
	r, once := &c.repeats, *h
	id.Low = 0 // it goes up from one attempt to the next
	if h.Before != nil {
		once.Before = func(ctx context.Context, by *grid.Caller, request []byte) ([]byte, error) {
			r.Lock()
			x := r.get(id)
			r.Unlock()
			if !x.before {
				now, err := h.Before(ctx, by, request)
				if err != nil {
					return nil, err
				}
				x = r.passed(id, request, now)
			}
			if x.changed != nil {
				return x.changed, nil
			}
			return request, nil
		}
	}
	if h.After != nil {
		once.After = func(ctx context.Context, by *grid.Caller, request, reply []byte) {
			if r.first(id) {
				h.After(ctx, by, request, reply)
			}
		}
	}
	return &once
}

// passed notes what the hook before a write has made of it.
func (r *repeats) passed(id grid.RequestID, was, now []byte) repeat {
	r.Lock()
	defer r.Unlock()
	x := r.get(id)
	if x.before = true; !bytes.Equal(was, now) {
		x.changed = now
	}
	r.put(id, x)
	return x
}

// first notes that a write was answered, and says whether that is new.
func (r *repeats) first(id grid.RequestID) bool {
	r.Lock()
	defer r.Unlock()
	x := r.get(id)
	if x.after {
		return false
	}
	x.after = true
	r.put(id, x)
	return true
}
