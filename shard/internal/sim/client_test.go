package sim

import (
	"maps"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard/assembly"
)

const (
	// The bounds of a client's timeout for one reply. The maximum exceeds the ten seconds for which a router retries.
	tryTimeoutMin = 1500 * time.Millisecond
	tryTimeoutMax = 12 * time.Second
	giveUp        = 20 * time.Second // how long a client retries
)

// client sends one request at a time, to any node, and repeats it with the same request id
// until it knows the outcome or gives up.
type client struct {
	w       *world
	rand    *rand.Rand
	numbers *numbers
	caller  grid.Caller
	ops     map[grid.Kind]grid.Op // this client's table of operations
	// If direct is set, requests bypass the router, whose leader tracking and retries would hide errors.
	direct bool
	// If patient is set, the client always retries failed commands.
	patient bool
	// If dying is set, the client simulates a gateway that crashes after a database transaction, before it notifies the
	// slots.
	dying  bool
	node   int
	tries  uint32
	age    time.Duration // age of the last stale read
	inbox  chan answer
	opened map[*node]shardsOf
	// name is the client's ID in the linearizability history. The client gets a new ID after an unknown outcome,
	// because that operation may still be running.
	name int
	// unsureCreates counts the commands that may have created an account without a reply.
	unsureCreates int
	// turn is a semaphore for the code under test, which may call one client from several goroutines.
	turn chan struct{}

	mu sync.Mutex
	// asked maps the attempt number of each unanswered command to the node that received it.
	asked map[uint32]lifeOf
}

type shardsOf struct {
	life   int // the node's incarnation when the client was opened
	shards grid.ShardClient
}

// lifeOf identifies one incarnation of a node.
type lifeOf struct {
	node *node
	life int
}

type answer struct {
	try       uint32
	err       error
	status    byte
	body      []byte
	confirmed bool
}

func (w *world) newClient(n uint64, s *numbers) *client {
	c := &client{w: w, numbers: s, rand: rand.New(rand.NewPCG(w.seed, 100+n)),
		inbox: make(chan answer, 64), opened: make(map[*node]shardsOf), name: w.name(), turn: make(chan struct{}, 1),
		asked: make(map[uint32]lifeOf), ops: make(map[grid.Kind]grid.Op),
		caller: grid.Caller{User: grid.ID{0xee, byte(n)}, Client: s.id, Server: true}}
	services := w.services(c)
	for _, o := range slot.Ops(&services) {
		c.ops[o.Kind] = o
	}
	return c
}

// takeTurn waits until no other goroutine uses the client.
func (c *client) takeTurn() (give func()) {
	c.turn <- struct{}{}
	return func() { <-c.turn }
}

// shards returns a shard client for a node's current process, or nil if it is down.
func (c *client) shards(n *node) grid.ShardClient {
	at, life := n.running()
	if at == nil {
		return nil
	}
	if l, ok := c.opened[n]; ok && l.life == life {
		return l.shards
	}
	l := c.open(n, at, life)
	c.opened[n] = shardsOf{life, l}
	return l
}

// open opens a shard client on the given incarnation of a node.
func (c *client) open(n *node, at *assembly.Node, life int) grid.ShardClient {
	var to grid.Shards = at.Router
	if c.direct {
		to = at.Shards
	}
	return to.Open(func(o *grid.Outcomes) {
		all := answersOf(o)
		o.Release()
		n.say(life, func() { c.take(all) })
	})
}

// answersOf copies the results out of o, whose buffers are reused.
func answersOf(o *grid.Outcomes) (all []answer) {
	for i, r := range o.Refs {
		a := answer{try: r.ID, err: o.Err, confirmed: o.Confirmed}
		if o.Err == nil && !o.Confirmed {
			status, body := o.Body(i)
			a.status, a.body = status, append([]byte(nil), body...)
		}
		all = append(all, a)
	}
	return all
}

// take puts answers into the inbox. Called on a node's goroutine.
func (c *client) take(all []answer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, a := range all {
		delete(c.asked, a.try)
		select {
		case c.inbox <- a:
		default:
		}
	}
}

// timeout returns how long to wait for a reply, usually a random duration. A client whose request must succeed uses the
// minimum, so that it soon moves on from a node that has just stopped.
func (c *client) timeout() time.Duration {
	if !c.direct && !c.patient && c.rand.IntN(4) > 0 {
		return between(c.rand, tryTimeoutMin, tryTimeoutMax)
	}
	return tryTimeoutMin
}

// wait waits for the answer to the current try.
func (c *client) wait() (answer, bool) {
	late := time.NewTimer(c.timeout())
	defer late.Stop()
	for {
		select {
		case a := <-c.inbox:
			if a.try == c.tries {
				return a, true
			}
		case <-late.C:
			return answer{}, false
		}
	}
}

// note records which node receives the current attempt's command.
func (c *client) note(n *node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.asked[c.tries] = lifeOf{n, c.opened[n].life}
}

// settled reports whether all attempts up to the given number are finished, so that none can still be proposed. An
// attempt is finished once it is answered or the process that received it has exited.
func (c *client) settled(try uint32) bool {
	c.mu.Lock()
	asked := maps.Clone(c.asked)
	c.mu.Unlock()
	for t, at := range asked {
		if now, life := at.node.running(); t <= try && now != nil && life == at.life {
			return false
		}
	}
	return true
}

// nextNode picks a random node for the next attempt and waits briefly.
func (c *client) nextNode() {
	c.node = c.rand.IntN(len(c.w.nodes))
	time.Sleep(time.Duration(20+c.rand.IntN(200)) * time.Millisecond)
}
