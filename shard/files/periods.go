package files

import (
	"errors"
	"fmt"
	"io"

	"github.com/thronggrid/throng/grid/core/closed"
	"github.com/thronggrid/throng/grid/core/slot"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Gaps returns the periods that this node's replicas cannot read, by shard. Unlike Damages, it does
// not wait for the next repair to notice a change.
func (n *Node) Gaps() map[int][]closed.Gap {
	all := map[int][]closed.Gap{}
	for _, d := range n.Damages() {
		r := n.options.Replica(d.Group)
		if r == nil {
			continue
		}
		all[d.Group] = r.updateDamage()
		if len(all[d.Group]) < len(d.Gaps) {
			chans.Wake(n.damageFound) // a repair ends the damage of an abandoned period
		}
	}
	return all
}

// HasPeriod reports whether the replica has a closed period in which no damage has been found.
func (r *Replica) HasPeriod(id closed.ID) bool { return r.intactCopy(id) != nil }

// ErrNoPeriod means that a backup or a checkpoint does not have a closed period.
var ErrNoPeriod = errors.New("there is no copy of the period")

// WritePeriod writes a closed period as an encoded closed.Copy. The slot is from a backup or a
// checkpoint that was made at the given time, in Unix µs.
func WritePeriod(w io.Writer, s *slot.Slot, id closed.ID, made int64) error {
	c := s.Closed().Copy(id, s.Stamp(), made/1e6)
	if c == nil {
		return ErrNoPeriod
	}
	e := pack.NewEncoder(w)
	c.Encode(e)
	return e.Flush()
}

// PutBack ends a replica's gap with an encoded closed.Copy, such as one from a backup. It returns
// once a snapshot has the period. The other replicas then repair themselves from this one.
func (n *Node) PutBack(number int, id closed.ID, encoded io.Reader, acceptOlder bool) error {
	r := n.options.Replica(number)
	if r == nil {
		return closed.ErrNoGap
	}
	defer r.lockRepairs()()
	if chans.Closed(r.stop) {
		return errStopping
	}
	r.updateDamage()
	repair, err := r.machine.BeginRepair(id)
	if err != nil {
		return err
	}
	if err := r.repairFrom(repair, encoded, acceptOlder); err != nil {
		return err
	}
	if len(r.updateDamage()) == 0 {
		r.endRepair(nil)
	}
	if err := r.group.TakeSnapshot(); err != nil {
		return fmt.Errorf("the period is back, but a restart would lose it again: %w", err)
	}
	return nil
}

// PutBackOffline is like Node.PutBack, for a replica that has loaded its snapshot and does not run.
// The caller saves the state.
func (r *Replica) PutBackOffline(id closed.ID, encoded io.Reader, acceptOlder bool) error {
	repair, err := r.machine.BeginRepair(id)
	if err != nil {
		return err
	}
	d := pack.NewDecoder(encoded)
	d.Segments = r.segments
	if err := repair.UseCopy(d, acceptOlder, func() error { return nil }); err != nil {
		return err
	}
	// The log has the rest, and repeating a change of a closed period does no harm.
	repair.AcceptNewer()
	return r.machine.CommitRepair(repair)
}
