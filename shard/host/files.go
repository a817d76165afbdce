package host

import (
	"io"

	"github.com/thronggrid/throng/shard/files"
)

// Files returns the segment files of the node's replicas.
func (h *Host) Files() *files.Node { return h.files }

func (h *Host) newFiles() *files.Node {
	o := &h.options
	return files.NewNode(files.Options{
		FS: h.backgroundFS(), Dir: o.Dir, Clock: h.clock, Logger: o.Logger,
		Replica: h.filesOf, Replicas: h.allFiles, Table: h.table.Load,
		Fetch: o.Fetch, Room: h.Room, MaySeal: h.maySwap, Trim: o.Trim,
	})
}

func (h *Host) filesOf(number int) *files.Replica {
	if g := h.Group(number); g != nil {
		return g.files
	}
	return nil
}

func (h *Host) allFiles() (all []*files.Replica) {
	for _, g := range h.Groups() {
		all = append(all, g.files)
	}
	return all
}

// filesGroup implements files.Group.
type filesGroup struct{ g *Group }

func (f filesGroup) Go(run func()) bool { return f.g.goroutines.start(run) }

func (f filesGroup) Pacer() func() error { return newTimeSlices(f.g.host.clock, f.g.stop).pause }

// OtherMembers puts the leader last, because it has the most work.
func (f filesGroup) OtherMembers() (nodes []uint32) {
	r := f.g.raft.Load()
	self := f.g.lease.self
	_, leader := r.LeaderWithID()
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.ID != self && s.ID != leader {
			nodes = append(nodes, nodeOf(s.ID))
		}
	}
	if leader != "" && leader != self {
		nodes = append(nodes, nodeOf(leader))
	}
	return nodes
}

func (f filesGroup) Halted() bool { return f.g.halted.Load() }

func (f filesGroup) CaughtUp() bool { return f.g.host.CaughtUp(f.g.number) }

func (f filesGroup) HasReplayed(logEnd uint64) bool {
	// A new leader may have replaced the end of the log with fewer entries.
	return f.g.hasApplied(min(logEnd, f.g.raft.Load().LastIndex()))
}

func (f filesGroup) AppliedIndex() uint64 { return f.g.raft.Load().AppliedIndex() }

func (f filesGroup) AskSnapshot() { f.g.fsm.askSnapshot() }

func (f filesGroup) IsSnapshotting() bool { return f.g.fsm.snapshotting.Load() }

func (f filesGroup) TakeSnapshot() error { return f.g.raft.Load().Snapshot().Error() }

// SnapshotCost grows with the state, because a snapshot rewrites all of it.
func (f filesGroup) SnapshotCost() int64 { return f.g.fsm.stateBytes.Load() / LogPerState }

func (f filesGroup) Arrival(file io.Writer) files.Arrival { return receivedFile{f.g, file} }
