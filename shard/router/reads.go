package router

import (
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/chans"
)

const (
	// readPatience is how long a forwarded read or its result waits behind other reads.
	readPatience = time.Millisecond
	// These limit the goroutines that serve one node's reads, and the buffer of an idle one.
	readersMax      = 256
	quickReadersMax = 8
	idleReadersMax  = 4
	readBufferKept  = 64 << 10
)

var errReadsFull = &fault.Error{Code: fault.ResourceExhausted, Retry: pause,
	Message: "too many forwarded reads are queued at this shard's leader; send fewer at a " +
		"time and retry"}

// query is a read that another node has forwarded, or a read that this node is retrying on its own
// shards.
type query struct {
	itemID  // identifies a read that another node forwarded
	from    grid.Origin
	serial  uint64 // ID of the retry task, if this is a local retry
	level   grid.Level
	request []byte // the query, encoded as a slot.Command without a request id
	refusal error  // set if the leadership check of a linearizable read has failed
}

// size returns the bytes that a query counts toward ReadBytesMax.
func (a *query) size() int64 { return int64(taskBytes + len(a.request)) }

// reads serves the queries that one node has forwarded, so that they do not block its connection.
//
// Most reads take less time than waking a goroutine, so one reader answers all queued queries with
// one message. If that takes longer than readPatience, the finished results are sent, and more
// readers join in. The readers that start between two such events are a shift.
//
// Invariant: after start, a queued query has a reader on its way, or the watchdog is set, or
// readersMax readers are busy.
type reads struct {
	router *Router
	wake   chan uint64 // starts an idle reader in the given shift

	mu      sync.Mutex
	queue   []query
	results reply            // not sent yet
	parked  map[uint64]query // linearizable reads waiting for the leadership check
	serial  uint64           // the latest key in parked

	busy     int    // readers that are running
	idle     int    // readers that wait on wake
	shift    uint64 // increases whenever the busy readers are found to be slow
	attended bool   // a reader of the current shift will take the queued queries
	watchdog clock.Timer
	watching bool // the watchdog is set
	answered bool // a read has finished since then
}

func newReads(r *Router, node uint32) *reads {
	return &reads{router: r, wake: make(chan uint64, idleReadersMax),
		results: reply{node: node}, parked: make(map[uint64]query)}
}

// add queues a query for the next call of start, or fails if that would exceed ReadBytesMax.
func (q *reads) add(a query) error {
	if q.router.readBytes.Add(a.size()) > ReadBytesMax {
		q.router.readBytes.Add(-a.size())
		return errReadsFull
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queue = append(q.queue, a)
	return nil
}

// start makes sure that the queued queries will be answered.
func (q *reads) start() {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case len(q.queue) == 0:
	case q.attended, q.watching:
		q.watch()
	default:
		q.startReaders(1)
	}
}

// startReaders adds up to n readers to the current shift. The caller holds mu.
func (q *reads) startReaders(n int) {
	shift := q.shift
	for range min(n, readersMax-q.busy) {
		q.busy++
		q.attended = true
		if q.idle > 0 {
			q.idle--
			q.wake <- shift
		} else {
			q.router.spawn(func() { q.run(shift) })
		}
	}
}

// watch sets the watchdog, because a query or a result waits behind a read. The caller holds mu.
func (q *reads) watch() {
	if q.watching {
		return
	}
	q.watching = true
	q.answered = false
	if q.watchdog == nil {
		q.watchdog = q.router.Clock.AfterFunc(readPatience, q.relieve)
	} else {
		q.watchdog.Reset(readPatience)
	}
}

// relieve stops relying on the busy readers. It doubles their number, so that a quick read soon
// gets past many slow ones.
func (q *reads) relieve() {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.watching = false
	q.attended = false
	q.shift++
	q.results.send(q.router)
	more := max(q.busy, 1)
	if q.answered { // the readers are not stuck, so many more would only compete for the CPU
		more = min(more, quickReadersMax-q.busy)
	}
	q.startReaders(min(len(q.queue), more))
	if len(q.queue) > 0 && !q.attended && !chans.Closed(q.router.stop) {
		q.watch()
	}
}

// run is a reader's goroutine.
func (q *reads) run(shift uint64) {
	client := q.router.Host.Open(q.confirmed)
	var buffer []byte
	for {
		for a, more := q.take(shift); more; a, more = q.take(shift) {
			buffer = q.serve(client, &a, buffer[:0])
		}
		client.Flush()
		if cap(buffer) > readBufferKept {
			buffer = nil
		}
		if !q.rest() {
			return
		}
		select {
		case shift = <-q.wake:
		case <-q.router.stop:
			return
		}
	}
}

// take returns the next query. If there is none, it sends the results and ends the reader's work.
func (q *reads) take(shift uint64) (a query, found bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.queue) == 0 || chans.Closed(q.router.stop) {
		q.finish(shift)
		return a, false
	}
	a = q.queue[0]
	q.queue[0] = query{}
	q.queue = q.queue[1:]
	if len(q.queue) > 0 || len(q.results.message) > 0 {
		q.watch()
	}
	return a, true
}

// finish is called when a reader finds the queue empty. The caller holds mu.
func (q *reads) finish(shift uint64) {
	q.results.send(q.router)
	q.busy--
	if shift == q.shift {
		q.attended = false
	}
	if q.watching {
		q.watching = false
		q.watchdog.Stop()
	}
}

// rest counts a reader as idle, or returns false if enough others are.
func (q *reads) rest() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.idle+len(q.wake) >= idleReadersMax {
		return false
	}
	q.idle++
	return true
}

// serve answers a query, or parks it. It returns the buffer for reuse.
func (q *reads) serve(client grid.ShardClient, a *query, buffer []byte) []byte {
	in := pack.NewCursor(a.request)
	var c slot.Command
	err := c.Decode(&in)
	switch {
	case err != nil:
		c = slot.Command{}
	case a.refusal != nil:
		err = a.refusal
	case a.level == grid.Linearizable:
		err = q.park(client, a, c.Slot)
		if err == nil {
			return buffer
		}
	default:
		client.Flush() // the parked reads must not wait for this one
		buffer, err = client.Read(c.Slot, a.level, c.Kind, c.Body, buffer)
	}
	q.answer(a, &c, buffer, err)
	q.router.readBytes.Add(-a.size())
	return buffer
}

// park holds a linearizable read until this node has confirmed that it still leads the shard.
func (q *reads) park(client grid.ShardClient, a *query, s grid.Slot) error {
	q.mu.Lock()
	q.serial++
	serial := q.serial
	q.parked[serial] = *a
	q.mu.Unlock()
	err := client.Confirm(s, grid.Ref{Conn: serial, Slot: s})
	if err != nil {
		q.mu.Lock()
		delete(q.parked, serial)
		q.mu.Unlock()
	}
	return err
}

// confirmed receives the results of leadership checks, and queues their reads again as plain
// leader reads.
func (q *reads) confirmed(o *grid.Outcomes) {
	q.mu.Lock()
	for _, ref := range o.Refs {
		if a, found := q.parked[ref.Conn]; found {
			delete(q.parked, ref.Conn)
			a.level = grid.Leader
			a.refusal = o.Err
			q.queue = append(q.queue, a)
		}
	}
	q.mu.Unlock()
	o.Release()
	q.start()
}

// answer adds a query's result to the reply for the node that forwarded the query. The result of a
// local retry is delivered directly.
func (q *reads) answer(a *query, c *slot.Command, out []byte, err error) {
	status := byte(fault.OK)
	if err == grid.ErrPartial {
		status = grid.StatusPartial
		err = nil
	}
	if a.from == 0 {
		q.answerRetry(a.serial, status, out, err)
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.answered = true
	if err != nil {
		q.results.fail(q.router, a.from, a.itemID, c, err)
	} else {
		q.results.add(q.router, a.from, a.itemID, status, out)
	}
}

func (q *reads) answerRetry(serial uint64, status byte, out []byte, err error) {
	ref := grid.Ref{Conn: serial}
	if err != nil {
		q.router.refuseTask(serial, ref, err)
		return
	}
	result := append([]byte{status}, out...)
	ends := []uint32{uint32(len(result))}
	q.router.retried(&grid.Outcomes{Refs: []grid.Ref{ref}, Bytes: result, Ends: ends})
}
