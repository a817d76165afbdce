package main

import (
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/leaderboard"
)

func boards() []rule {
	return []rule{{
		what: "create a board", may: backend,
		ask: ask(leaderboard.Create, func(s *fixture) *leaderboard.CreateRequest {
			return &leaderboard.CreateRequest{Board: s.name + "-new"}
		}),
		sdk: "CreateBoard",
	}, {
		what: "delete a board", may: backend,
		ask: ask(leaderboard.Delete, func(s *fixture) *leaderboard.DeleteRequest {
			return &leaderboard.DeleteRequest{Board: s.board()}
		}),
		sdk: "DeleteBoard",
	}, {
		what: "change how long a board keeps its periods", may: backend,
		ask: ask(leaderboard.SetKeep, func(s *fixture) *leaderboard.KeepRequest {
			return &leaderboard.KeepRequest{Board: s.official(), Seconds: 3600}
		}),
	}, {
		what: "let a period with a failed callback expire", may: backend, idle: true,
		ask: ask(leaderboard.Release, func(s *fixture) *leaderboard.ReleaseRequest {
			return &leaderboard.ReleaseRequest{Board: s.official(), Period: 1}
		}),
	}, {
		what: "enable or disable a board's ranks", may: backend,
		ask: ask(leaderboard.SetRanks, func(s *fixture) *leaderboard.RanksRequest {
			return &leaderboard.RanksRequest{Board: s.official()}
		}),
	}, {
		what: "list all boards", may: backend,
		ask: ask(leaderboard.List, func(s *fixture) *leaderboard.ListRequest {
			return &leaderboard.ListRequest{Prefix: s.name + "-"}
		}),
		sdk: "Boards", shows: "{board}",
	}, {
		what: "read a board's settings and record count", may: anyone,
		ask: ask(leaderboard.Info, func(s *fixture) *leaderboard.InfoRequest {
			return &leaderboard.InfoRequest{Board: s.official()}
		}),
		sdk: "BoardInfo", shows: "Authoritative:true",
	}, {
		what: "read the records of a board, starting at any rank", may: anyone,
		ask: ask(leaderboard.Page, func(s *fixture) *leaderboard.PageRequest {
			return &leaderboard.PageRequest{Board: s.board()}
		}),
		sdk: "Page", http: "GET /v2/leaderboard/{board}", shows: "{user}",
	}, {
		what: "read the records around a player", may: anyone,
		ask: ask(leaderboard.Around, func(s *fixture) *leaderboard.AroundRequest {
			return &leaderboard.AroundRequest{Board: s.official(), Owner: s.user}
		}),
		sdk: "Around", http: "GET /v2/leaderboard/{official}/owner/{user}", shows: "{user}",
	}, {
		what: "read the records of specific players", may: anyone,
		ask: ask(leaderboard.Owners, func(s *fixture) *leaderboard.OwnersRequest {
			return &leaderboard.OwnersRequest{Board: s.board(), Owners: []grid.ID{s.user}}
		}),
		sdk: "Owners", http: "GET /v2/leaderboard/{board}?owner_ids={user}", shows: "{user}",
	}, {
		what: "list the records of a player on all boards", may: backend,
		ask: ask(leaderboard.Owned, func(s *fixture) *walk.Request {
			return &walk.Request{User: s.user}
		}),
		sdk: "OwnedRecords", shows: "{board}",
	}}
}

func scores() []rule {
	submit := func(board func(*fixture) string) *request {
		return ask(leaderboard.Submit, func(s *fixture) *leaderboard.SubmitRequest {
			return &leaderboard.SubmitRequest{Board: board(s), Owner: s.user, Score: 9}
		})
	}
	write := func(board func(*fixture) string, username string) *request {
		return ask(leaderboard.Write, func(s *fixture) *leaderboard.WriteRequest {
			return &leaderboard.WriteRequest{Board: board(s), Owner: s.user, Score: 9,
				Username: username}
		})
	}
	remove := func(board func(*fixture) string) *request {
		return ask(leaderboard.Remove, func(s *fixture) *leaderboard.RemoveRequest {
			return &leaderboard.RemoveRequest{Board: board(s), Owner: s.user}
		})
	}
	board, official := (*fixture).board, (*fixture).official
	return []rule{{
		what: "submit a score", may: own | backend, ask: submit(board), sdk: "Submit",
	}, {
		what: "write a score with Nakama's semantics", may: own | backend,
		ask: write(board, ""), sdk: "WriteScore",
		http: `POST /v2/leaderboard/{board} {"score": "9"}`,
	}, {
		what: "submit a score and get its record", may: backend,
		ask: ask(leaderboard.SubmitRecord, func(s *fixture) *leaderboard.WriteRequest {
			return &leaderboard.WriteRequest{Board: s.board(), Owner: s.user, Score: 9}
		}),
		sdk: "SubmitRecord",
	}, {
		what: "choose the name on a record", may: backend,
		ask: write(board, "Eve"), sdk: "WriteScore",
	}, {
		what: "remove a record", may: own | backend,
		ask: remove(board), sdk: "Remove", http: "DELETE /v2/leaderboard/{board}",
	}, {
		what: "submit a score to an authoritative board", may: backend,
		ask: submit(official), sdk: "Submit",
	}, {
		what: "write a score to an authoritative board", may: backend,
		ask: write(official, ""), sdk: "WriteScore",
		http: `POST /v2/leaderboard/{official} {"score": "9"}`,
	}, {
		what: "remove a record from an authoritative board", may: backend,
		ask: remove(official), sdk: "Remove", http: "DELETE /v2/leaderboard/{official}",
	}}
}
