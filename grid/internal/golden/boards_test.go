package golden_test

import (
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

func playBoards(g *game) {
	ann, bob, server := g.ann, g.bob, g.server
	do(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "plain"})
	do(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "plain"})
	do(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "daily", Sort: leaderboard.Ascending,
		Operator: leaderboard.Incr, Schedule: "0 0 * * *", Keep: 72 * time.Hour, Metadata: `{"a":1}`})
	do(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "closed", Authoritative: true, Unranked: true})
	refuse(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "wrong", Keep: time.Hour, Stripes: -1})
	refuse(g, ann, leaderboard.Create, &leaderboard.CreateRequest{Board: "own"})
	g.calls.SetStateLimits(grid.Limits{grid.BoardsBound: 3})
	refuse(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "fourth"})
	refuse(g, ann, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "closed", Score: 1})
	refuse(g, ann, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "missing", Score: 1})
	do(g, ann, leaderboard.Submit, &leaderboard.SubmitRequest{Board: "plain", Score: 1})
	g.compete("daily")

	end := do(g, ann, leaderboard.Info, &leaderboard.InfoRequest{Board: "daily"}).End
	g.pass(24 * time.Hour)
	do(g, ann, leaderboard.Info, &leaderboard.InfoRequest{Board: "daily"})
	do(g, ann, leaderboard.Page, &leaderboard.PageRequest{Board: "daily", Rank: 2, Limit: 3, Period: end})
	do(g, ann, leaderboard.Around, &leaderboard.AroundRequest{Board: "daily", Limit: 3, Period: end})
	do(g, ann, leaderboard.Owners, &leaderboard.OwnersRequest{Board: "daily", Owners: []grid.ID{bob.User}, Period: end})
	g.step("correct").ok(leaderboard.Correct(g.ctx, g.calls,
		leaderboard.Correction{Board: "daily", Owner: bob.User, End: end, Remove: true}))
	do(g, server, leaderboard.Owned, &walk.Request{User: ann.User})
	page := do(g, server, leaderboard.List, &leaderboard.ListRequest{Limit: 1})
	do(g, server, leaderboard.List, &leaderboard.ListRequest{Prefix: "d", After: page.Next})

	board := leaderboard.ImportedBoard{Name: "old", Sort: leaderboard.Ascending, Operator: leaderboard.Decr,
		Authoritative: true, Schedule: "0 0 * * 1", Metadata: `{"b":2}`, Created: 1_700_000_001,
		Rules:    &leaderboard.Rules{Start: 1_700_000_002, Duration: 3600, MaxAttempts: 5, Created: 1_700_000_001},
		Entrants: leaderboard.Period{End: 1_900_000_000, Records: 6}}
	g.importItems(leaderboard.ImportedBoards, g.item(board.Item()))
	score := leaderboard.ImportedRecord{Board: "old", End: end, Owner: ann.User, Score: 11, Subscore: 12,
		Username: "oldann",
		Metadata: `{"c":3}`, Created: 1_700_000_003, Updated: 1_700_000_004, Writes: 2, Attempts: 7}
	g.importItems(leaderboard.ImportedRecords, g.item(score.Item()))
	do(g, ann, leaderboard.Info, &leaderboard.InfoRequest{Board: "old"})
	do(g, server, leaderboard.Owned, &walk.Request{User: ann.User})
	g.erase(ann)
	do(g, server, leaderboard.Delete, &leaderboard.DeleteRequest{Board: "plain"})
}

// compete writes scores to a board and reads them in every way.
func (g *game) compete(board string) {
	ann, bob, cat, dan, server := g.ann, g.bob, g.cat, g.dan, g.server
	do(g, ann, leaderboard.Submit,
		&leaderboard.SubmitRequest{Board: board, Score: 10, Subscore: 11, Metadata: `{"m":1}`})
	do(g, bob, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Score: 20, Subscore: -21})
	do(g, server, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Owner: cat.User, Score: 30})
	do(g, server, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Owner: id(0xa1), Score: 35})
	refuse(g, ann, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Owner: cat.User})
	do(g, dan, leaderboard.Write, &leaderboard.WriteRequest{Board: board, Score: 40, Subscore: 41})
	do(g, server, leaderboard.Write, &leaderboard.WriteRequest{Board: board, Owner: bob.User, Score: 22, Subscore: 23,
		Metadata: `{"m":2}`, Override: true, Operator: leaderboard.Set,
		Username: "bob", DisplayName: "B."})
	do(g, server, account.Shadow, &account.ShadowRequest{User: dan.User, Shadowed: true})
	dan.Shadowed = true
	do(g, dan, leaderboard.Submit, &leaderboard.SubmitRequest{Board: board, Score: 42})
	g.snapshot()

	page := do(g, ann, leaderboard.Page, &leaderboard.PageRequest{Board: board, Limit: 2})
	do(g, dan, leaderboard.Page, &leaderboard.PageRequest{Board: board, Limit: 3, Cursor: page.Next})
	refuse(g, ann, leaderboard.Page, &leaderboard.PageRequest{Board: board, Limit: -1})
	do(g, bob, leaderboard.Around, &leaderboard.AroundRequest{Board: board, Limit: 3})
	do(g, server, leaderboard.Around,
		&leaderboard.AroundRequest{Board: board, Owner: dan.User, Limit: 2, ExtraBehind: true})
	do(g, ann, leaderboard.Owners, &leaderboard.OwnersRequest{Board: board, Owners: []grid.ID{cat.User, bob.User}})
	end := do(g, dan, leaderboard.Info, &leaderboard.InfoRequest{Board: board}).End
	for _, owner := range []grid.ID{ann.User, bob.User} {
		g.step("correct").ok(leaderboard.Correct(g.ctx, g.calls,
			leaderboard.Correction{Board: board, Owner: owner, End: end,
				Score: 5, Subscore: new(int64(6)), Metadata: `{"m":3}`}))
	}
	do(g, cat, leaderboard.Remove, &leaderboard.RemoveRequest{Board: board})
	do(g, server, leaderboard.Remove, &leaderboard.RemoveRequest{Board: board, Owner: id(0xa1)})
}

func playStripedBoards(g *game) {
	do(g, g.server, leaderboard.Create, &leaderboard.CreateRequest{Board: "striped", Operator: leaderboard.Set,
		Schedule: "0 0 * * *", Keep: 48 * time.Hour, Metadata: `{"a":1}`, Stripes: 3})
	g.compete("striped")
	do(g, g.server, leaderboard.List, &leaderboard.ListRequest{})
	g.snapshot()
	do(g, g.server, leaderboard.Delete, &leaderboard.DeleteRequest{Board: "striped"})
}

func playTournaments(g *game) {
	ann, bob, server, now := g.ann, g.bob, g.server, g.Micros()/1e6
	do(g, server, leaderboard.Create,
		&leaderboard.CreateRequest{Board: "cup", Schedule: "0 * * * *", Keep: 48 * time.Hour,
			Tournament: &leaderboard.Rules{Start: now - 5, End: now + 86400, Duration: 1800, MaxSize: 2, MaxAttempts: 1,
				JoinRequired: true, Category: 7, Title: "title", Description: "description"}})
	do(g, server, leaderboard.Create, &leaderboard.CreateRequest{Board: "league", Stripes: 2,
		Tournament: &leaderboard.Rules{Duration: 600, Category: 8}})
	refuse(g, ann, leaderboard.Attempt, &leaderboard.WriteRequest{Board: "cup", Score: 1})
	do(g, ann, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup"})
	do(g, server, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup", Owner: bob.User, Names: bob.Names})
	refuse(g, g.cat, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup"})
	do(g, ann, leaderboard.Attempt,
		&leaderboard.WriteRequest{Board: "cup", Score: 10, Subscore: 11, Metadata: `{"a":1}`})
	refuse(g, ann, leaderboard.Attempt, &leaderboard.WriteRequest{Board: "cup", Score: 12})
	do(g, server, leaderboard.AddAttempts, &leaderboard.AttemptsRequest{Board: "cup", Owner: ann.User, Count: 3})
	do(g, ann, leaderboard.Attempt, &leaderboard.WriteRequest{Board: "cup", Score: 12})
	refuse(g, ann, leaderboard.Withdraw, &leaderboard.RemoveRequest{Board: "cup"})
	do(g, server, leaderboard.Withdraw, &leaderboard.RemoveRequest{Board: "cup", Owner: bob.User})
	do(g, ann, tournament.Get, &tournament.GetRequest{Board: "cup"})
	refuse(g, ann, tournament.Get, &tournament.GetRequest{Board: "missing"})
	page := do(g, ann, tournament.List, &tournament.ListRequest{Limit: 1})
	do(g, ann, tournament.List, &tournament.ListRequest{Cursor: page.Next})
	do(g, ann, tournament.List, &tournament.ListRequest{FirstCategory: 3, LastCategory: new(9), StartsFrom: 4,
		EndsBy: now + 90000, Limit: 5})
	g.snapshot()
	g.pass(40 * time.Minute)
	refuse(g, ann, leaderboard.Attempt, &leaderboard.WriteRequest{Board: "cup", Score: 13})
	g.pass(24 * time.Hour)
	refuse(g, bob, leaderboard.Join, &leaderboard.JoinRequest{Board: "cup"})
	do(g, server, leaderboard.Delete, &leaderboard.DeleteRequest{Board: "league"})
}
