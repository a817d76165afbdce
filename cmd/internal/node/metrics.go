package node

import (
	"runtime"
	"time"

	"github.com/thronggrid/throng/durable/disk"
	records "github.com/thronggrid/throng/durable/record"
	"github.com/thronggrid/throng/durable/wal"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/netio/admin"
	"github.com/thronggrid/throng/shard/host"
	"github.com/thronggrid/throng/shard/peer"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// sample fills in the node's metrics. During startup only a few are available.
func (n *Node) sample(s *admin.Sample) {
	s.Version, s.Go, s.Started = n.version, runtime.Version(), n.started
	s.LinesLost = n.logs.lines.Lost()
	if !n.ready.Load() {
		return
	}
	s.Incarnation = n.core.Shards.Incarnation()
	s.Edge, s.Scripts = n.edge.Stats(), sampleScripts(n.scripts.Stats())
	s.Budgets, s.Social = n.budgets.Stats(), n.social.Stats()
	s.Purchases = n.stores.Stats()
	s.Certificates, s.SecretsStale = *n.secrets.expiry.Load(), n.secrets.stale.Load()
	s.Matches = admin.Matches(n.matches.Stats())
	s.Matchmaker = admin.Matchmaker(n.matcher.Work())
	for _, x := range n.indexes.Stats() {
		s.Indexes = append(s.Indexes, admin.Index(x))
	}
	shards, space := n.core.Shards.Stats(), n.space.Stats()
	var tables records.Stats
	if n.records != nil {
		tables = n.records.Stats()
	}
	s.Raft.FreezeMicros = uint64(n.core.LongestFreeze())
	sampleShards(s, &shards, n.core.Shards.Health().Shards)
	if n.mesh != nil {
		samplePeers(&s.Peers, n.mesh.Stats())
	}
	sampleLog(s, &shards.Log)
	sampleRecords(s, &tables)
	if n.database != nil {
		n.database.sample(s)
		s.Database.CheckpointMicros = uint64(n.checkpoints.Load().Age().Microseconds())
		s.Database.CheckpointEncoded, s.Database.CheckpointWritten = n.checkpointWriter.Totals()
	}
	s.Engines = append(s.Engines,
		engine("log", &shards.Log.Engine), engine("records", &tables.Engine))
	sampleSpace(s, &space)
	s.Space.Refused = n.gate.Refused()
	sizes := sumSizes(n.core.Shards.Sizes())
	s.State = stateOf(sizes, time.Now().UnixMicro())
	if n.records == nil && n.database == nil { // without an archive, no messages are backlogged
		s.State.Unarchived, s.State.UnarchivedMicros = grid.Size{}, 0
	}
	sampleWaiting(s, &shards)
	n.events.sample(s)
	s.Backups = n.sampleBackups()
	memory := n.memory.Stats()
	s.Memory = admin.Memory{UsedBytes: memory.UsedBytes, LimitBytes: memory.LimitBytes,
		High: memory.High}
	topology := n.core.Topology.Topology()
	s.Raft.SpareNodes = spareNodes(topology)
	s.Ceilings = append(ceilingsOf(s, sizes),
		clusterCeilings(topology, n.core.Forwarder.Stats())...)
}

func sampleShards(s *admin.Sample, from *host.Stats, health []host.ShardHealth) {
	s.Writes = admin.Writes{
		Queue: from.Queue, Commit: from.Commit, Apply: from.Apply, Total: from.Total,
		EntryCommands: from.EntryCommands, EntryBytes: from.EntryBytes,
		Done: from.Done, Errors: from.Errors, Redirected: from.Redirected,
		Unknown: from.Unknown, Refused: from.Refused, Full: from.Full,
	}
	is := make(map[int]host.ShardHealth, len(health))
	for _, h := range health {
		is[h.Shard] = h
	}
	s.Raft.Elections, s.Raft.Installed = from.Elections, from.Installed
	for i := range from.Shards {
		g := &from.Shards[i]
		h := is[g.Shard] // zero for a replica that was just added
		s.Shards = append(s.Shards, admin.Shard{
			Number: g.Shard, Served: h.Led, Lag: h.Lag, BusyMicros: g.BusyMicros,
			QueueCommands: g.QueueCommands,
			QueueBytes:    g.QueueBytes, QueueMicros: g.QueueMicros, Entries: g.Entries,
			SinceSnapshot: g.SinceSnapshot, StateBytes: g.StateBytes,
			SnapshotsTaken: g.Snapshots.Taken, SnapshotsFailed: g.Snapshots.Failed,
			SnapshotsRunning: g.Snapshots.Running, SnapshotMicros: g.Snapshots.Micros,
			SnapshotSizes: g.Snapshots.Sizes,
		})
	}
	for _, l := range from.Log.Logs {
		for i := range s.Shards {
			if s.Shards[i].Number == int(l.Group) {
				s.Shards[i].LogBytes = l.Bytes
			}
		}
	}
}

func samplePeers(s *admin.Peers, from mesh.Stats) {
	s.Handshakes, s.Failed = from.Handshakes, from.Failed
	for _, p := range from.Peers {
		s.Nodes = append(s.Nodes, admin.Peer{Number: int(p.Node), Up: p.State == peer.Up,
			BytesIn: p.BytesIn, BytesOut: p.BytesOut,
			MessagesIn: p.MessagesIn, MessagesOut: p.MessagesOut, QueueBytes: p.QueueBytes,
			RoundMicros: p.RoundTripMicros, AheadMicros: p.ClockOffsetMicros})
	}
}

func sampleLog(s *admin.Sample, from *wal.Stats) {
	s.Log = admin.Log{
		Entries: from.Entries, Commits: from.Commits, Bytes: from.Bytes,
		Sync: from.Sync, Groups: from.Groups, CommitBytes: from.CommitBytes,
	}
}

func sampleRecords(s *admin.Sample, from *records.Stats) {
	s.Records = admin.Records{
		Views: from.Views, Updates: from.Updates,
		Failed: from.Failed, Syncs: from.Syncs, Writes: from.Written,
	}
}

func sampleSpace(s *admin.Sample, from *disk.SpaceStats) {
	s.Space = admin.Space{FreeBytes: from.FreeBytes, TotalBytes: from.TotalBytes,
		Ballast: from.Ballast, Low: from.Low, Full: from.Full}
}

func engine(name string, from *disk.Stats) admin.Engine {
	return admin.Engine{Name: name, DiskBytes: from.DiskBytes, MemTableBytes: from.MemTableBytes,
		Compactions: from.Compactions, DebtBytes: from.DebtBytes,
		Stalls: from.Stalls, Micros: from.StallMicros}
}

// sumSizes combines the sizes of all shards' in-memory state.
func sumSizes(shards []slot.Sizes) *slot.Sizes {
	var z slot.Sizes
	for i := range shards {
		z.Add(&shards[i])
	}
	return &z
}

// stateOf converts the sizes of the in-memory state to metrics. The now argument is in Unix
// microseconds.
func stateOf(z *slot.Sizes, now int64) admin.State {
	var held []admin.Usage
	for _, t := range z.Categories {
		if t.Name != "" {
			held = append(held, admin.Usage{Kind: t.Name, Size: t.Size})
		}
	}
	return admin.State{
		Usage: append(held, admin.Usage{Kind: "requests", Size: z.Requests},
			admin.Usage{Kind: "duties", Size: z.Outbox}),
		OldestMicros: ageOf(z.OldestOutbox, now),
		Unarchived:   z.Unarchived, UnarchivedMicros: ageOf(z.OldestUnarchived, now),
	}
}

// ageOf returns the age of a timestamp in microseconds, or 0 if the timestamp is unset or in the
// future.
func ageOf(at, now int64) uint64 {
	if at == 0 {
		return 0
	}
	return uint64(max(0, now-at))
}

// sampleWaiting fills in the outbox and archive metrics.
func sampleWaiting(s *admin.Sample, from *host.Stats) {
	s.Outbox = admin.Outbox{
		InFlight: max(0, from.Outbox.Deliveries-from.Outbox.Resting),
		Resting:  from.Outbox.Resting, Bytes: from.Outbox.Bytes, Failed: from.Outbox.Failed,
	}
	s.Archive = admin.Archive{Stores: from.Archive.Stores, Rows: from.Archive.Rows,
		Failed: from.Archive.Failed, Failing: from.Archive.Failing,
		Evicted: from.Eviction.Evicted, Loaded: from.Eviction.Loaded,
		NotLoaded: from.Eviction.Failed}
}
