package host

import (
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/chat"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
)

// part is a sequence of consecutive commands from one shard client within a batch.
type part struct {
	client   *client
	from, to int // byte range in batch.commands
	out      *grid.Outcomes
}

// batch collects the commands of one log entry. Commands stay in the order they were flushed, even
// across clients. This matters because a connection's close may arrive through a different client
// than its earlier requests.
type batch struct {
	number   uint64 // proposal number, set by propose
	count    int    // number of commands
	moves    int    // how many of them migrate slots
	commands []byte // concatenated encoded commands
	parts    []part
	round    *round // the batches proposed together with this one; nil if it is in no round
	// deadlines has an entry for each evicted object that this batch loads. The value is the time,
	// in µs, at which commands give up waiting for that object.
	deadlines map[string]int64

	// urgent is false while the batch holds only acknowledgements. They wait up to
	// ackDelayMax to share the log entry of the group's next command; see Group.hurryAcks.
	urgent bool

	staged   int64 // when the first command was queued, in µs
	proposed int64 // when the batch was proposed to Raft, in µs
}

// part returns the run of commands to which client c's next commands are appended. It starts a new
// run unless c also added the batch's last command.
func (b *batch) part(c *client) *part {
	if n := len(b.parts); n > 0 && b.parts[n-1].client == c {
		return &b.parts[n-1]
	}
	b.parts = append(b.parts, part{client: c, from: len(b.commands), out: c.host.takeOutcomes()})
	return &b.parts[len(b.parts)-1]
}

func isUrgent(r grid.Ref) bool {
	return r.Kind != slot.KindAcknowledged && r.Kind != chat.KindArchived
}

func countMoves(refs []grid.Ref) (n int) {
	for i := range refs {
		if slot.IsMove(refs[i].Kind) {
			n++
		}
	}
	return n
}

// hurry makes the batch urgent. The time that acknowledgements have waited is not counted as
// latency.
func (b *batch) hurry(now func() int64) {
	if b.urgent = true; b.count > 0 {
		b.staged = now()
	}
}

// steps returns the batch's latency breakdown, given the times when applying started and finished.
func (b *batch) steps(took, now int64) grid.Steps {
	between := func(from, to int64) uint32 { return uint32(min(micros(from, to), math.MaxUint32)) }
	return grid.Steps{
		Queue:  between(b.staged, b.proposed),
		Commit: between(b.proposed, took),
		Apply:  between(took, now),
	}
}

// encode returns the batch as a log entry. It allocates a new buffer, because Raft and the log's
// cache retain the bytes.
func (b *batch) encode(e *shard.Entry) []byte {
	data := make([]byte, 0, shard.EntryHeadBytesMax+len(b.commands))
	return append(e.AppendHead(data), b.commands...)
}

// queue holds the commands of one group that wait to be proposed, as batches
// that grow until they are taken.
type queue struct {
	bytes atomic.Int64 // total size of the queued batches

	mu      sync.Mutex
	batches []*batch // new commands are appended to the last batch
	closed  error    // if set, add fails with this error
}

// add appends a client's staged commands and reports whether a full batch is waiting. An error
// applies to all the commands.
func (q *queue) add(c *client, s *stage) (full bool, err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed != nil {
		return false, q.closed
	}
	q.bytes.Add(int64(len(s.commands)))
	from, at := 0, 0 // index and byte offset of the next command to add
	for from < len(s.refs) {
		b := q.last(c, s.ends[from]-at)
		to := b.fits(s.ends, from, at)
		p := b.part(c)
		b.commands = append(b.commands, s.commands[at:s.ends[to-1]]...)
		p.to = len(b.commands)
		p.out.Refs = append(p.out.Refs, s.refs[from:to]...)
		if !b.urgent && slices.ContainsFunc(s.refs[from:to], isUrgent) {
			b.hurry(c.host.clock.Micros)
		}
		b.count += to - from
		b.moves += countMoves(s.refs[from:to])
		from, at = to, s.ends[to-1]
	}
	return q.hasFull(), nil
}

// prepend moves the batches of another queue to the front of q. If possible, it merges the two
// batches that become neighbours, so that the queued commands do not wait for an extra log entry.
func (q *queue) prepend(front *queue) error {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.closed != nil || len(front.batches) == 0 {
		return q.closed
	}
	last, rest := front.batches[len(front.batches)-1], q.batches
	if len(rest) > 0 && last.room(rest[0].count, len(rest[0].commands)) {
		last.absorb(rest[0])
		rest = rest[1:]
	}
	q.batches = slices.Concat(front.batches, rest)
	q.bytes.Add(front.bytes.Load())
	return nil
}

// absorb appends the commands of next to b. The map b.deadlines must not be nil.
func (b *batch) absorb(next *batch) {
	for _, p := range next.parts {
		p.from, p.to = p.from+len(b.commands), p.to+len(b.commands)
		b.parts = append(b.parts, p)
	}
	b.commands = append(b.commands, next.commands...)
	b.count, b.staged, b.urgent = b.count+next.count, next.staged, true
	b.moves += next.moves
	maps.Copy(b.deadlines, next.deadlines)
}

// hasFull reports whether the oldest batch is full, so that it can be proposed early. The caller
// holds mu, and the queue must not be empty.
func (q *queue) hasFull() bool { return len(q.batches) > 1 || !q.batches[0].room(1, 1) }

// full reports whether a full batch is waiting.
func (q *queue) full() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.batches) > 0 && q.hasFull()
}

// last returns the newest batch, or starts one if a command of the given size does not fit.
func (q *queue) last(c *client, bytes int) *batch {
	if n := len(q.batches); n > 0 {
		if b := q.batches[n-1]; b.room(1, bytes) {
			return b
		}
	}
	b := c.host.takeBatch()
	b.staged = c.host.clock.Micros()
	q.batches = append(q.batches, b)
	return b
}

// room reports whether the batch has room for the given number of additional commands and bytes. An
// empty batch accepts any size.
func (b *batch) room(commands, bytes int) bool {
	return b.count == 0 ||
		b.count+commands <= EntryCommandsMax && len(b.commands)+bytes <= EntryBytesMax
}

// fits returns the index of the first buffered command that does not fit in the batch. It starts at
// index from, which is at byte offset at, and always accepts at least one command. Command i ends
// at byte offset ends[i].
func (b *batch) fits(ends []int, from, at int) int {
	to := from + 1
	for to < len(ends) && b.count+to+1-from <= EntryCommandsMax &&
		len(b.commands)+ends[to]-at <= EntryBytesMax {
		to++
	}
	return to
}

// take removes and returns the oldest batch, or nil if it is not ready. It is ready in two cases:
//   - begins is set, meaning that a new round of proposals is starting.
//   - The batch is full and room is set, meaning that the group may have another entry in flight.
func (q *queue) take(begins, room bool) *batch {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.batches) == 0 {
		return nil
	}
	b := q.batches[0]
	if !begins && (!room || !q.hasFull()) {
		return nil
	}
	q.batches = slices.Delete(q.batches, 0, 1)
	q.bytes.Add(-int64(len(b.commands)))
	return b
}

// deferredUntil returns the time, in µs, until which the queue's only batch waits for an urgent
// command, or neverAt if no batch waits. It ends a wait that is over.
func (q *queue) deferredUntil(now int64) int64 {
	if q.bytes.Load() == 0 {
		return neverAt
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.batches) == 0 || q.batches[0].urgent {
		return neverAt
	}
	b := q.batches[0]
	if until := b.staged + ackDelayMax.Microseconds(); now < until && !q.hasFull() {
		return until
	}
	b.urgent, b.staged = true, now
	return neverAt
}

// hurryAcks has the group's deferred acknowledgements proposed at once, because something waits for
// them. It never blocks.
func (g *Group) hurryAcks() {
	q := &g.queue
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.batches) > 0 && !q.batches[0].urgent {
		q.batches[0].hurry(g.host.clock.Micros)
		g.host.batcher.kick()
	}
}

func (h *Host) hurryAcks() {
	for _, g := range h.Groups() {
		g.hurryAcks()
	}
}

// drain removes and returns all command batches that are waiting to be proposed.
func (q *queue) drain() []*batch {
	q.mu.Lock()
	defer q.mu.Unlock()
	all := q.batches
	q.batches = nil
	q.bytes.Store(0)
	return all
}

// close makes all later calls to add fail with err.
func (q *queue) close(err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.closed = err
}
