package forward

import (
	"slices"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
)

func TestNodeSetsFollowARewoundSlot(t *testing.T) {
	const jump = 40 * 24 * time.Hour
	var s sets
	s.init(1)
	for _, c := range []struct {
		what       string
		at         time.Duration
		sent, want []uint32
	}{
		{"a set from the future", jump, []uint32{1, 2}, []uint32{1, 2}},
		{"a late set", jump - time.Second, []uint32{1, 3}, []uint32{1, 2}},
		{"a rewind", time.Hour, []uint32{1, 4}, []uint32{1, 4}},
		{"a late set at the true time", time.Hour - time.Second, []uint32{1, 5}, []uint32{1, 4}},
		{"a rewind without remote members", time.Minute, []uint32{1}, nil},
	} {
		s.keep([]byte("room"), &grid.NodeSet{Stamp: c.at.Microseconds(), Nodes: c.sent})
		if got := s.of([]byte("room"), nil); !slices.Equal(got, c.want) {
			t.Errorf("after %s the nodes are %v, want %v", c.what, got, c.want)
		}
	}
}
