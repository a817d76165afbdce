package tournament_test

import (
	"context"
	"fmt"
	"log"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/netio/client"
)

// A tournament is made, and played.
func Example() {
	ctx := context.Background()
	var studio, player *client.Client // what client.Dial returns

	// The studio's server makes it: an hour each evening, with three attempts.
	_, err := studio.CreateBoard(ctx, leaderboard.CreateRequest{
		Board: "cup", Schedule: "0 20 * * *",
		Tournament: &leaderboard.Rules{Duration: 3600, MaxAttempts: 3},
	})
	if err != nil {
		log.Fatal(err)
	}

	// A player plays in all that are open.
	page, err := player.Tournaments(ctx, tournament.ListRequest{})
	if err != nil {
		log.Fatal(err)
	}
	for _, t := range page.Tournaments {
		if score := (leaderboard.WriteRequest{Board: t.Board, Score: 42}); t.CanEnter() {
			fmt.Println(player.WriteTournament(ctx, score))
		}
	}
}
