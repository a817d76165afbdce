package host

import (
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
)

const (
	// archiveBytesMax is the approximate size limit of one write to the archive. To batch rows, the
	// archiver waits archiveEvery between writes. It writes sooner if archiveBytesSoon bytes are
	// waiting.
	archiveBytesMax  = 4 << 20
	archiveBytesSoon = 1 << 20
	archiveEvery     = 200 * time.Millisecond
	// rowBytes is the approximate size of a row, excluding its key and message.
	rowBytes = 64

	// Bounds of the retry backoff. Messages pile up in memory while the archive fails, so its
	// return must be noticed within seconds.
	archivePauseMin = 100 * time.Millisecond
	archivePauseMax = 10 * time.Second
)

// archiver copies messages from slots to the archive and then acknowledges them to the slots. Each
// dispatcher has one, with its own goroutine because the archive may be slow. Archiving is
// idempotent, because rows are versioned.
type archiver struct {
	host   *Host
	owner  *dispatcher
	to     grid.Archive
	client grid.ShardClient
	in     backlog
	timer  timer
	fails  atomic.Bool // the last operation failed

	inFlight grid.SlotSet  // slots being notified that their rows are archived
	next     grid.Slot     // slot at which the next scan for unarchived rows starts
	at       int64         // earliest next archive write in µs, unless the backlog is large
	pause    time.Duration // current backoff; 0 after a success

	rows     []grid.ArchiveRow // buffer reused by each round
	acks     []acks            // buffer reused by each round
	outcomes []*grid.Outcomes  // reusable buffer
}

// acks holds the commands that tell one slot that its chat messages are archived.
type acks struct {
	slot grid.Slot
	done []grid.Done // acknowledgement commands, which must be sent in order
}

// A slot may need several commands to mark its messages as archived. The last one has ackLast as
// its grid.Ref.ID, so that the archiver knows when the slot is done.
const ackLast = 1

func newArchiver(d *dispatcher, to grid.Archive) *archiver {
	a := &archiver{host: d.host, owner: d, to: to}
	a.in.wake = make(chan struct{}, 1)
	a.timer = timer{clock: a.host.clock, wake: a.in.kick, at: neverAt}
	return a
}

// run archives messages until the stop channel is closed. It finishes any archive write in
// progress.
func (a *archiver) run(stop <-chan struct{}) {
	a.client = a.host.openCluster(a.in.answer)
	defer a.in.close()
	defer a.timer.stop()
	for {
		select {
		case <-a.in.wake:
		case <-stop:
			return
		}
		a.handleOutcomes()
		if a.ready() {
			a.round()
		}
	}
}

// handleOutcomes processes the results of the commands that marked messages as archived. It
// requeues the slots, which may have more to archive or need a retry.
func (a *archiver) handleOutcomes() {
	var again grid.SlotSet
	a.outcomes = a.in.answers(a.outcomes)
	for _, o := range a.outcomes {
		for i, ref := range o.Refs {
			if o.Err == nil {
				a.result(outcomeOf(o, i))
			}
			if ref.ID == ackLast {
				a.inFlight.Remove(grid.Slot(ref.Conn))
				again.Add(grid.Slot(ref.Conn))
			}
		}
		o.Release()
	}
	a.in.note(&again, 0)
}

// ready reports whether a round of archiving may start now. If work is pending but not due yet, it
// sets the timer.
func (a *archiver) ready() bool {
	some, much := a.in.waits()
	switch {
	case !some:
		a.timer.set(neverAt)
		return false
	case a.host.onlyReplays():
		a.at = a.host.clock.Micros() + archiveEvery.Microseconds()
	case much && a.pause == 0: // a large backlog skips the batching delay, but not a backoff
		return true
	case a.at <= a.host.clock.Micros():
		return true
	}
	a.timer.set(a.at)
	return false
}

// round writes one batch of pending chat messages to the archive.
func (a *archiver) round() {
	a.at = a.host.clock.Micros() + archiveEvery.Microseconds()
	bytes := a.gather()
	if len(a.acks) == 0 {
		a.fails.Store(false) // nothing waits, for example because the shards have other leaders now
		return
	}
	// Store before acknowledging, because a slot may evict the messages that count as archived.
	err := a.store()
	var again grid.SlotSet
	for _, k := range a.acks {
		if err != nil || a.acknowledge(&k) != nil {
			again.Add(k.slot)
		}
	}
	a.client.Flush()
	if bytes >= archiveBytesSoon { // the slots may have more
		a.host.hurryAcks()
	}
	a.in.note(&again, 0)
}

// store writes the collected rows to the archive, which may retain their keys and messages.
func (a *archiver) store() error {
	if len(a.rows) == 0 {
		return nil // already archived; only the acknowledgements are missing
	}
	rows := len(a.rows)
	began := a.host.clock.Micros()
	err := a.to.Store(a.rows)
	a.host.count.stored(rows, began, a.host.clock.Micros(), err)
	clear(a.rows)
	if err != nil {
		a.result(err)
	}
	return err
}

// gather collects up to archiveBytesMax of unarchived rows from the slots that this node leads. The
// rest stays queued for the next round. It returns the size of the rows.
func (a *archiver) gather() int {
	clear(a.acks)
	a.rows = a.rows[:0]
	a.acks = a.acks[:0]
	pending := a.in.take()
	bytes := 0
	for bytes < archiveBytesMax {
		s, some := pending.After(a.next)
		if !some {
			break
		}
		pending.Remove(s)
		a.next = (s + 1) % grid.Slots
		switch g := a.host.leader(s); {
		case g == nil: // no longer led here; the next leader archives the slot
		case g.dispatcher.Load() != a.owner: // its new dispatcher scans the slot
		case a.inFlight.Has(s): // the slot is requeued when its acknowledgement completes
			g.hurryAcks()
		default:
			bytes += a.gatherFrom(g, s, archiveBytesMax-bytes)
		}
	}
	a.in.note(&pending, archiveBytesSoon)
	return bytes
}

// gatherFrom collects one slot's unarchived rows and returns their approximate size.
func (a *archiver) gatherFrom(g *Group, s grid.Slot, bytesMax int) (bytes int) {
	rows, done := g.machine.Backlog(s, bytesMax)
	if len(done) > 0 {
		a.acks = append(a.acks, acks{s, done})
	}
	a.rows = append(a.rows, rows...)
	for i := range rows {
		bytes += rowBytes + len(rows[i].Key) + len(rows[i].Message)
	}
	return bytes
}

// acknowledge notifies a slot that its chat messages were written to the archive.
func (a *archiver) acknowledge(k *acks) error {
	for i, done := range k.done {
		ref := grid.Ref{Conn: uint64(k.slot), Kind: done.Kind}
		if i == len(k.done)-1 {
			ref.ID = ackLast
		}
		err := a.client.Write(k.slot, done.Kind, grid.RequestID{}, done.Body, ref)
		if err != nil {
			return err // earlier acknowledgements remain valid
		}
	}
	a.inFlight.Add(k.slot)
	return nil
}

// result records whether an archiving operation succeeded. Each failure increases the backoff. Only
// the first of consecutive failures is logged.
func (a *archiver) result(err error) {
	a.fails.Store(err != nil)
	switch log := a.host.options.Logger; {
	case err == nil && a.pause == 0:
		return
	case err == nil:
		a.pause = 0
		log.Info("messages are archived again")
		return
	case a.pause == 0:
		log.Warn("messages are not archived; buffering them on disk and retrying: fix the "+
			"archive before their channels are full", "error", err)
	}
	a.pause = nextBackoff(a.pause, archivePauseMin, archivePauseMax)
	a.at = a.host.clock.Micros() + a.pause.Microseconds()
}
