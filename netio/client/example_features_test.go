package client_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/matchmaker"
	"github.com/thronggrid/throng/grid/party"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/tournament"
	"github.com/thronggrid/throng/netio/client"
)

// A player sends a message to a room, and prints the room's messages.
func Example_chat() {
	ctx := context.Background()
	var player *client.Client // from client.Dial

	room, err := player.Join(ctx, "lobby", client.JoinOptions{Status: "Ada"})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := room.Send(ctx, "hello"); err != nil {
		log.Fatal(err)
	}
	for {
		event, err := room.Next(ctx)
		if err != nil {
			break // the room was left, or the client closed
		}
		if event.Kind == client.MessageSent {
			fmt.Println(event.Message.Seq, event.Message.Content)
		}
	}
}

// A player searches for parties on the map "cave".
func Example_directory() {
	ctx := context.Background()
	var player *client.Client // obtained from client.Dial

	page, err := player.Parties(ctx, directory.Search{Query: "+label.map:cave", Limit: 10})
	if err != nil {
		log.Fatal(err)
	}
	for _, e := range page.Entries {
		fmt.Println(e.ID, e.Label)
	}
}

// Players submit scores to a board, and read it page by page.
func Example_leaderboard() {
	ctx := context.Background()
	var backend, player *client.Client // from client.Dial; only the backend uses the server key

	// The backend creates the board. Repeating this is harmless.
	_, err := backend.CreateBoard(ctx, leaderboard.CreateRequest{
		Board: "weekly", Schedule: "@weekly", Keep: 4 * 7 * 24 * time.Hour,
	})
	if err != nil {
		log.Fatal(err)
	}

	// A player submits a score. The record includes the username.
	_, err = player.Submit(ctx, leaderboard.SubmitRequest{Board: "weekly", Score: 4200})
	if err != nil {
		log.Fatal(err)
	}

	// The top ten, then the next ten.
	top, err := player.Page(ctx, leaderboard.PageRequest{Board: "weekly"})
	if err != nil {
		log.Fatal(err)
	}
	for _, r := range top.Records {
		fmt.Println(r.Rank, r.Username, r.Score)
	}
	if top.Next != nil {
		top, err = player.Page(ctx, leaderboard.PageRequest{Board: "weekly", Cursor: top.Next})
	}
	if err != nil {
		log.Fatal(err)
	}
}

func Example_matchmaker() {
	ctx := context.Background()
	player, err := client.Dial(ctx, "127.0.0.1:7400", client.Options{Credential: client.Custom("player-Ada")})
	if err != nil {
		log.Fatal(err)
	}
	defer player.Close()

	_, err = player.AddTicket(ctx, matchmaker.Ticket{Min: 2, Max: 4,
		Properties: `{"mode":"duel","skill":1200}`,
		Query:      "+properties.mode:duel +properties.skill:>=1100 +properties.skill:<=1300"})
	if err != nil {
		log.Fatal(err)
	}
	found, err := player.Matched(ctx)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(found.Match)
}

// A player makes a party, and a friend joins it.
func Example_party() {
	ctx := context.Background()
	var player, friend *client.Client // obtained from client.Dial

	team, err := player.CreateParty(ctx, party.Settings{Open: true, Size: 4})
	if err != nil {
		log.Fatal(err)
	}
	if _, err := friend.JoinParty(ctx, team.ID()); err != nil {
		log.Fatal(err)
	}
	event, err := team.Next(ctx)
	if err != nil {
		log.Fatal(err) // the player is no longer in the party
	}
	fmt.Println(event.Presence.Joined)
}

// A player enters a stream, and sees who else is there.
func Example_presence() {
	ctx := context.Background()
	var player *client.Client // from client.Dial

	lobby, err := player.Track(ctx, "lobby", "Ada, looking for a match")
	if err != nil {
		log.Fatal(err)
	}
	page, err := lobby.Presences(ctx, 0, 100)
	if err != nil {
		log.Fatal(err)
	}
	for _, m := range page.Members {
		fmt.Println(m.User, m.Status)
	}
}

// A backend disconnects a player.
func Example_session() {
	ctx := context.Background()
	var backend *client.Client // from client.Dial with a server key
	cheater := grid.UserID("custom", "player-0001")

	list, err := backend.Sessions(ctx, session.ListRequest{User: cheater})
	if err != nil {
		log.Fatal(err)
	}
	for _, s := range list.Sessions {
		_, err := backend.EndSession(ctx, session.EndRequest{User: cheater, Session: s.ID})
		if err != nil {
			log.Fatal(err)
		}
	}
}

// A backend creates a tournament, and a player enters it.
func Example_tournament() {
	ctx := context.Background()
	var backend, player *client.Client // obtained from client.Dial

	// The backend creates a tournament: one hour each evening, with three attempts.
	_, err := backend.CreateBoard(ctx, leaderboard.CreateRequest{
		Board: "cup", Schedule: "0 20 * * *",
		Tournament: &leaderboard.Rules{Duration: 3600, MaxAttempts: 3},
	})
	if err != nil {
		log.Fatal(err)
	}

	// A player submits a score to every open tournament.
	page, err := player.Tournaments(ctx, tournament.ListRequest{})
	if err != nil {
		log.Fatal(err)
	}
	for _, t := range page.Tournaments {
		if score := (leaderboard.WriteRequest{Board: t.Board, Score: 42}); t.CanEnter() {
			fmt.Println(player.SubmitTournament(ctx, score))
		}
	}
}
