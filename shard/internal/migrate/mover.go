package migrate

import (
	"cmp"
	"context"
	"log/slog"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/meter"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/internal/chans"
	"github.com/thronggrid/throng/shard/meta"
)

// Host is the subset of host.Host that a Mover uses.
type Host interface {
	Table() *shard.Table
	// Machine returns a shard's state, or nil if this node is not its leader.
	Machine(number int) *shard.Machine
	// SessionGrace returns how long a session can be resumed after its gateway dies.
	SessionGrace() time.Duration
	// ProposeTo proposes a command to a shard that this node leads.
	ProposeTo(number int, c *slot.Command, done func(reply []byte, err error))
	// Latency returns how long this node's writes have taken, in µs.
	Latency() meter.Reading
	// Allowances returns the limits on writes to this node's slots.
	Allowances() *shard.Allowances
}

// Options configures a Mover. All fields are required.
type Options struct {
	Host Host
	// Open opens a client to the shards of the whole cluster.
	Open   func(grid.Deliver) grid.ShardClient
	Clock  clock.Clock
	Logger *slog.Logger
	// Ready reports whether a slot may start to migrate. A newly created target may still be adding
	// replicas, and the slot may have matches that must end first.
	Ready func(s grid.Slot, from, to int) bool
	// Propose has the meta group execute a command.
	Propose func(context.Context, meta.Command) error
	// Switch proposes a meta.Switch, and reports whether all of the moves are known to be complete.
	Switch func(context.Context, []shard.Move) (all bool, err error)
	// Survey returns Mover.Writes of the live nodes by node number, and whether all have answered.
	Survey func(context.Context) (all map[uint32]Writes, complete bool)
	// CheckRoom returns an error that wraps a *disk.NoRoomError if a node lacks the disk space for
	// its replicas of some shards to grow. The map has the bytes for each shard.
	CheckRoom func(context.Context, map[int]int64) error
	Files     Files
}

const (
	// batchMax is the maximum number of slots in a batch. They share log entries and one change of
	// the table, but are also frozen together.
	batchMax = 64
	// batchesMax lets a node copy one batch while another waits for its log entries.
	batchesMax = 2
	// pause is the delay before retrying a migration step that failed or could not start.
	pause = 200 * time.Millisecond
	// busyRestMax bounds the rest after an attempt that ran at full speed, so that a long copy is
	// still retried soon.
	busyRestMax = time.Minute
)

// Mover migrates slots to and from the shards that this node leads.
type Mover struct {
	Options
	wake    chan struct{}
	ctx     context.Context
	stop    context.CancelFunc
	running sync.WaitGroup

	mu      sync.Mutex
	moving  map[grid.Slot]bool // slots being sent
	batches int                // batches in progress
	free    []*sender
	freeze  int64   // longest time a migrating slot was unavailable, in µs
	owed    float64 // bytes sent ahead of the rate limit
	paid    int64   // when the owed field was last updated, in µs

	failures map[grid.Slot]Failure // slots whose last attempt failed
	copied   map[grid.Slot]int64   // how much of each slot being sent has been copied, in bytes
	usual    []int                 // bucket of the write p99 in recent periods without a reshard
	pacing   bool                  // a goroutine updates pacer and speed
	pacer    pacer
	speed    speed
}

// Start starts a mover. Close stops it.
func Start(o Options) *Mover {
	m := &Mover{Options: o, wake: make(chan struct{}, 1), moving: make(map[grid.Slot]bool),
		failures: make(map[grid.Slot]Failure), copied: make(map[grid.Slot]int64)}
	m.ctx, m.stop = context.WithCancel(context.Background())
	m.running.Go(m.run)
	m.running.Go(m.measureUsual)
	m.running.Go(m.keepFilesCurrent)
	m.running.Go(m.watchStrays)
	m.Kick()
	return m
}

// Kick wakes the mover after the table or this node's leaderships change.
func (m *Mover) Kick() { chans.Wake(m.wake) }

// Metrics adds the mover's metrics to r.
func (m *Mover) Metrics(r *metrics.Registry) {
	if m == nil {
		m = new(Mover)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r.Gauge("throng_slots_longest_freeze_seconds", "Longest unavailability of slots migrating "+
		"from this node since it started.", metrics.Seconds(m.freeze))
}

// Close stops the mover, interrupting any migrations in progress.
func (m *Mover) Close() {
	m.stop()
	m.running.Wait()
}

func (m *Mover) run() {
	var rests atomic.Bool // a retry is scheduled
	for {
		select {
		case <-m.wake:
		case <-m.ctx.Done():
			return
		}
		t := m.Host.Table()
		if t == nil {
			continue
		}
		isDone := m.settleAll(t) && m.begin(t)
		if isDone || rests.Load() {
			continue
		}
		rests.Store(true)
		m.running.Go(func() {
			m.sleep(pause)
			rests.Store(false)
			m.Kick()
		})
	}
}

func (m *Mover) sleep(d time.Duration) { _ = clock.Sleep(m.ctx, m.Clock, d) }

// underWay reports whether slots are migrating.
func underWay(t *shard.Table) bool { return len(t.Migrations()) > 0 && !t.Pace().Paused }

// sends reports whether this node should be sending a slot.
func (m *Mover) sends(t *shard.Table, s grid.Slot) bool {
	_, pending := t.Migration(s)
	return pending && underWay(t) && m.Host.Machine(t.Shard(s)) != nil
}

// settleAll finishes or cancels migrations on the shards that this node leads, as the slot table
// requires. It reports whether all steps succeeded. The steps run concurrently because client
// requests may be waiting.
func (m *Mover) settleAll(t *shard.Table) bool {
	var all []step
	for number := range t.Shards() {
		state := m.Host.Machine(number)
		if state == nil {
			continue
		}
		for _, x := range state.Moving() {
			if kind, wanted := due(t, number, x); wanted {
				b := slot.Move{Epoch: x.Epoch, Grace: m.Host.SessionGrace().Microseconds()}
				if x.Epoch == shard.RestoreEpoch {
					b.Number = uint64(m.Clock.Micros())
				}
				all = append(all, step{shard: number, slot: x.Slot, kind: kind, body: b})
			}
		}
	}
	return m.proposeAll(all) == nil
}

// due compares migration x on the given shard with the slot table, and returns the command that
// finishes or cancels the migration. It returns false if the migration should just continue.
func due(t *shard.Table, number int, x shard.Moving) (kind grid.Kind, wanted bool) {
	at, isPending := t.Migration(x.Slot)
	here := t.Shard(x.Slot) == number
	void := at.Epoch > x.Epoch // the attempt was abandoned, and its data only takes space
	isCurrent := isPending && at.Epoch >= x.Epoch && !void
	takesPart := x.Leaves || at.To == number
	switch {
	case x.Epoch == shard.RestoreEpoch:
		return slot.KindMoveActivate, t.Restore() == nil
	// The local table is too old to judge this move (invariant I2 in doc.go).
	case t.Version < x.Epoch:
		return 0, false
	case x.Leaves && !here: // drop the slot even if it is scheduled to move back
		return slot.KindMoveDrop, true
	case !x.Leaves && here && t.Since(x.Slot) == x.Epoch:
		return slot.KindMoveActivate, true
	case isCurrent && takesPart:
		return 0, false
	case x.Leaves:
		return slot.KindMoveCancel, true
	}
	return slot.KindMoveDiscard, true
}

// begin starts sending batches of slots to their target shards, up to batchesMax at a time. It
// returns false if a migration is waiting for Options.Ready.
func (m *Mover) begin(t *shard.Table) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.forgetFailures(t)
	// A slot frozen by an earlier attempt blocks client requests, so migrate it regardless of the
	// batch limit or a pause.
	frozen := m.frozen(t)
	if len(frozen) > 0 {
		m.beginSome(t, math.MaxInt, func(x shard.Migration) bool { return frozen[x.Slot] })
	}
	if t.Pace().Paused {
		return true
	}
	// Ready is asked even if no batch can start, because it also keeps a slot's matches ending.
	ready := true
	overdue := m.overdue()
	for priority := range priorities {
		if priority > 0 && len(m.failures) == 0 {
			break
		}
		m.beginSome(t, batchesMax, func(x shard.Migration) bool {
			if frozen[x.Slot] || m.priority(x.Slot, overdue) != priority {
				return false
			}
			is := m.Ready(x.Slot, t.Shard(x.Slot), x.To)
			ready = ready && is
			return is
		})
	}
	return ready
}

// beginSome starts the migrations that chosen accepts, in one batch for each source shard. The most
// argument limits the number of running batches. The caller holds mu.
func (m *Mover) beginSome(t *shard.Table, most int, chosen func(shard.Migration) bool) {
	led := m.led(t)
	leaving := make([][]shard.Move, len(led)) // by source shard
	for _, x := range t.Migrations() {
		from := t.Shard(x.Slot)
		if led[from] == nil || !m.fits(leaving[from], x.Slot) {
			continue
		}
		if !m.moving[x.Slot] && chosen(x) {
			leaving[from] = append(leaving[from], shard.Move{Slot: x.Slot, Epoch: x.Epoch})
		}
	}
	for from, moves := range leaving {
		if len(moves) > 0 && m.batches < most {
			m.beginBatch(&batch{Mover: m, sender: m.sender(), from: from, moves: moves})
		}
	}
}

// fits reports whether a slot may join a batch. The caller holds mu.
func (m *Mover) fits(moves []shard.Move, s grid.Slot) bool {
	switch {
	case len(moves) == 0:
		return true
	case len(moves) == batchMax:
		return false
	}
	return !m.needsOwnBatch(s) && !m.needsOwnBatch(moves[0].Slot)
}

// led returns the state of each shard by its number, or nil if this node does not lead it.
func (m *Mover) led(t *shard.Table) []*shard.Machine {
	all := make([]*shard.Machine, t.Shards())
	for number := range all {
		all[number] = m.Host.Machine(number)
	}
	return all
}

// frozen returns the slots that are frozen for migration in the shards that this node leads, and
// that no batch is sending. A previous leader may have left them frozen. The caller holds mu.
func (m *Mover) frozen(t *shard.Table) map[grid.Slot]bool {
	all := map[grid.Slot]bool{}
	for _, state := range m.led(t) {
		if state == nil {
			continue
		}
		for _, x := range state.Moving() {
			if x.Leaves && x.Done && !m.moving[x.Slot] {
				all[x.Slot] = true
			}
		}
	}
	return all
}

// beginBatch starts a goroutine that migrates a batch of slots. The caller holds mu.
func (m *Mover) beginBatch(b *batch) {
	m.batches++
	m.startPacing()
	if len(b.moves) == 1 {
		b.brake.strength = m.failures[b.moves[0].Slot].outruns
	}
	for _, x := range b.moves {
		m.moving[x.Slot] = true
		b.overflows = max(b.overflows, m.failures[x.Slot].overflows)
	}
	m.running.Go(func() {
		began := m.Clock.Micros()
		err := b.move()
		m.noteOutcome(b, err)
		if err != nil && m.ctx.Err() == nil {
			m.notMoved(b, err)
			// The slots still count as moving during the rest, or begin would retry them at once.
			m.sleep(b.restAfter(err, time.Duration(m.Clock.Micros()-began)*time.Microsecond))
		}
		m.mu.Lock()
		m.batches--
		for _, x := range b.moves {
			delete(m.moving, x.Slot)
		}
		m.free = append(m.free, b.sender)
		m.mu.Unlock()
		m.Kick()
	})
}

// restAfter returns the delay after a failed attempt that took the given time.
func (b *batch) restAfter(err error, took time.Duration) time.Duration {
	ranAtFullSpeed := b.hurries && b.froze == 0 // after a freeze, requests may wait for the retry
	switch {
	case isNoRoom(err):
		return roomPause
	case isBusy(err) && ranAtFullSpeed: // do not keep the target at full load
		return pause + min(took, busyRestMax)
	}
	return pause
}

// notMoved logs why the migration of a batch of slots failed.
func (m *Mover) notMoved(b *batch, err error) {
	if b.wasOutrun(err) {
		m.Logger.Warn("a slot changes faster than it can be sent; the next attempt will refuse "+
			"some of its writes", "slot", b.moves[0].Slot, "error", err)
		return
	}
	if b.overflowed {
		m.Logger.Warn("abandoned a move, and its data on the target is being deleted",
			"slots", len(b.moves), "error", err)
		return
	}
	m.Logger.Debug("slot migration failed; retrying", "slots", len(b.moves), "error", err)
}

// step is a migration command for a shard that this node leads.
type step struct {
	shard int
	slot  grid.Slot
	kind  grid.Kind
	body  slot.Move
}

// proposeAll proposes the steps, waits for all of them and returns the first error.
func (m *Mover) proposeAll(all []step) error {
	done := make(chan error, len(all))
	for _, x := range all {
		c := &slot.Command{Slot: x.slot, Kind: x.kind, Body: x.body.Append(nil)}
		m.Host.ProposeTo(x.shard, c, func(_ []byte, err error) { done <- blame(x.slot, err) })
	}
	var failed error
	for range all {
		select {
		case err := <-done:
			failed = cmp.Or(failed, err)
		case <-m.ctx.Done():
			return m.ctx.Err()
		}
	}
	return failed
}
