package host

import (
	"context"
	"io"
	"sync"

	"github.com/thronggrid/throng/durable/backup"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
)

// Cut pauses all of a node's shards between log entries, to get a consistent state for a backup:
//   - If a slot has executed an outbox message, the sender's state shows it as sent.
//   - If a sender has an acknowledgement, the receiver has executed the message.
//   - The record tables hold all chat messages marked as archived, and none unknown to the slots.
//
// If all nodes pause together, the same holds across the cluster.
//
// Cloning each shard independently would be wrong. The copy of a sending slot could be older than
// the copy of the receiver. After a restore, the sender would reuse a message number, and the
// receiver would drop that message as a duplicate.
//
// A Cut is not safe for concurrent use. Encoding its clones is throttled like a snapshot.
type Cut struct {
	host *Host
	held []*Group // paused groups in order; nil once released
	ctx  context.Context
	work *timeSlices
	trim bool // whether End returns unused memory to the operating system
}

// Hold waits until every shard is between entries and pauses it. Only one Cut can exist until End
// is called. Encoding is aborted when ctx ends or the node stops.
func (h *Host) Hold(ctx context.Context) (*Cut, error) {
	if !h.backingUp.CompareAndSwap(false, true) {
		return nil, fault.New(fault.ResourceExhausted,
			"another backup of this node is in progress; retry when it has finished")
	}
	c := &Cut{host: h, held: h.Groups(), ctx: ctx, work: newTimeSlices(h.clock, h.stop), trim: true}
	for _, g := range c.held {
		g.fsm.between.hold()
	}
	return c, nil
}

// release resumes the shards that were paused for the backup. It is idempotent.
func (c *Cut) release() {
	for _, g := range c.held {
		g.fsm.between.release()
	}
	c.held = nil
}

// End resumes the shards, frees the memory of the shard copies, and allows another backup to start.
func (c *Cut) End() {
	c.release()
	if c.trim {
		c.host.options.Trim()
	}
	c.host.backingUp.Store(false)
}

// SkipTrim keeps End from forcing a garbage collection, whose cost grows with the whole state.
func (c *Cut) SkipTrim() { c.trim = false }

// Cloned is a copy of a shard's state, taken while all shards were paused.
type Cloned struct {
	Number  int
	Machine *shard.Machine
	backup.Shard
}

// Clone returns the states of the shards that this node leads, and resumes all shards.
func (c *Cut) Clone() (all []Cloned, err error) {
	var clones []cloned
	for _, g := range c.held {
		if c.host.Confirmed(g.number) {
			clones = append(clones, cloned{group: g, term: g.fsm.term, machine: g.machine.Clone()})
		}
	}
	// Resume only after the last clone, or they would not show one moment. The disk reads below
	// must not hold up the shards.
	c.release()
	c.work.since = c.host.clock.Micros()
	for i := range clones {
		x := clones[i]
		clones[i] = cloned{}
		if x.term == 0 {
			// No entry was applied since the snapshot was loaded, so use the snapshot's term.
			metas, err := x.group.snapshots.List()
			if err != nil {
				return nil, err
			}
			if len(metas) > 0 {
				x.term = metas[0].Term
			}
		}
		all = append(all, Cloned{Number: x.group.number, Machine: x.machine,
			Term: x.term, Index: x.machine.Applied(), Encode: func(w io.Writer) (uint64, error) {
				err := x.group.files.SuspendDamaged(x.machine, files.CatchUpWait, c.pause)
				if err != nil {
					return 0, err
				}
				return x.machine.EncodeDigest(w, c.pause, nil)
			}})
	}
	return all, nil
}

// pause throttles encoding by sleeping after each time slice. It fails if the backup was canceled.
func (c *Cut) pause() error {
	if c.ctx.Err() != nil {
		return context.Cause(c.ctx)
	}
	return c.work.pause()
}

// Paced returns a writer that writes to w and sleeps periodically, to limit the backup's CPU use.
// Time spent blocked in w does not count as CPU use.
func (c *Cut) Paced(w io.Writer) io.Writer { return pacedWriter{w, c} }

type pacedWriter struct {
	w io.Writer
	*Cut
}

func (p pacedWriter) Write(b []byte) (int, error) {
	begin := p.work.clock.Micros()
	n, err := p.w.Write(b)
	p.work.since += p.work.clock.Micros() - begin
	if err == nil {
		err = p.pause()
	}
	return n, err
}

// turnstile is a lock that is taken while each log entry is applied. A backup pauses a shard by
// holding the turnstile closed. The backup may wait for other nodes meanwhile, which takes too long
// for keeping a plain mutex locked.
type turnstile struct {
	sync.Mutex
	held bool
	free *sync.Cond
}

func (t *turnstile) enter() {
	t.Lock()
	for t.held {
		t.free.Wait()
	}
}

func (t *turnstile) leave() { t.Unlock() }

// hold waits until the current entry is applied, and blocks further entries until release is
// called.
func (t *turnstile) hold() {
	t.Lock()
	defer t.Unlock()
	t.held = true
}

func (t *turnstile) release() {
	t.Lock()
	defer t.Unlock()
	t.held = false
	t.free.Broadcast()
}

// cloned is a copy of a group's state, taken while all shards were paused.
type cloned struct {
	group   *Group
	term    uint64
	machine *shard.Machine
}
