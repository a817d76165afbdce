package host

import (
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/thronggrid/throng/shard"
)

// halt handles a log entry that cannot do without a damaged segment. The replica keeps its log and
// its vote, but gives up leadership. Without another replica, the node stops.
func (g *Group) halt(index uint64, err error) {
	if slices.Equal(g.voters(), []raft.ServerID{g.lease.self}) {
		g.fsm.fatal(index, fmt.Errorf(
			"%w; put the period back or abandon it with 'throng admin period --data-dir'", err))
		return
	}
	g.files.NoteHalt(index, err)
	g.host.membership.kick()
}

// skip answers the clients of an entry that a halted replica cannot apply.
func (f *fsm) skip(data []byte) {
	var e shard.Entry
	if e.Decode(data) != nil || e.Origin != uint64(f.g.host.origin) {
		return
	}
	if b := f.g.pending.take(e.Number); b != nil {
		f.g.host.batcher.settled(f.g, b)
		f.g.fail(b, errUnknown)
	}
}
