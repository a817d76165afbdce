package host

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
)

// A command that needs an evicted object fails without effect (see grid.Miss). Instead of answering
// it, the leader parks the command and reads the object from the archive. It then proposes the
// command that loads the object, followed by the parked commands.
//
// Commands for one object keep their order. Once a read has finished, the batcher waits until the
// group has no entry in flight. Every command is then either parked or still queued, and the parked
// ones are put at the front of the queue.

const (
	// ParkedBytesMax limits the memory of a node's commands that wait for evicted objects.
	ParkedBytesMax = 32 << 20
	// parkedBytes and loadBytes estimate the memory overhead of one waiting command and of one load
	// from the archive. Both count towards ParkedBytesMax.
	parkedBytes = 128
	loadBytes   = 8 << 10
	// loadReaders is the number of objects that a node reads from the archive at once.
	loadReaders = 16
	// statusParked is the outcome status of a command that waits for an evicted object. Outcomes
	// with this status are not sent to the client.
	statusParked = 0xf0
)

// missed is a command that needed an evicted object.
type missed struct {
	*grid.Miss
	part, index int // the command's position in its batch
}

// loads tracks the evicted objects that one shard is loading from the archive.
type loads struct {
	hasReady atomic.Bool // whether the ready list may be non-empty

	mu    sync.Mutex
	byKey map[string]*load
	ready []*load // loads whose object has been read
}

// load tracks one evicted object while it is read from the archive. The goroutine that removes the
// load from loads.byKey must answer or requeue the commands that wait for it.
type load struct {
	key     string
	slot    grid.Slot
	term    *leadership // the leadership term in which the load started
	until   int64       // the deadline, in µs
	parked  []parked
	bytes   int64         // memory counted towards ParkedBytesMax
	command grid.Done     // puts the object into its slot
	removed chan struct{} // closed when the load is removed from loads.byKey
}

// parked is a command that waits for an evicted object to be loaded.
type parked struct {
	client *client
	stage
}

// parkMissed takes the commands in b that failed because their objects were evicted, and makes them
// wait for those objects to be loaded. A command that cannot wait fails with grid.ErrEvicted.
func (g *Group) parkMissed(b *batch, all []missed) {
	var in pack.Cursor
	part, next := -1, 0
	for _, m := range all {
		p := &b.parts[m.part]
		if m.part != part {
			in, part, next = pack.NewCursor(b.commands[p.from:p.to]), m.part, 0
		}
		var c slot.Command
		for ; next <= m.index; next++ {
			_ = c.Decode(&in) // cannot fail, because the entry was just applied
		}
		c.Body = m.Body
		one := parked{client: p.client}
		one.add(c.Append(nil), p.out.Refs[m.index])
		if !g.park(one, c.Slot, m.Miss, b.deadlines[m.Key]) {
			g.host.evictor.failed.Add(1)
			continue
		}
		_, body := p.out.Body(m.index)
		p.out.Bytes[int(p.out.Ends[m.index])-len(body)-1] = statusParked
	}
}

// park makes a command wait for an evicted object, and starts loading the object if necessary. It
// returns false if the command cannot wait.
//
// The until argument is normally 0. If the command has already waited for a load whose data turned
// out to be stale, until is that load's deadline, in µs.
func (g *Group) park(p parked, s grid.Slot, m *grid.Miss, until int64) bool {
	e, now := g.host.evictor, g.host.clock.Micros()
	until = cmp.Or(until, now+grid.LoadTimeMax.Microseconds())
	bytes := int64(parkedBytes + len(p.commands))
	g.loads.mu.Lock()
	defer g.loads.mu.Unlock()
	l := g.loads.byKey[m.Key]
	switch {
	case now >= until, e.bytes.Load()+bytes > ParkedBytesMax:
		return false
	case l != nil:
	case e.running.Add(1) > loadReaders && e.failing.Load(): // shards count concurrently
		e.running.Add(-1)
		return false // while the archive hangs, do not queue behind the reads that are stuck
	default:
		l = &load{key: m.Key, slot: s, term: g.serving.Load(), until: until,
			removed: make(chan struct{})}
		if !g.goroutines.start(func() { g.runLoad(l, m.Request) }) {
			e.running.Add(-1)
			return false
		}
		if g.loads.byKey == nil {
			g.loads.byKey = make(map[string]*load)
		}
		g.loads.byKey[l.key] = l
		bytes += loadBytes
	}
	l.parked, l.bytes = append(l.parked, p), l.bytes+bytes
	e.bytes.Add(bytes)
	return true
}

// runLoad reads an evicted object from the archive, and wakes the batcher to propose the result. If
// the read fails, it rejects the commands that wait for the object.
func (g *Group) runLoad(l *load, request []byte) {
	var err error
	if l.command, err = g.host.evictor.read(request, l.until); err != nil {
		g.removeLoad(l)
		l.fail(g.host)
		return
	}
	g.loads.mu.Lock()
	g.loads.ready = append(g.loads.ready, l)
	g.loads.hasReady.Store(true)
	g.loads.mu.Unlock()
	g.host.batcher.kick()
	select {
	case <-l.removed:
	case <-g.stop:
		if g.removeLoad(l) {
			l.reroute()
		}
	}
}

// read fetches an evicted object from the archive, and returns the command that puts it back into
// its slot. The until argument is the deadline, in µs.
func (e *evictor) read(request []byte, until int64) (command grid.Done, err error) {
	left := time.Duration(until-e.host.clock.Micros()) * time.Microsecond
	ctx, cancel := clock.WithTimeout(context.Background(), e.host.clock, left)
	defer cancel()
	select {
	case e.readers <- struct{}{}:
		command, err = e.loader.Load(ctx, request)
		<-e.readers
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	if failed := e.failing.Swap(err != nil); err == nil {
		e.loaded.Add(1)
	} else if !failed {
		e.host.options.Logger.Warn("cannot load evicted data from the archive", "error", err)
	}
	return command, err
}

// removeLoad stops a load from accepting commands. It returns false if the load was already
// removed.
func (g *Group) removeLoad(l *load) bool {
	g.loads.mu.Lock()
	defer g.loads.mu.Unlock()
	if g.loads.byKey[l.key] != l {
		return false
	}
	delete(g.loads.byKey, l.key)
	close(l.removed)
	g.host.evictor.running.Add(-1)
	g.host.evictor.bytes.Add(-l.bytes)
	return true
}

// fail answers the parked commands with grid.ErrEvicted. It does not use Outcomes.Err, which would
// make the router retry them.
func (l *load) fail(h *Host) {
	h.evictor.failed.Add(uint64(len(l.parked)))
	for _, p := range l.parked {
		o := h.takeOutcomes()
		o.Bytes = grid.ErrEvicted.Append(append(o.Bytes, byte(grid.ErrEvicted.Code)))
		o.Refs, o.Ends = append(o.Refs, p.refs...), append(o.Ends, uint32(len(o.Bytes)))
		p.client.deliver(o)
	}
}

// reroute returns the parked commands to their clients, to be sent to the shard's new leader.
func (l *load) reroute() {
	for _, p := range l.parked {
		p.client.refuse(&p.stage, errNotServing)
	}
}

// resumeLoads handles the evicted objects that have been read from the archive. At the front of the
// queue, it puts the command that restores each object, followed by the commands that waited for
// it. Only the batcher calls it, while the group has no log entry in flight.
func (g *Group) resumeLoads() {
	g.loads.mu.Lock()
	ready := g.loads.ready
	g.loads.ready = nil
	g.loads.hasReady.Store(false)
	g.loads.mu.Unlock()

	var front queue
	own := &client{host: g.host, deliver: (*grid.Outcomes).Release}
	deadlines := make(map[string]int64)
	for _, l := range ready {
		switch {
		case !g.removeLoad(l):
		case l.term != g.serving.Load(): // a retry may have been answered by another leader
			l.reroute()
		default:
			c := slot.Command{Slot: l.slot, Kind: l.command.Kind, Body: l.command.Body}
			first := parked{client: own}
			first.add(c.Append(nil), grid.Ref{Kind: c.Kind})
			for _, p := range slices.Insert(l.parked, 0, first) {
				_, _ = front.add(p.client, &p.stage) // only a closed queue fails
			}
			deadlines[l.key] = l.until
		}
	}
	for _, b := range front.batches {
		b.deadlines = deadlines
	}
	if err := g.queue.prepend(&front); err != nil {
		for _, b := range front.batches {
			g.fail(b, err)
		}
	}
}
