package host

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
)

// Group is this node's replica of one Raft group: a shard or the meta group.
type Group struct {
	host     *Host
	number   int
	state    Machine        // the replicated state machine
	machine  *shard.Machine // same value as the state field, but nil for the meta group
	log      *wal.Log
	unsynced unsynced
	// snapshots is Raft's snapshot store.
	snapshots *snapshot.Store
	files     *files.Replica // nil for the meta group
	halted    atomic.Bool    // a log entry needed a damaged segment, so no further one is applied
	lease     *lease
	trans     *transport
	// configured is the log index of the latest stored Raft configuration, which may be
	// uncommitted. Raft does not expose this index. Zero means that Raft is using the latest
	// committed configuration.
	configured atomic.Uint64
	raft       atomic.Pointer[raft.Raft]
	catchingUp atomic.Bool // a re-added replica must not campaign yet; see keyDropped
	election   campaign
	writing    atomic.Bool  // Raft's main goroutine is storing a term, a vote or a leader's entries
	voteTerm   []byte       // term of the vote that Raft's main goroutine is about to store
	outpacedAt atomic.Int64 // when a stalled write last held up the group, in µs
	lastLed    atomic.Int64 // when its last leadership was last confirmed, in µs
	lastServed atomic.Int64 // when a serving leader was last seen, in µs; see Vacancy
	fsm        *fsm
	fresh      freshness
	// after is this node's last proposal number from before the replica started. Entries up to that
	// number are being replayed, so their pushes must not be sent again.
	after uint64

	// snapshotIndex and snapshotBytes describe the snapshot loaded at startup, if any.
	snapshotIndex uint64
	snapshotBytes int64

	queue    queue
	loads    loads
	confirms confirms
	// inFlight counts entries that are proposed and not yet answered.
	inFlight atomic.Int32
	pending  pending
	flights  flights

	goroutines goroutines    // the group's goroutines, except Group.lead
	stop       chan struct{} // closed when the replica starts shutting down
	leading    chan bool     // Raft sends true on gaining leadership and false on losing it
	again      chan struct{} // asks Group.lead to recheck Options.MayLead
	led        chan struct{} // closed when Group.lead returns
	// leaderToken is a semaphore that is held while this node starts a leadership term, and
	// permanently after shutdown. It is not a mutex, because the fake clock of simulation tests
	// does not advance while a goroutine waits for a mutex.
	leaderToken chan struct{}
	steering    steering // progress toward the configuration set by SetMembers
	// serving is set while this node is the leader and has applied all entries committed by earlier
	// leaders.
	serving  atomic.Pointer[leadership]
	caughtUp atomic.Bool
	// swept is set once the shard has detached the sessions of dead node incarnations.
	swept atomic.Bool
	// dispatcher is nil unless this node leads the group.
	dispatcher atomic.Pointer[dispatcher]
	// digest is the state hash computed for the latest Host.Mark request.
	digest atomic.Pointer[digested]
	marks  atomic.Int32 // Host.Mark requests in progress
}

// errUnknown is the outcome of a command that may yet be committed.
var errUnknown = &fault.Error{Code: fault.Unavailable, Unknown: true, Retry: 200 * time.Millisecond,
	Message: "the shard lost its leader before the command was acknowledged; retry with the same " +
		"request id to learn the outcome"}

// pending holds the proposed batches that await a result, keyed by proposal number.
type pending struct {
	mu      sync.Mutex
	batches map[uint64]*batch
}

func (p *pending) add(b *batch) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.batches == nil {
		p.batches = make(map[uint64]*batch)
	}
	p.batches[b.number] = b
}

// take removes and returns a batch, which the caller must answer. It returns nil if the batch was
// already taken.
func (p *pending) take(number uint64) *batch {
	p.mu.Lock()
	defer p.mu.Unlock()
	b := p.batches[number]
	delete(p.batches, number)
	return b
}

// drain removes and returns all command batches that are waiting to be applied.
func (p *pending) drain() []*batch {
	p.mu.Lock()
	defer p.mu.Unlock()
	all := slices.Collect(maps.Values(p.batches))
	p.batches = nil
	return all
}

// propose submits a batch to Raft as one log entry. The caller holds batcher.proposing. It does
// not block, because Raft buffers 64 proposals, more than entriesInFlightMax plus pendingMarks.
func (g *Group) propose(b *batch) {
	b.number = g.host.numbers.Add(1)
	b.proposed = g.host.clock.Micros()
	e := shard.Entry{Level: g.host.level.Load(), At: b.proposed,
		Origin: uint64(g.host.origin), Number: b.number, Count: b.count}
	data := b.encode(&e)
	g.host.count.left(b, len(data))
	// Register the batch first, because the entry may be applied before ApplyLog returns.
	g.pending.add(b)
	f := g.raft.Load().ApplyLog(raft.Log{Data: data}, 0)
	g.flights.add(flight{f, e.Number})
	if !g.Serving() || g.flights.failing.Load() {
		g.checkFlights()
	} else {
		g.flights.check.setOnce(e.At + flightCheckDelay.Microseconds())
	}
}

// fail answers all commands of a batch with err, returning their bytes so that clients can retry.
func (g *Group) fail(b *batch, err error) {
	g.host.count.failed(b, err)
	for i := range b.parts {
		p := &b.parts[i]
		p.out.Err = err
		p.out.Bytes = append(p.out.Bytes[:0], b.commands[p.from:p.to]...)
		p.client.deliver(p.out)
	}
	g.host.putBatch(b)
}

// voters returns the voting servers in the group's latest Raft configuration.
func (g *Group) voters() []raft.ServerID {
	r := g.raft.Load()
	if r == nil {
		return nil
	}
	var ids []raft.ServerID
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.Suffrage == raft.Voter {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// readLeader answers a query if this node is the leader. It checks the lease after reading, so that
// a process pause cannot yield a stale reply. It also checks that the local Raft instance is still
// in the leader state, because this node could have voted for another while the lease was valid.
func (g *Group) readLeader(s grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
	r := g.serving.Load()
	if r == nil {
		return out, errNotServing
	}
	reply, err := g.machine.Query(s, kind, body, out)
	if !g.lease.holds(r.term) || !g.leads(r) {
		return out, errLeaseOver
	}
	return reply, err
}

// readStale answers a query from the local replica. It fails until the replica's staleness is
// known, which requires catching up with a leader once.
func (g *Group) readStale(s grid.Slot, kind grid.Kind, body, out []byte) ([]byte, error) {
	age, known := g.age()
	if !known || !g.machine.SawMigration(s, g.host.table.Load().Since(s)) {
		return out, errNotUpToDate
	}
	reply, err := g.machine.Query(s, kind, body, grid.BeginStale(out, age))
	if err != nil && err != grid.ErrPartial {
		return out, err
	}
	return reply, err
}

// catchUp reports whether this replica has applied the first commit index that it received from a
// leader.
func (g *Group) catchUp() bool {
	if g.serving.Load() == nil {
		target := g.trans.leaderCommit.Load()
		if target == 0 || !g.hasApplied(target) {
			return false
		}
	}
	g.caughtUp.Store(true)
	return true
}

// Digest returns the index of the last command applied and the state's digest.
// It is for tests and tools, on a group to which nothing is being written.
func (g *Group) Digest() (applied, digest uint64) {
	return g.fsm.applied(), g.machine.Digest()
}

// State returns the shard's state machine, for tests and tools.
func (g *Group) State() *shard.Machine { return g.machine }

// Raft returns the group's Raft, for tests and tools.
func (g *Group) Raft() *raft.Raft { return g.raft.Load() }

// Serving reports whether this node leads the group and accepts its requests.
func (g *Group) Serving() bool { return g.serving.Load() != nil }
