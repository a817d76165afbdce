package game

import (
	"fmt"
	"testing"

	"github.com/thronggrid/throng/grid/leaderboard"
)

func TestEndedTournamentShowsItsLastRound(t *testing.T) {
	b := boardOf("cup", &leaderboard.InfoReply{Schedule: "@hourly",
		Tournament: &leaderboard.Rules{Start: 1, End: 9000, Duration: 60},
		Periods:    []leaderboard.Period{{End: 3600, Records: 1}, {End: 7200, Records: 2}, {End: 9000, Records: 3}}})
	if got, want := fmt.Sprint(b.Status, b.Current, b.Past), "ended{9000 3} [{7200 2} {3600 1}]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
