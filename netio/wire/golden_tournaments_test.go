package wire

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

// tournamentVectors returns the test vectors for tournament requests and their replies.
func tournamentVectors(w *world) goldens {
	all := goldens{}
	create := &leaderboard.CreateRequest{Board: "cup", Schedule: "@daily", Tournament: &leaderboard.Rules{
		End: 1_700_500_000, Duration: 86_400, MaxSize: 64, MaxAttempts: 3, JoinRequired: true, Category: 7,
		Title: "Cup"}}
	w.levelMin = leaderboard.SetKeep.Since // from which a board can keep all periods, the default
	w.ask(all, "tournament_create", "a tournament is made", &w.server,
		writeOf(leaderboard.KindCreate, 8, 1, 1, create), names("seq", "low", "board", "sort", "operator",
			"authoritative", "schedule", "keep", "metadata", "stripes", "options"), names("created"))
	// The released replies have a retention time of a week. Setting it must not advance their clock.
	w.apply([]byte("cup"), leaderboard.KindKeep, &leaderboard.KeepRequest{Board: "cup", Seconds: 7 * 86_400})
	w.at -= 1_000_000
	w.levelMin = 0
	w.ask(all, "tournament_join", "a player joins it", &w.alice,
		writeOf(leaderboard.KindJoin, 9, 1, 1, &leaderboard.JoinRequest{Board: "cup"}),
		names("seq", "low", "board", "owner", "names"), names("joined"))
	more := &leaderboard.AttemptsRequest{Board: "cup", Owner: w.alice.User, Count: 2}
	w.ask(all, "tournament_add_attempts", "the player gets two attempts more", &w.server,
		writeOf(leaderboard.KindAddAttempts, 10, 2, 2, more),
		names("seq", "low", "board", "owner", "count"), names("added"))
	w.ask(all, "tournament_write", "and uses one", &w.alice,
		writeOf(leaderboard.KindAttempt, 11, 2, 2, &leaderboard.WriteRequest{Board: "cup", Score: 90}),
		names("seq", "low", "board", "owner", "score", "subscore", "metadata", "operator", "names"),
		names("record", "end"))
	w.ask(all, "tournament_get", "how a tournament stands", &w.alice,
		readOf(tournament.KindGet, grid.Leader, 12, &tournament.GetRequest{Board: "cup"}),
		names("board"), names("board", "info", "now", "opens", "closes", "reset"))
	w.ask(all, "tournament_list", "the tournaments from a category on", &w.alice,
		readOf(tournament.KindList, grid.Leader, 13, &tournament.ListRequest{FirstCategory: 7, Limit: 10}),
		names("first_category", "last_category", "start", "end", "limit", "cursor"), names("tournaments", "next"))
	w.ask(all, "tournament_remove", "a record is removed from it", &w.server,
		writeOf(leaderboard.KindWithdraw, 14, 3, 3, &leaderboard.RemoveRequest{Board: "cup", Owner: w.alice.User}),
		names("seq", "low", "board", "owner"), names("removed"))
	addSubmitVectors(w, all)
	return all
}

// addSubmitVectors adds the requests that submit a score and return the record, and board.release.
func addSubmitVectors(w *world, all goldens) {
	fields := names("seq", "low", "board", "owner", "score", "subscore", "metadata", "operator", "names")
	w.apply([]byte("open"), leaderboard.KindCreate,
		&leaderboard.CreateRequest{Board: "open", Tournament: &leaderboard.Rules{Duration: 3600}})
	w.ask(all, "tournament_submit", "a player submits a score to a tournament", &w.alice,
		writeOf(leaderboard.KindSubmitAttempt, 15, 3, 3, &leaderboard.WriteRequest{Board: "open", Score: 90}),
		fields, names("record", "end"))
	w.apply([]byte("laps"), leaderboard.KindCreate, &leaderboard.CreateRequest{Board: "laps"})
	lap := &leaderboard.WriteRequest{Board: "laps", Owner: w.alice.User, Score: 61, Username: "alice"}
	w.ask(all, "board_submit_record", "the backend submits a score, and gets the record", &w.server,
		writeOf(leaderboard.KindSubmitRecord, 16, 4, 4, lap), fields, names("record", "end"))
	w.ask(all, "board_release", "a period no longer waits for its callback", &w.server,
		writeOf(leaderboard.KindRelease, 17, 5, 5, &leaderboard.ReleaseRequest{Board: "cup", Period: 1_700_006_400}),
		names("seq", "low", "board", "period"), names("released"))
}
