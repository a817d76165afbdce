package meta

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// BackupsLevel is the feature level from which the topology has Backups.
const BackupsLevel = 8

// Backups ties the scheduled backups to one history of the cluster. A copy of the cluster has the
// same ID, but must not take the original's backups for its own. As a command, it replaces the
// owner, and never lowers the time.
//
//codec:generate kind=KindBackups append=.Append decode=.decode
type Backups struct {
	Owner grid.ID `codec:"id"` // the ID in their names
	Last  int64   // when the latest one was begun, in µs
}

func (b *Backups) check() error {
	if b.Owner == (grid.ID{}) || b.Last < 0 {
		return fault.New(fault.InvalidArgument, "backups need an owner and a time")
	}
	return nil
}

func (b *Backups) apply(t *Topology, _ int64) (uint32, bool, error) {
	if t.Level < BackupsLevel {
		return 0, false, refused("recording a backup needs feature level %d", BackupsLevel)
	}
	was := t.Backups
	t.Backups = Backups{Owner: b.Owner, Last: max(was.Last, b.Last)}
	return 0, t.Backups != was, nil
}
