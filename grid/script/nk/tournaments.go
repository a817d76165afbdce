package nk

import (
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/tournament"
)

func (c Call) tournamentID() string { return c.nonEmpty(1, "a tournament ID string") }

// tournament looks up the tournament named by the first argument.
func (c Call) tournament(failure string) tournament.Tournament {
	return must(c, failure, tournament.Get, &tournament.GetRequest{Board: c.tournamentID()})
}

func (c Call) findTournament(name string) (tournament.Tournament, bool) {
	return find(c, "error reading tournament", tournament.Get, &tournament.GetRequest{Board: name})
}

// tournamentCreate creates a tournament. An existing one is left unchanged.
func tournamentCreate(c Call) {
	r := leaderboard.CreateRequest{Board: c.tournamentID(), Authoritative: c.OptBool(2, true),
		Sort: c.sortOrder(3), Operator: c.operator(4, c.OptString(4, "best")),
		Schedule: c.schedule(6), Metadata: c.tableJSON(7), Unranked: !c.OptBool(16, false),
		Tournament: &leaderboard.Rules{Duration: c.OptInt64(5, 0), Title: c.OptString(8, ""),
			Description: c.OptString(9, ""), Category: c.OptInt(10, 0), Start: c.OptInt64(11, 0),
			End: c.OptInt64(12, 0), MaxSize: c.OptInt(13, 0), MaxAttempts: c.OptInt(14, 0),
			JoinRequired: c.OptBool(15, false)}}
	r.Keep = leaderboard.DefaultKeep(r.Schedule, seconds(c.Clock.Micros()))
	_, err := try(c, leaderboard.Create, &r)
	if fault.CodeOf(err) == fault.AlreadyExists {
		if _, ok := c.findTournament(r.Board); ok {
			return
		}
	}
	c.check("error creating tournament", err)
}

// tournamentDelete deletes a tournament, but never a plain leaderboard with that name.
func tournamentDelete(c Call) {
	if t, ok := c.findTournament(c.tournamentID()); ok {
		must(c, "error deleting tournament", leaderboard.Delete,
			&leaderboard.DeleteRequest{Board: t.Board})
	}
}

func tournamentList(c Call) {
	first := c.intBetween(1, 0, 0, leaderboard.CategoryMax, "categoryStart must be 0-127")
	last := c.intBetween(2, 0, first, leaderboard.CategoryMax,
		"categoryEnd must be 0-127, and >= categoryStart")
	cursor, ok := alias.TournamentCursor(c.OptString(6, ""))
	c.expect(ok, 6, "expects cursor to be valid when provided")
	r := tournament.ListRequest{FirstCategory: first, LastCategory: &last,
		StartsFrom: c.OptInt64(3, 0), EndsBy: c.OptInt64(4, -1), Cursor: cursor,
		Limit: c.intBetween(5, 10, 1, tournament.PageMax, "limit must be 1-100")}
	switch {
	case r.EndsBy < 0:
		r.EndsBy = 0
	case r.EndsBy == 0:
		r.EndsBy = tournament.NoEnd
	}
	page := must(c, "error listing tournaments", tournament.List, &r)
	c.returnPage("tournaments", list(page.Tournaments, Tournament), page.Next)
}

// tournamentsGet returns the listed tournaments that exist, without duplicates.
func tournamentsGet(c Call) {
	var out []any
	seen := make(map[string]bool)
	for _, name := range c.stringsIn(1, c.table(1), "each tournament id must be a string") {
		if seen[name] {
			continue
		}
		seen[name] = true
		if t, ok := c.findTournament(name); ok {
			out = append(out, Tournament(&t))
		}
	}
	c.Return(out)
}

// tournamentRanksDisable only checks that the tournament exists. Ranks use no extra memory in
// Throng, so disabling them would save nothing.
func tournamentRanksDisable(c Call) { c.tournament("error disabling tournament ranks") }

func tournamentJoin(c Call) {
	must(c, "error joining tournament", leaderboard.Join, &leaderboard.JoinRequest{
		Board: c.tournamentID(), Owner: c.id(2, "user ID"),
		Names: grid.Names{Username: c.OptString(3, "")}})
}

func tournamentAddAttempts(c Call) {
	r := leaderboard.AttemptsRequest{Board: c.tournamentID(), Owner: c.id(2, "owner ID"),
		Count: c.CheckInt64(3)}
	c.expect(r.Count != 0, 3, "expects an attempt count number != 0")
	must(c, "error adding tournament attempts", leaderboard.AddAttempts, &r)
}

func tournamentRecordWrite(c Call) {
	const failure = "error writing tournament record"
	r := c.writeRequest(c.tournamentID())
	if name := strings.ToLower(c.OptString(7, "")); name != "" && name != "no_override" {
		r.Override, r.Operator = true, c.operator(7, name)
	}
	t := c.tournament(failure) // read first, so that nothing can fail after the write
	reply := must(c, failure, leaderboard.Attempt, r)
	c.Return(scoreRecord(r.Board, reply.End, t.Info.Tournament, &reply.Record))
}

func tournamentRecordDelete(c Call) {
	must(c, "error deleting tournament record", leaderboard.Withdraw,
		&leaderboard.RemoveRequest{Board: c.tournamentID(), Owner: c.id(2, "owner ID")})
}

// tournamentRecords lists a tournament's records. If the tournament has ended, the script must pass
// an expiry time to select the period.
func tournamentRecords(c Call) {
	const failure = "error listing tournament records"
	if t := c.tournament(failure); c.lenientInt(5) == 0 && t.Info.Tournament.Ended(t.Now) {
		c.RaiseError("%s: the tournament has ended: give its end_time as the expiry", failure)
	}
	recordsList(c)
}

func tournamentAround(c Call) {
	c.tournament("error listing tournament records haystack")
	recordsAround(c)
}
