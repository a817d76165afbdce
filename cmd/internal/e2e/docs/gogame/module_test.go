package gogame

import (
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/servertest"
	"github.com/thronggrid/throng/netio/client"
)

func TestWelcomeCountsVisits(t *testing.T) {
	ada := servertest.Start(t, InitModule).Player(t, "ada")
	reply, err := ada.CallFunction(t.Context(), "welcome", "")
	if want := `{"visits":1}`; reply != want {
		t.Errorf("got %s, %v; want %s", reply, err, want)
	}
}

func TestPullMovesTheRope(t *testing.T) {
	s, ctx := servertest.Start(t, InitModule), t.Context()
	game, err := s.Player(t, "ada").Play(ctx, "tug", client.PlayOptions{})
	program.Must(t, err)
	_, err = s.Player(t, "bo").Play(ctx, "tug", client.PlayOptions{})
	program.Must(t, err)
	if _, err := game.Call(ctx, "pull", 3); err == nil {
		t.Error("a force of 3 was accepted")
	}
	program.Must(t, game.SendMessage(ctx, "pull", 2))
	var seen struct{ Rope, Side int }
	for seen.Rope == 0 {
		_, err := game.Next(ctx)
		program.Must(t, err)
		program.Must(t, game.Shared().Decode(&seen))
	}
	if seen.Rope != -2 || seen.Side != -1 {
		t.Errorf("got %+v, want the rope at -2 and the side -1", seen)
	}
}

func TestResetPaysTheWinner(t *testing.T) {
	s, ctx := servertest.Start(t, InitModule), t.Context()
	ada := s.Player(t, "ada").User().String()
	const everyTwoSeconds = "*/2 * * * * * *"
	program.Must(t, s.Nakama.LeaderboardCreate(ctx, "race", true, "desc", "best", everyTwoSeconds, nil, true))
	_, err := s.Nakama.LeaderboardRecordWrite(ctx, "race", ada, "ada", 4200, 0, nil, nil)
	program.Must(t, err)
	program.Eventually(t, "the winner has 300 coins", func() bool {
		account, err := s.Nakama.AccountGetId(ctx, ada)
		program.Must(t, err)
		return account.Wallet == `{"coins":300}`
	})
}
