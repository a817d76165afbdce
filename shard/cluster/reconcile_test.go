package cluster

import (
	"testing"

	"github.com/thronggrid/throng/shard/meta"
)

// TestANewTermIsReported checks that a new Raft term is recorded in the topology even if the members are unchanged. A
// node drops a removed replica only after the topology has reached that replica's term.
func TestANewTermIsReported(t *testing.T) {
	voters := []uint32{2, 3, 4}
	topology := &meta.Topology{Shards: []meta.Shard{
		{Term: 2, Index: 9, Voters: voters}}}
	for _, at := range []struct {
		term, index uint64
		want        int
	}{{1, 12, 0}, {2, 9, 0}, {2, 12, 1}, {3, 9, 1}} {
		w := world{terms: make(map[int]uint64), Leaders: make(map[int]uint32)}
		w.noteLeader(topology, 2, &Replica{Term: at.term, Index: at.index, Voters: voters, Leads: true})
		if len(w.reports) != at.want {
			t.Errorf("term %d, index %d: %d reports, want %d", at.term, at.index, len(w.reports), at.want)
		}
	}
}
