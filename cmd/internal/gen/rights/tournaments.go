package main

import (
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

// cup and final name the test fixture's two tournaments, which both limit the attempts per player.
// The fixture's player has joined the cup, and has used an attempt in the final.
func (s *fixture) cup() string   { return s.name + "-cup" }
func (s *fixture) final() string { return s.name + "-final" }

// listsCups returns a request that lists the tournaments of this and later fixtures.
func (s *fixture) listsCups() *tournament.ListRequest {
	return &tournament.ListRequest{StartsFrom: s.cupsStart}
}

func tournaments() []rule {
	remove := func(board func(*fixture) string) *request {
		return ask(leaderboard.Withdraw, func(s *fixture) *leaderboard.RemoveRequest {
			return &leaderboard.RemoveRequest{Board: board(s), Owner: s.user}
		})
	}
	return []rule{{
		what: "list tournaments", may: anyone,
		ask: ask(tournament.List, (*fixture).listsCups), sdk: "Tournaments",
		// The reply contains the current time, so the test cannot compare replies. Setting idle
		// tells it to expect no observable effect.
		http: "GET /v2/tournament?start_time={cups_start}", idle: true,
	}, {
		what: "read a tournament's state", may: anyone,
		ask: ask(tournament.Get, func(s *fixture) *tournament.GetRequest {
			return &tournament.GetRequest{Board: s.cup()}
		}),
		sdk: "Tournament", idle: true,
	}, {
		what: "read a tournament's rules", may: anyone,
		ask: ask(leaderboard.Info, func(s *fixture) *leaderboard.InfoRequest {
			return &leaderboard.InfoRequest{Board: s.cup()}
		}),
		sdk: "BoardInfo", shows: "Tournament:",
	}, {
		what: "edit a tournament", may: backend,
		ask: ask(leaderboard.Edit, func(s *fixture) *leaderboard.EditRequest {
			return &leaderboard.EditRequest{Board: s.cup(), Title: new("Cup")}
		}),
		sdk: "TournamentEdit",
	}, {
		what: "read the records of a tournament", may: anyone,
		ask: ask(leaderboard.Page, func(s *fixture) *leaderboard.PageRequest {
			return &leaderboard.PageRequest{Board: s.cup()}
		}),
		sdk: "Page", http: "GET /v2/tournament/{name}-cup", shows: "{user}",
	}, {
		what: "read the tournament records around a player", may: anyone,
		ask: ask(leaderboard.Around, func(s *fixture) *leaderboard.AroundRequest {
			return &leaderboard.AroundRequest{Board: s.final(), Owner: s.user}
		}),
		sdk: "Around", http: "GET /v2/tournament/{name}-final/owner/{user}", shows: "{user}",
	}, {
		what: "join a tournament", may: own | backend,
		ask: ask(leaderboard.Join, func(s *fixture) *leaderboard.JoinRequest {
			return &leaderboard.JoinRequest{Board: s.cup(), Owner: s.user}
		}),
		sdk: "JoinTournament", http: "POST /v2/tournament/{name}-cup/join", idle: true,
	}, {
		what: "submit a score to a tournament", may: own | backend,
		ask: ask(leaderboard.SubmitAttempt, func(s *fixture) *leaderboard.WriteRequest {
			return &leaderboard.WriteRequest{Board: s.cup(), Owner: s.user, Score: 9}
		}),
		sdk: "SubmitTournament",
	}, {
		what: "write a score to a tournament", may: own | backend,
		ask: ask(leaderboard.Attempt, func(s *fixture) *leaderboard.WriteRequest {
			return &leaderboard.WriteRequest{Board: s.cup(), Owner: s.user, Score: 9}
		}),
		sdk: "WriteTournament", http: `PUT /v2/tournament/{name}-cup {"score": "9"}`,
	}, {
		what: "add attempts", may: backend,
		ask: ask(leaderboard.AddAttempts, func(s *fixture) *leaderboard.AttemptsRequest {
			return &leaderboard.AttemptsRequest{Board: s.cup(), Owner: s.user, Count: 1}
		}),
		sdk: "AddAttempts",
	}, {
		what: "remove a record from a tournament", may: own | backend,
		ask: remove((*fixture).cup), sdk: "LeaveTournament",
		http: "DELETE /v2/tournament/{name}-cup",
	}, {
		what: "remove a record that has used any of its limited attempts", may: backend,
		ask: remove((*fixture).final), sdk: "LeaveTournament",
		http: "DELETE /v2/tournament/{name}-final",
	}}
}
