package router

import (
	"sync"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/chans"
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
}

// reads serves forwarded queries on its own goroutine, so that a large query does not block a peer
// connection.
type reads struct {
	router *Router
	client grid.ShardClient
	wake   chan struct{}

	mu      sync.Mutex
	queue   []query
	bytes   int              // total size of all queries held in this struct
	parked  map[uint64]query // linearizable reads waiting for the leadership check
	serial  uint64
	refused []refusedQuery // linearizable reads whose leadership check failed
}

type refusedQuery struct {
	query
	err error
}

func (q *reads) start(r *Router) {
	q.router, q.wake, q.parked = r, make(chan struct{}, 1), make(map[uint64]query)
	q.client = r.Host.Open(q.confirmed)
	r.running.Go(q.run)
}

// size returns the bytes that a query counts toward ReadBytesMax.
func (a *query) size() int { return taskBytes + len(a.request) }

// add queues a query, or fails if the queue would exceed ReadBytesMax. It is safe for concurrent
// use.
func (q *reads) add(a query) error {
	q.mu.Lock()
	full := q.bytes+a.size() > ReadBytesMax
	if !full {
		q.queue = append(q.queue, a)
		q.bytes += a.size()
	}
	q.mu.Unlock()
	if full {
		return errReadsFull
	}
	q.kick()
	return nil
}

func (q *reads) kick() { chans.Wake(q.wake) }

func (q *reads) run() {
	for {
		select {
		case <-q.wake:
			q.round()
		case <-q.router.stop:
			return
		}
	}
}

// round answers all queued queries.
func (q *reads) round() {
	q.mu.Lock()
	all, refused := q.queue, q.refused
	q.queue, q.refused = nil, nil
	q.mu.Unlock()
	replies := make(map[uint32]*reply)
	for _, a := range refused {
		q.answer(replies, &a.query, nil, a.err)
	}
	var room []byte
	for i := range all {
		a := &all[i]
		in := pack.NewCursor(a.request)
		var c slot.Command
		if err := c.Decode(&in); err != nil {
			q.answer(replies, a, nil, err)
			continue
		}
		if a.level == grid.Linearizable {
			if err := q.park(a, c.Slot); err != nil {
				q.answer(replies, a, nil, err)
			}
			continue
		}
		out, err := q.client.Read(c.Slot, a.level, c.Kind, c.Body, room[:0])
		q.answer(replies, a, out, err)
		room = out
	}
	q.client.Flush()
	for _, p := range replies {
		p.send(q.router)
	}
	q.mu.Lock()
	for i := range all {
		q.bytes -= all[i].size()
	}
	for i := range refused {
		q.bytes -= refused[i].size()
	}
	q.mu.Unlock()
}

// park holds a linearizable read until this node has confirmed that it still leads the shard.
func (q *reads) park(a *query, s grid.Slot) error {
	q.mu.Lock()
	q.serial++
	serial := q.serial
	q.parked[serial] = *a
	q.bytes += a.size() // keep counting the query after q.round subtracts its size
	q.mu.Unlock()
	err := q.client.Confirm(s, grid.Ref{Conn: serial, Slot: s})
	if err != nil {
		q.mu.Lock()
		delete(q.parked, serial)
		q.bytes -= a.size()
		q.mu.Unlock()
	}
	return err
}

// confirmed receives the results of the leadership checks for linearizable reads. A read whose
// check succeeded is queued again as a plain leader read.
func (q *reads) confirmed(o *grid.Outcomes) {
	q.mu.Lock()
	for _, ref := range o.Refs {
		a, ok := q.parked[ref.Conn]
		delete(q.parked, ref.Conn)
		switch {
		case !ok:
		case o.Err != nil:
			q.refused = append(q.refused, refusedQuery{a, o.Err})
		default:
			a.level = grid.Leader
			q.queue = append(q.queue, a)
		}
	}
	q.mu.Unlock()
	o.Release()
	q.kick()
}

// answer adds a query's result to the reply for the node that forwarded the query. The result of a
// local retry is delivered directly.
func (q *reads) answer(replies map[uint32]*reply, a *query, out []byte, err error) {
	status := byte(fault.OK)
	if err == grid.ErrPartial {
		status, err = grid.StatusPartial, nil
	}
	r := q.router
	if a.from == 0 {
		ref := grid.Ref{Conn: a.serial}
		switch {
		case err != nil:
			r.refuseTask(a.serial, ref, err)
		default:
			b := append([]byte{status}, out...)
			ends := []uint32{uint32(len(b))}
			r.retried(&grid.Outcomes{Refs: []grid.Ref{ref}, Bytes: b, Ends: ends})
		}
		return
	}
	node := a.from.Node()
	p := replies[node]
	if p == nil {
		p = &reply{node: node}
		replies[node] = p
	}
	if err == nil {
		p.add(r, a.from, a.itemID, status, out)
		return
	}
	in := pack.NewCursor(a.request)
	var c slot.Command
	if c.Decode(&in) != nil {
		c = slot.Command{}
	}
	p.fail(r, a.from, a.itemID, &c, err)
}
