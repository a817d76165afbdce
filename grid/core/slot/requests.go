package slot

import (
	"encoding/binary"
	"math/bits"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

const (
	// RowLife is how long a client's request ids are kept after their last use, in microseconds of
	// logical time. Clients stop retrying after half of this time.
	RowLife = 10 * 60 * 1_000_000
	// RowsMax is how many clients may have stored results in one slot. At the limit, a new client
	// evicts the least recently active one. Below expiryLevel, the new client is rejected instead.
	RowsMax = 1 << 18
	// ClientsMax is how many clients a slot remembers, including clients whose results were
	// evicted.
	ClientsMax = 1 << 25
	// ResultBytesMax is the size of the largest result that a slot stores for answering a retried
	// write.
	ResultBytesMax = 512
	// KeptBytesMax limits the total size of a slot's stored results. Above it, the slot records
	// only that a request completed.
	KeptBytesMax = 64 << 20

	// useGrain is the resolution of a client's last-use time (row.used), in microseconds. A busy
	// client's row therefore moves in the LRU list only once per second, not with every command.
	useGrain = 1_000_000
)

var (
	errRowsFull = &fault.Error{Code: fault.ResourceExhausted, Retry: time.Minute,
		Message: "too many clients changed this slot in the last ten minutes; " +
			"ask again in a minute"}
	errWindow = fault.New(fault.OutOfRange,
		"a request number must be from the lowest unanswered one (low) to less than low+%d; "+
			"wait for answers before you send more", grid.RequestsMax)
)

// row stores the results of one client's recent requests, so that a retry gets the original result
// instead of executing again. Results with a sequence number below row.low are dropped.
type row struct {
	client grid.ID
	low    uint64
	done   uint64 // bitmap of executed requests: bit seq%64, for low ≤ seq < low+64
	used   int64  // logical time of the last use, accurate to useGrain

	prev, next uint32 // LRU list links: row index+1, or 0 for none

	// kept[head:] holds the results of the executed requests, in execution order. Each entry is a
	// sequence number (uvarint), a fingerprint (uint32, from Command.mark), a length (uvarint) and
	// the result. A length of 0 means that the result was dropped.
	kept  []byte
	head  uint32
	count int32 // number of stored results
	// shared is set if a clone also uses the array behind row.kept. The array must then be copied
	// before writing.
	shared bool
}

// rowsPerPage is the number of clients per page of the request table. Most slots have only a few.
const rowsPerPage = 8

type page struct {
	gen  uint64
	rows [rowsPerPage]row
}

// requests is a slot's table for deduplicating writes. Rows are stored in copy-on-write pages and
// linked in LRU order. The index is not cloned; decoding rebuilds it.
type requests struct {
	holds    grid.Life // of the table's ids
	gen      uint64
	tableGen uint64 // differs from gen while the pages slice may be shared with a clone
	pages    []*page
	count    uint32 // number of row indexes ever allocated
	bytes    int    // total size of the stored results
	free     []uint32
	live     int
	// oldest and newest are the ends of the LRU list: row index+1, or 0 for none.
	oldest, newest uint32
	index          map[grid.ID]uint32
	evicted        evicted
}

func (t *requests) at(o uint32) *row { return &t.pages[o/rowsPerPage].rows[o%rowsPerPage] }

// writable returns the client row at index o for modification. If a clone shares the row's page,
// the page is copied first.
func (t *requests) writable(o uint32) *row {
	p := t.pages[o/rowsPerPage]
	if p.gen != t.gen {
		if t.tableGen != t.gen {
			t.pages, t.tableGen = slices.Clone(t.pages), t.gen
		}
		c := *p
		c.gen = t.gen
		for i := range c.rows {
			c.rows[i].shared = true
		}
		p = &c
		t.pages[o/rowsPerPage] = p
	}
	return &p.rows[o%rowsPerPage]
}

// clone returns a read-only copy that shares the pages and the slice that lists them. Appending
// pages later is safe, because they lie beyond the length of the clone's slice.
func (t *requests) clone() requests {
	c := *t
	c.index, c.free, c.evicted = nil, nil, t.evicted.clone()
	t.gen++
	return c
}

// admit looks up a request id. For a retry, it returns the stored result. If it returns neither a
// result nor an error, the request is new: the caller must execute it and pass the returned row
// index to t.record.
func (t *requests) admit(
	id *grid.RequestID, mark uint32, stamp int64, level uint64,
) (o uint32, prior []byte, err error) {
	t.expire(stamp, expiresMax)
	if id.Seq < id.Low || id.Seq-id.Low >= grid.RequestsMax {
		return 0, nil, errWindow
	}
	o, ok := t.index[id.Client]
	if !ok {
		o, err = t.admitClient(id, stamp, level)
		return o, nil, err
	}
	r := t.writable(o)
	if stamp-r.used >= useGrain {
		t.unlink(o)
		r = t.writable(o)
		r.used = stamp
		t.link(o)
	}
	if id.Low > r.low {
		t.bytes -= r.forget(id.Low)
	}
	if id.Seq < r.low {
		return 0, nil, grid.ErrForgotten
	}
	if r.done&(1<<(id.Seq%64)) == 0 {
		return o, nil, nil
	}
	was, prior := r.result(id.Seq)
	switch {
	case was != mark:
		return 0, nil, grid.ErrReused
	case len(prior) == 0:
		return 0, nil, grid.ErrDropped
	}
	return o, prior, nil
}

// admitClient adds a client to the request table, and returns its row index. It fails if the table
// is full. It also fails if the client was evicted earlier and this request may be a retry.
func (t *requests) admitClient(id *grid.RequestID, stamp int64, level uint64) (uint32, error) {
	low := id.Low
	switch highest := t.evicted.highest(&id.Client); {
	case id.Seq < highest:
		return 0, grid.ErrForgotten
	case id.Seq == highest:
		return 0, grid.ErrDropped
	case highest > 0:
		low = max(low, highest+1)
	}
	if t.live >= RowsMax {
		mayEvict := level >= expiryLevel && t.holds != grid.OfStep
		if !mayEvict || t.live+t.evicted.count >= ClientsMax {
			return 0, t.errFull()
		}
		t.evictOldest()
	}
	return t.insert(id.Client, low, stamp), nil
}

// evictOldest drops the least recently active client's results. Its retries are then rejected.
func (t *requests) evictOldest() {
	t.evicted.add(t.at(t.oldest-1), t.life())
	t.remove(t.oldest - 1)
}

// record stores a newly executed request's result for retries. o is the index of the client's row,
// as returned by t.admit.
func (t *requests) record(o uint32, seq uint64, mark uint32, result []byte) {
	r := t.writable(o)
	if len(result) > ResultBytesMax || t.bytes+len(result) > KeptBytesMax {
		result = nil
	}
	r.keep(seq, mark, result)
	t.bytes += len(result)
}

// keep adds one request's result to the client's stored results.
func (r *row) keep(seq uint64, mark uint32, result []byte) {
	r.done |= 1 << (seq % 64)
	need := 2*binary.MaxVarintLen64 + 4 + len(result)
	if r.shared || len(r.kept)+need > cap(r.kept) {
		rest := r.kept[r.head:]
		b := r.kept[:0]
		if room := len(rest) + need; r.shared || room > cap(b) || 2*len(rest) > cap(b) {
			b = make([]byte, 0, 2*len(rest)+need)
			r.shared = false
		}
		r.kept, r.head = append(b, rest...), 0
	}
	r.kept = binary.AppendUvarint(r.kept, seq)
	r.kept = binary.LittleEndian.AppendUint32(r.kept, mark)
	r.kept = binary.AppendUvarint(r.kept, uint64(len(result)))
	r.kept = append(r.kept, result...)
	r.count++
}

// forget raises r.low, the client's lowest unanswered sequence number, and drops the results of
// earlier requests. It returns the number of bytes dropped.
func (r *row) forget(low uint64) (bytes int) {
	for s := r.low; s < low && s < r.low+64; s++ {
		r.done &^= 1 << (s % 64)
	}
	r.low = low
	for int(r.head) < len(r.kept) {
		seq, _, n, result := kept(r.kept[r.head:])
		if seq >= low {
			return bytes + r.compact()
		}
		bytes += len(result)
		r.head += uint32(n)
		r.count--
	}
	if !r.shared {
		r.kept, r.head = r.kept[:0], 0
	}
	return bytes
}

// compact drops obsolete results, numbered below r.low, from the middle of the buffer. They end up
// there when requests execute out of order. It returns the number of bytes dropped.
func (r *row) compact() (bytes int) {
	if int(r.count) == bits.OnesCount64(r.done) {
		return 0 // the common case: no obsolete results
	}
	old := r.kept[r.head:]
	if r.shared {
		r.kept = make([]byte, 0, cap(r.kept))
	}
	r.kept, r.head, r.shared = r.kept[:0], 0, false
	for len(old) > 0 {
		seq, _, n, result := kept(old)
		if seq >= r.low {
			r.kept = append(r.kept, old[:n]...)
		} else {
			bytes += len(result)
			r.count--
		}
		old = old[n:]
	}
	return bytes
}

// result returns the fingerprint and stored result of a completed request.
func (r *row) result(seq uint64) (mark uint32, result []byte) {
	for b := r.kept[r.head:]; len(b) > 0; {
		s, mark, n, result := kept(b)
		if s == seq {
			return mark, result
		}
		b = b[n:]
	}
	return 0, nil
}

// kept decodes the first entry in b, which has the format of row.kept. It returns the request's
// sequence number and fingerprint, the entry's size in bytes, and the request's stored result.
func kept(b []byte) (seq uint64, mark uint32, n int, result []byte) {
	seq, i := binary.Uvarint(b)
	mark = binary.LittleEndian.Uint32(b[i:])
	size, j := binary.Uvarint(b[i+4:])
	from := i + 4 + j
	n = from + int(size)
	return seq, mark, n, b[from:n]
}

// insert adds a row for a new client as the most recently used.
func (t *requests) insert(client grid.ID, low uint64, stamp int64) uint32 {
	var o uint32
	if n := len(t.free); n > 0 {
		o, t.free = t.free[n-1], t.free[:n-1]
	} else {
		o = t.count
		t.count++
		if int(o/rowsPerPage) == len(t.pages) {
			t.pages = append(t.pages, &page{gen: t.gen})
		}
	}
	*t.writable(o) = row{client: client, low: low, used: stamp}
	t.link(o)
	if t.index == nil {
		t.index = make(map[grid.ID]uint32)
	}
	t.index[client] = o
	t.live++
	return o
}

// link appends the client row at index o to the LRU list.
func (t *requests) link(o uint32) {
	r := t.writable(o)
	r.prev, r.next = t.newest, 0
	if t.newest != 0 {
		t.writable(t.newest - 1).next = o + 1
	} else {
		t.oldest = o + 1
	}
	t.newest = o + 1
}

// unlink removes the client row at index o from the LRU list.
func (t *requests) unlink(o uint32) {
	r := *t.at(o)
	if r.prev != 0 {
		t.writable(r.prev - 1).next = r.next
	} else {
		t.oldest = r.next
	}
	if r.next != 0 {
		t.writable(r.next - 1).prev = r.prev
	} else {
		t.newest = r.prev
	}
}
