// Package tournament says which tournaments there are, and how they stand. A tournament is a board
// with rules, so the rest is in package leaderboard:
//
//	// The studio's server makes it: an hour each evening, with three attempts.
//	_, err := studio.CreateBoard(ctx, leaderboard.CreateRequest{
//		Board: "cup", Schedule: "0 20 * * *",
//		Tournament: &leaderboard.Rules{Duration: 3600, MaxAttempts: 3},
//	})
//	if err != nil {
//		log.Fatal(err)
//	}
//
//	// A player plays in all that are open.
//	page, err := player.Tournaments(ctx, tournament.ListRequest{})
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, t := range page.Tournaments {
//		if score := (leaderboard.WriteRequest{Board: t.Board, Score: 42}); t.CanEnter() {
//			fmt.Println(player.WriteTournament(ctx, score))
//		}
//	}
//
// # Where it is
//
//	the slot of its name   leaderboard.Boards   rules and records; decides each write, leaves jobs
//	one slot               catalog.Catalog      what lists are chosen and ordered by
//	any node               Get, List            ask these, and tell the round by the node's clock
//
// # Invariants
//
//	I1  Nothing here decides whether a score is taken: Tournament.CanEnter is a forecast.
//	I2  A list has no tournament that was deleted before it was asked for.
//
// # Ownership, failure and limits
//
// Any goroutine may call what is here. A list fails while the catalog's slot, or that of a
// tournament in it, has no leader. A page has up to PageMax tournaments, and PageBytesMax.
package tournament
