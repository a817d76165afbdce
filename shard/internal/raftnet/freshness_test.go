package raftnet

import (
	"math/rand/v2"
	"testing"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/peer"
)

// Only a leader sends the data from which a follower computes its staleness: the commit index, and the latest timestamp
// received from that follower.
func TestFreshnessOfAppends(t *testing.T) {
	n := New(Options{Peers: peer.NoPeers{}, Clock: clock.Real(), Random: rand.Int64N})
	tr := n.Transport(1, 9)
	newest, observed := uint64(7), freshness{}
	tr.TrackFreshness(func() uint64 { return newest },
		func(index uint64, before int64) { observed = freshness{before, index} })
	for _, c := range []struct {
		what   string
		change func()
		want   freshness
	}{
		{"no known timestamp", func() {}, freshness{}},
		{"who has answered", func() { n.times.note(2, 100) }, freshness{100, 7}},
		{"whose older answer comes late", func() { n.times.note(2, 90) }, freshness{100, 7}},
		{"from who does not lead", func() { newest = 0 }, freshness{}},
		{"possibly restarted", func() { newest = 8; n.times.forget(2) }, freshness{}},
	} {
		c.change()
		observed = freshness{}
		in := &reader{b: tr.appendFreshness(nil, 2)}
		tr.learn(readFreshness(in))
		if err := in.end(); err != nil || observed != c.want {
			t.Errorf("to a node %s: %+v, %v, want %+v", c.what, observed, err, c.want)
		}
	}
}
