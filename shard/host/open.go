package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/shard"
	"github.com/thronggrid/throng/shard/files"
	"github.com/thronggrid/throng/shard/internal/chans"
)

const (
	// trailingLogs is the minimum number of log entries that Raft retains after taking a snapshot.
	// The write-ahead log retains further entries, up to Options.RetainBytes.
	trailingLogs = 128
	// commitTimeout is how long an idle leader waits before sending followers the commit index. It
	// must be long enough to tell that from a leadership transfer; see gated.AppendEntries.
	commitTimeout = 250 * time.Millisecond
	// snapshotPause is the delay before retrying a failed snapshot.
	snapshotPause = time.Minute
	// never is a timeout long enough to disable a Raft timer.
	never = 10 * 365 * 24 * time.Hour
)

// openGroup opens a replica and starts its Raft instance. The caller must then call Group.run.
func (h *Host) openGroup(number int, founders []uint32) (*Group, error) {
	log, err := h.db.Log(uint32(number))
	if err != nil {
		return nil, err
	}
	snapshots, err := h.openSnapshots(number)
	if err != nil {
		return nil, err
	}
	g := &Group{host: h, number: number, log: log, snapshots: snapshots, after: h.numbers.Load(),
		stop: make(chan struct{}), leading: make(chan bool, 8), again: make(chan struct{}, 1),
		led: make(chan struct{}), leaderToken: make(chan struct{}, 1)}
	var store raft.SnapshotStore = snapshots
	if number == MetaGroup {
		g.state = h.options.Meta
	} else {
		logEnd, err := log.LastIndex()
		if err != nil {
			return nil, err
		}
		g.openMachine(logEnd)
		store = g.files.SnapshotStore()
	}
	g.flights.watcher = newWorker()
	g.confirms.worker = newWorker()
	g.flights.check = timer{clock: h.clock, wake: g.checkFlights, at: neverAt}
	g.leaderToken <- struct{}{}
	g.fsm = newFSM(g)
	g.election.g = g
	g.lastServed.Store(h.clock.Micros())
	err = g.checkStart(snapshots)
	if err == nil {
		err = g.start(store, founders)
	}
	if err == nil {
		return g, nil
	}
	if g.files != nil { // the node may go on without this replica
		g.machine.Close()
		g.files.Close()
	}
	return nil, cmp.Or(snapshots.Damage(), err) // Raft hides the cause
}

// openMachine gives a shard's replica its empty state. A Stored has no log, so it must not use one.
func (g *Group) openMachine(logEnd uint64) {
	h := g.host
	g.machine = shard.NewMachine()
	if h.swap != nil {
		g.machine.UseSwap(h.swap)
		g.machine.UsePartsSwap(h.partsSwap)
	}
	g.state = g.machine
	g.files = h.files.NewReplica(files.ReplicaOptions{Number: g.number, Group: filesGroup{g},
		Machine: g.machine, Snapshots: g.snapshots, LogEnd: logEnd, Stop: g.stop})
}

func (h *Host) openSnapshots(group int) (*snapshot.Store, error) {
	return snapshot.Open(snapshot.Options{FS: h.options.FS, Dir: h.options.Dir,
		Group: uint32(group), Clock: h.clock, Fatal: h.fatal, Logger: h.options.Logger,
		Damaged: func(err error) { h.replaceSnapshot(group, err) }})
}

// checkStart verifies that there is no gap between the snapshot and the log. The snapshot store
// cannot detect by itself that a snapshot was deleted.
func (g *Group) checkStart(snapshots raft.SnapshotStore) error {
	metas, err := snapshots.List()
	if err != nil {
		return err
	}
	if len(metas) > 0 {
		g.snapshotIndex = metas[0].Index
		g.snapshotBytes = metas[0].Size
	}
	first, err := g.log.FirstIndex()
	if err != nil {
		return err
	}
	if first > g.snapshotIndex+1 {
		return &snapshot.CorruptionError{
			File: fmt.Sprintf("of %s in %s", groupName(g.number), g.host.options.Dir),
			Detail: fmt.Sprintf("a snapshot is missing, because the log begins at entry %d and "+
				"the newest one ends at %d", first, g.snapshotIndex)}
	}
	return nil
}

// start starts Raft from the stored log and snapshots.
func (g *Group) start(snapshots raft.SnapshotStore, founders []uint32) error {
	h := g.host
	conf := h.raftConfig(g)
	log := raftLog{g.log, g}
	if err := g.found(log, founders); err != nil {
		return fmt.Errorf("bootstrap its log: %w", err)
	}
	g.lease = newLease(h.clock, conf.LocalID, h.options.HeartbeatTimeout, g.voters)
	dropped, err := readDropped(g.log)
	if err != nil {
		return err
	}
	if dropped.index > 0 { // a re-added replica must not campaign until it has caught up
		g.catchingUp.Store(true)
		conf.HeartbeatTimeout = never
		conf.ElectionTimeout = never
	}
	g.trans = newTransport(h.innerTransport(g.number), g.lease, g.diskStalled,
		h.options.HeartbeatTimeout, dropped, log, &h.dead)
	g.trans.leaving = g.stop
	g.trans.muted = &h.muted
	g.trans.mayVoteWith = h.options.MayVoteWith
	g.trans.sendSnapshot = g.files.SendSnapshot // not called for the meta group
	g.trans.screenSpace = g.screenSpace
	g.trans.beat = &h.beat
	g.trans.unsynced = &g.unsynced
	g.trans.election = &g.election
	g.trans.leads = func(term uint64) bool { return g.leads(&leadership{term}) }
	g.trans.applied = func() uint64 {
		if r := g.raft.Load(); r != nil {
			return r.AppliedIndex()
		}
		return 0
	}
	g.trans.listen()
	if g.trans.hook != nil {
		g.trans.hook.TrackFreshness(g.newest, g.observe)
	}
	r, err := raft.NewRaft(conf, g.fsm, log, log, snapshots, g.trans)
	if err != nil {
		if g.fsm.restored != nil {
			err = g.fsm.restored
		}
		return errors.Join(fmt.Errorf("load its state: %w", err), g.trans.Close())
	}
	g.raft.Store(r)
	if dropped.index > 0 {
		g.awaitCatchUp()
	}
	if f, ok := g.trans.Transport.(campaigner); ok {
		f.UseState(g.raftState)
	}
	return nil
}

// found bootstraps a new Raft group by writing its first configuration in term 1. It does nothing
// if the replica has a stored term, which means that the group already exists.
//
// raft.BootstrapCluster is not used, because it writes the term before the configuration. A power
// loss between the two writes would leave the shard without voters forever.
func (g *Group) found(log raftLog, founders []uint32) error {
	last, err := log.LastIndex()
	if err != nil {
		return err
	}
	term, err := log.GetUint64(keyTerm)
	if err != nil && !errors.Is(err, wal.ErrNotFound) {
		return err
	}
	if term > 0 || len(founders) == 0 {
		return nil
	}
	if last == 0 && g.snapshotIndex == 0 {
		first := raft.Configuration{Servers: servers(founders...)}
		err := log.StoreLog(&raft.Log{Index: 1, Term: 1, Type: raft.LogConfiguration,
			Data: raft.EncodeConfiguration(first)})
		if err != nil {
			return err
		}
	}
	return log.SetUint64(keyTerm, 1)
}

func (h *Host) innerTransport(group int) raft.Transport {
	if h.options.Transport != nil {
		return h.options.Transport(uint32(group))
	}
	_, t := raft.NewInmemTransport(raft.ServerAddress(serverID(h.node)))
	return t
}

func (h *Host) raftConfig(g *Group) *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = serverID(h.node)
	c.HeartbeatTimeout = h.options.HeartbeatTimeout
	c.ElectionTimeout = h.options.HeartbeatTimeout
	// A leader steps down after two idle heartbeats without a reply; see beatsDivisor.
	c.LeaderLeaseTimeout = 2 * h.options.HeartbeatTimeout / beatsDivisor
	c.CommitTimeout = commitTimeout
	c.BatchApplyCh = true
	c.ShutdownOnRemove = false // the topology decides when a removed replica is dropped
	c.TrailingLogs = trailingLogs
	c.SnapshotThreshold = 1 << 62 // log size triggers snapshots instead; see takeSnapshot
	c.SnapshotInterval = never
	c.NotifyCh = g.leading
	c.Logger = hclog.New(&hclog.LoggerOptions{
		Name: groupName(g.number), Level: hclog.Warn, DisableTime: true,
		Output: slogWriter{h.options.Logger},
	})
	return c
}

// run starts handling leadership changes. A sole voter campaigns immediately, since no other node
// can lead.
func (g *Group) run() {
	go g.lead()
	voters := g.voters()
	isSoleVoter := len(voters) == 1 && voters[0] == g.lease.self
	if isSoleVoter && !g.catchingUp.Load() {
		g.trans.campaign()
	}
}

// takeSnapshot takes a snapshot so that the log can be truncated. After a failure, usually a full
// disk, it retries in snapshotPause.
func (g *Group) takeSnapshot() {
	err := g.raft.Load().Snapshot().Error()
	g.fsm.snapshotting.Store(false)
	if chans.Closed(g.stop) { // stopping aborts the snapshot
		return
	}
	if err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) {
		g.host.options.Logger.Warn("failed to take a snapshot; will retry",
			"group", groupName(g.number), "in", snapshotPause, "error", err)
		g.host.clock.AfterFunc(snapshotPause, g.fsm.askSnapshot)
	}
	if err == nil {
		g.reclaim()
	}
}

// SnapshotMeta saves the local replica of the meta group, so that the next start knows the current
// topology before it reaches any other node. It does nothing if that replica is not running.
func (h *Host) SnapshotMeta() error {
	g := h.Group(MetaGroup)
	if g == nil {
		return nil
	}
	err := g.raft.Load().Snapshot().Error()
	if errors.Is(err, raft.ErrNothingNewToSnapshot) {
		return nil
	}
	return err
}

// refuseAll makes the group reject new requests and wakes the requests that are waiting.
func (g *Group) refuseAll() {
	close(g.stop)
	g.queue.close(errNotServing)
	g.confirms.close(errNotServing)
	g.lease.close()
	g.fsm.close()
	<-g.leaderToken // never released, so that no new leadership term can start
	if r := g.serving.Load(); r != nil {
		g.resign(r)
	}
}

// shutDown stops Raft. All its futures must have completed.
func (g *Group) shutDown() error {
	err := g.raft.Load().Shutdown().Error()
	close(g.leading)
	if err != nil {
		return fmt.Errorf("shut down %s: %w", groupName(g.number), err)
	}
	return nil
}

// slogWriter forwards Raft's log lines to a slog.Logger.
type slogWriter struct{ to *slog.Logger }

func (w slogWriter) Write(b []byte) (int, error) {
	line := strings.TrimSpace(string(b))
	if strings.Contains(line, "no known peers") || strings.Contains(line, "not part of") {
		return len(b), nil // normal for a learner or a replica that has not been added yet
	}
	level := slog.LevelInfo
	switch {
	case strings.Contains(line, "failed to get log") && strings.Contains(line, "log not found"):
		// A follower needs entries that were truncated, as after a restore. It gets a snapshot.
	case isRedundant(line):
		level = slog.LevelDebug
	case strings.HasPrefix(line, "[ERROR]"):
		level = slog.LevelWarn
	}
	w.to.Log(context.Background(), level, "raft", "line", line)
	return len(b), nil
}

// isRedundant reports whether a Raft log line is about a lost connection or a new replica's empty
// log. Raft repeats such lines for every group, so they are logged only at debug level.
func isRedundant(line string) bool {
	for _, old := range []string{
		"failed to heartbeat to", "failed to appendEntries to", "failed to contact:",
		"failed to pipeline appendEntries",
		"failed to make requestVote RPC", "appendEntries rejected", "failed to get previous log",
	} {
		if strings.Contains(line, old) {
			return true
		}
	}
	return false
}
