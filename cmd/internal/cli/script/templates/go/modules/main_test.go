package main

import (
	"cmp"
	"strings"
	"testing"

	"github.com/thronggrid/throng/cmd/servertest"
	"github.com/thronggrid/throng/netio/client"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestVisitsAreCounted(t *testing.T) {
	ada := servertest.Start(t, InitModule).Player(t, "ada")
	_, err := ada.CallFunction(t.Context(), "greet", "")
	must(t, err)
	reply, err := ada.CallFunction(t.Context(), "greet", "")
	if want := `{"message":"Hello, ada.","visits":2}`; reply != want {
		t.Errorf("got %s, %v; want %s", reply, err, want)
	}
}

func TestReservedNamesAreRejected(t *testing.T) {
	ada := servertest.Start(t, InitModule).Player(t, "ada")
	must(t, ada.SetDisplayName(t.Context(), ada.User(), "Ada"))
	err := ada.SetDisplayName(t.Context(), ada.User(), "Admin")
	if err == nil || !strings.Contains(err.Error(), "That name is reserved.") {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestTrophiesAddUp(t *testing.T) {
	s := servertest.Start(t, InitModule)
	ada := s.Player(t, "ada").User().String()
	must(t, reward(t.Context(), s.Nakama, ada))
	must(t, reward(t.Context(), s.Nakama, ada))
	records, _, _, _, err := s.Nakama.LeaderboardRecordsList(t.Context(), leaderboard, nil, 10, "", 0)
	if len(records) != 1 || records[0].Score != 2 {
		t.Errorf("got %v, %v; want one record with two wins", records, err)
	}
}

func TestRedLightSetsAPlayerBackOnce(t *testing.T) {
	ada := &runner{Steps: 2 * penalty}
	ada.step("red")
	ada.step("red")
	if ada.Steps != penalty {
		t.Errorf("ada has %d steps, want %d", ada.Steps, penalty)
	}
}

func TestTwoPlayersRace(t *testing.T) {
	s, ctx := servertest.Start(t, InitModule), t.Context()
	players := []*client.Client{s.Player(t, "ada"), s.Player(t, "bo")}
	var match *client.Match
	for _, p := range players {
		var err error
		match, err = p.Play(ctx, "race", client.PlayOptions{})
		must(t, err)
	}
	if _, err := s.Player(t, "cy").JoinMatch(ctx, match.ID()); err == nil {
		t.Error("a third player joined the race")
	}
	var seen struct {
		Race    struct{ Light string }
		Runners map[string]runner
	}
	for seen.Runners[players[1].User().String()].Steps == 0 {
		_, err := match.Next(ctx)
		must(t, cmp.Or(err, match.Shared().Decode(&seen)))
		if seen.Race.Light == "green" {
			must(t, match.SendMessage(ctx, "step", nil))
		}
	}
}
