package host

import (
	"cmp"
	"errors"
	"io"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/grid/core/closed"
)

// Stored is the newest snapshot of a replica that is not running. Editing it changes no log entry:
// the next start replays them on the edited state.
type Stored struct {
	g    *Group // only its machine and its stores are set
	meta *raft.SnapshotMeta
}

// OpenStored loads a shard's newest snapshot and verifies its segments. It returns nil if there is
// no snapshot. The replica must not be started before Stored.Close.
func (h *Host) OpenStored(number int) (*Stored, error) {
	snapshots, err := h.openSnapshots(number)
	if err != nil {
		return nil, err
	}
	metas, err := snapshots.List()
	if err != nil || len(metas) == 0 {
		return nil, err
	}
	g := &Group{host: h, number: number, snapshots: snapshots, stop: h.stop}
	g.openMachine(0)
	g.fsm = newFSM(g)
	s := &Stored{g, metas[0]}
	_, data, err := snapshots.Open(s.meta.ID)
	if err == nil {
		err = cmp.Or(g.fsm.Restore(data), data.Close())
	}
	if err == nil {
		err = g.files.SuspendDamaged(g.machine, 0, func() error { return nil })
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// Gaps returns the periods whose files are damaged or missing.
func (s *Stored) Gaps() (all []closed.Gap) {
	for _, gap := range s.g.machine.Gaps() {
		if s.g.files.Store().IsDamaged(gap.File.Name) { // otherwise, the next start ends the gap
			all = append(all, gap)
		}
	}
	return all
}

// Nodes returns the nodes that had a replica of the shard when the snapshot was taken.
func (s *Stored) Nodes() (nodes []uint32) {
	for _, server := range s.meta.Configuration.Servers {
		nodes = append(nodes, nodeOf(server.ID))
	}
	return nodes
}

// PutBack is like files.Node.PutBack.
func (s *Stored) PutBack(id closed.ID, encoded io.Reader, acceptOlder bool) error {
	if err := s.g.files.PutBackOffline(id, encoded, acceptOlder); err != nil {
		return err
	}
	return s.save()
}

// CheckAbandon returns an error if the shard has other replicas, which would keep a period that
// this one abandons.
func (s *Stored) CheckAbandon() error {
	if len(s.Nodes()) > 1 {
		return errors.New("the shard has other replicas, so the running cluster must abandon the " +
			"period")
	}
	return nil
}

// Abandon deletes a closed period.
func (s *Stored) Abandon(id closed.ID) error {
	if err := s.CheckAbandon(); err != nil {
		return err
	}
	s.g.machine.DropPeriod(id)
	return s.save()
}

// save replaces the snapshot with the edited state.
func (s *Stored) save() error {
	m := s.meta
	store := s.g.files.SnapshotStore()
	sink, err := store.Create(m.Version, m.Index, m.Term, m.Configuration,
		m.ConfigurationIndex, nil)
	if err != nil {
		return err
	}
	return (&frozen{g: s.g, shard: s.g.machine.Clone()}).Persist(sink)
}

// Close frees the state.
func (s *Stored) Close() {
	s.g.machine.Close()
	s.g.files.Close()
}
