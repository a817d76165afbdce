package job

import (
	"slices"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/gridtest"
)

func TestRewardsWaitForTheOpening(t *testing.T) {
	s := sample(t) // has a reset job that has started
	now := &grid.Turn{Stamp: 100 * second}
	expect := func(want ...string) {
		t.Helper()
		s = gridtest.Recode(t, Decode, s.Clone())
		var ran []string
		for {
			c, _ := s.claim(now, claimCommand{version: 1})
			if c.id == 0 {
				break
			}
			ran = append(ran, c.subject)
			_ = s.end(now, endCommand{leaseID: leaseID{c.id, c.stamp}})
		}
		if !slices.Equal(ran, want) {
			t.Fatalf("ran %q, want %q", ran, want)
		}
	}
	_ = s.hold(now, holdCommand{now.Stamp})
	for _, handler := range []string{BoardReset, TournamentEnd, TournamentReset, Scheduled} {
		s.add(Job{Handler: handler, Subject: handler, At: 100}, holdLevel)
	}
	expect("race", Scheduled)
	_ = s.hold(now, holdCommand{now.Stamp + second}) // opened, and another closure is planned
	expect(BoardReset, TournamentEnd, TournamentReset)
	_ = s.hold(now, holdCommand{})
	expect()
}
