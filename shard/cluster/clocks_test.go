package cluster

import (
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/shard/internal/fitness"
	"github.com/thronggrid/throng/shard/meta"
	"github.com/thronggrid/throng/shard/peer"
)

// judgeClocks returns the number of problems, and of outvoted nodes, among the given system clocks.
func judgeClocks(clocks []time.Duration) (problems, outvoted int) {
	reports := make([]fitness.Report, len(clocks))
	for range 2 { // the first round only fills in the reports
		problems, outvoted = 0, 0
		for self := range clocks {
			others := map[uint32]observed{}
			for i := range clocks {
				others[uint32(i)] = observed{report: &reports[i], measured: true, offset: clocks[i] - clocks[self]}
			}
			delete(others, uint32(self))
			var j clockJudge
			j.noteApart(others, 0)
			c := compareClocks(new(meta.Topology), others, 0, 0)
			reports[self].ClockShared = c.shared
			problems += len(j.problems(others, c))
			if c.off != 0 {
				outvoted++
			}
		}
	}
	return problems, outvoted
}

// However clocks drift, there is a problem exactly if a handshake would fail, and only a minority is outvoted.
func TestTheStatusSharesTheHandshakesRule(t *testing.T) {
	var try func(clocks []time.Duration)
	try = func(clocks []time.Duration) {
		last := clocks[len(clocks)-1]
		problems, outvoted := judgeClocks(clocks)
		if (problems == 0) != clock.Agree(last, 0) || 2*outvoted >= len(clocks) {
			t.Errorf("%v: %d problems, and %d nodes are outvoted", clocks, problems, outvoted)
		}
		for gap := time.Duration(0); gap < time.Second && len(clocks) < 5; gap += 175 * time.Millisecond {
			try(append(clocks, last+gap))
		}
	}
	try([]time.Duration{0})
	if problems, _ := judgeClocks([]time.Duration{0, 0, clock.OffsetMax - time.Millisecond}); problems == 0 {
		t.Error("a clock at the limit is not reported")
	}
}

// A node that wakes without a network still has its old polls, and must not take its sleep for a wrong clock.
func TestOldPollsCompareNothing(t *testing.T) {
	others := map[uint32]observed{2: {measured: true}, 3: {measured: true}}
	for age, want := range map[time.Duration]bool{judgeEvery: true, 2 * time.Second: false} {
		if c := compareClocks(new(meta.Topology), others, age.Microseconds(), time.Hour); c.compared != want {
			t.Errorf("with polls from %v ago: %+v", age, c)
		}
	}
}

type refusingPeers struct{ peer.NoPeers }

func (refusingPeers) Refusal(uint32) *peer.Refusal {
	return &peer.Refusal{Reason: peer.BadClock, Text: "the clocks differ: use NTP"}
}

func TestARefusedLinkShowsItsReason(t *testing.T) {
	n := &Node{peers: refusingPeers{}}
	own := &fitness.Report{Missing: []uint32{2}}
	for _, all := range []fitness.Reports{{1: own}, {1: own, 2: {Missing: []uint32{1}}}} {
		got := n.linkProblems(all, 1)
		if len(got) != 1 || !strings.HasSuffix(got[0].Text, "node 2: the clocks differ") || got[0].Remedy != "use NTP" {
			t.Errorf("got %+v", got)
		}
	}
}
