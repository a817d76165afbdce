// Package tournament lists tournaments and reports their status. A tournament is a leaderboard with
// extra rules, so package leaderboard implements everything else:
//
//	// The backend creates a tournament: one hour each evening, with three attempts.
//	_, err := backend.CreateBoard(ctx, leaderboard.CreateRequest{
//		Board: "cup", Schedule: "0 20 * * *",
//		Tournament: &leaderboard.Rules{Duration: 3600, MaxAttempts: 3},
//	})
//	if err != nil {
//		log.Fatal(err)
//	}
//
//	// A player submits a score to every open tournament.
//	page, err := player.Tournaments(ctx, tournament.ListRequest{})
//	if err != nil {
//		log.Fatal(err)
//	}
//	for _, t := range page.Tournaments {
//		if score := (leaderboard.WriteRequest{Board: t.Board, Score: 42}); t.CanEnter() {
//			fmt.Println(player.SubmitTournament(ctx, score))
//		}
//	}
//
// # Where the state is stored
//
//	board's slot     leaderboard.Boards   rules and records; validates writes, schedules jobs
//	catalog's slot   catalog.Catalog      the fields used to filter and sort listings
//	any node         Get, List            query both, and compute the round from the local clock
//
// # Invariants
//
//	I1  Only the board's slot accepts or rejects scores. Tournament.CanEnter is advisory.
//	I2  A listing never includes a tournament that was deleted before the request.
//
// # Concurrency, failure and limits
//
// The package is safe for concurrent use. A listing fails while the catalog's slot or a listed
// tournament's slot has no leader. A page is limited by PageMax and PageBytesMax.
package tournament
