package nk

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/backend"
)

// nk.leaderboard_record_submit(id: string, ownerId: string, username: string | null | undefined,
// score: number, subscore?: number, metadata?: Data, operator?: OperatorName): LeaderboardRecord -
// Submits a score, which must be a whole number.
// Differs: Throng only: the earlier of two equal scores ranks first
func recordSubmit(c Call) {
	record, err := c.api.SubmitRecord(c.CallContext(), c.submitRequest(c.boardID()))
	c.check("error submitting leaderboard record", err)
	c.Return(scoreFields(&record))
}

// nk.leaderboard_record_write(id: string, ownerId: string, username?: string, score?: number,
// subscore?: number, metadata?: Data, operator?: OperatorName): LeaderboardRecord - Writes a score
// by Nakama's rules.
// Differs: metadata is limited by `record_metadata_bytes_max`; without a username, the record gets
// the owner's; without a score, it keeps its own; a tournament must be open and have room
func recordWrite(c Call) {
	const failure = "error writing leaderboard record"
	r := c.writeRequest(c.boardID())
	c.require(r.Score >= 0, 4, "expects score to be >= 0")
	c.require(r.Subscore >= 0, 5, "expects subscore to be >= 0")
	if name := c.OptString(7, ""); name != "" {
		if c.JavaScript {
			name = strings.ToLower(name)
		}
		r.Override, r.Operator = true, c.operator(7, name)
	}
	if unchanged := c.keepMissingScore(failure, r); unchanged != nil {
		c.Return(scoreFields(unchanged))
		return
	}
	record, err := c.api.WriteRecord(c.CallContext(), r)
	c.check(failure, err)
	c.Return(scoreFields(&record))
}

// keepMissingScore calls backend.API.KeepScore if the script has passed no score.
func (c Call) keepMissingScore(
	failure string, r *leaderboard.WriteRequest,
) *nakama.LeaderboardRecord {
	if c.has(4) {
		return nil
	}
	var subscore *int64
	if c.has(5) {
		subscore = new(r.Subscore)
	}
	unchanged, err := c.api.KeepScore(c.CallContext(), r, subscore)
	c.check(failure, err)
	return unchanged
}

// submitRequest reads the arguments of a submit to a leaderboard or a tournament.
func (c Call) submitRequest(board string) *leaderboard.WriteRequest {
	c.expect(c.has(4), 4, "expects a score")
	r := c.writeRequest(board)
	c.readOverride(r)
	return r
}

// readOverride reads the optional operator that replaces the board's.
func (c Call) readOverride(r *leaderboard.WriteRequest) {
	if name := strings.ToLower(c.OptString(7, "")); name != "" && name != "no_override" {
		r.Override, r.Operator = true, c.operator(7, name)
	}
}

// owner reads the ID of a record's owner, which may be the system user.
func (c Call) owner(n int) grid.ID { return c.id(n, "owner ID").OrSystem() }

// writeRequest reads the arguments that leaderboard and tournament writes have in common.
func (c Call) writeRequest(board string) *leaderboard.WriteRequest {
	return &leaderboard.WriteRequest{Board: board, Owner: c.owner(2),
		Username: c.OptString(3, ""), Score: c.score(4),
		Subscore: c.score(5), Metadata: c.tableJSON(6)}
}

// score reads a score from the script's argument n, which in Lua may be a numeric string. It
// returns 0 if the argument is missing.
func (c Call) score(n int) int64 {
	if c.JavaScript || !c.has(n) {
		return c.OptInt64(n, 0)
	}
	return clamp(c.CheckFloat(n))
}

// nk.leaderboard_record_delete(id: string, ownerId: string): void - Deletes a record.
func recordDelete(c Call) {
	c.check("error deleting leaderboard record",
		c.api.DeleteRecord(c.CallContext(), c.boardID(), c.owner(2)))
}

const listFailure = "error listing leaderboard records"

// ranking looks up the leaderboard named in argument 1. Argument n selects a period by its expiry
// time.
func (c Call) ranking(n int, failure string) *backend.Ranking {
	board, expiry := c.boardID(), c.lenientInt(n)
	c.expect(expiry >= 0, n, "expects expiry to be a time in seconds since 1970")
	l, err := c.api.Ranking(c.CallContext(), board, expiry)
	c.check(failure, err)
	return l
}

// recordFields returns a page of records, the owners' records, the cursors and the number of ranked
// records.
func recordFields(l *backend.Ranking, p *backend.RecordPage) []Field {
	convert := func(r *leaderboard.Record) Record {
		return scoreFields(new(nakama.NewLeaderboardRecord(l.Period, r)))
	}
	return []Field{{"records", list(p.Records, convert)}, {"owner_records", list(p.Owned, convert)},
		{"next_cursor", nullIfZero(p.Next)}, {"prev_cursor", nullIfZero(p.Previous)},
		{"rank_count", p.Total}}
}

// nk.leaderboard_records_list(id: string, ownerIds?: string[], limit?: number, cursor?: string,
// expiry?: number): Required<LeaderboardRecordList> - Returns the owners' records and, if a limit
// is given, a page of the ranking.
// Differs in Lua: an empty table of owners is treated as nil, so the page is still listed
func recordsList(c Call) {
	owners := c.ids(2, "owner ID")
	limit := c.intBetween(3, 0, 0, 10_000, "expects limit to be 0-10000")
	cursor, l := c.OptString(4, ""), c.ranking(5, listFailure)
	onlyCount := c.JavaScript && limit == 0 && len(owners) == 0
	if onlyCount {
		limit, cursor = 1, ""
	}
	p, err := l.List(c.CallContext(), owners, limit, cursor)
	if c.check(listFailure, err); onlyCount {
		p = backend.RecordPage{Total: p.Total}
	}
	c.returnFields(recordFields(l, &p)...)
}

// cursorFromRank returns the cursor of the page that starts at a rank, or "" for rank 1.
// nk.leaderboard_records_list_cursor_from_rank(id: string, rank: number, expiry?: number): string -
// Returns the cursor of the page that starts at a rank.
func cursorFromRank(c Call) {
	l, rank := c.ranking(3, listFailure), c.CheckInt(2)
	c.expect(rank >= 1, 2, "invalid rank - must be > 1")
	cursor, err := l.CursorAt(c.CallContext(), rank)
	c.check("failed to get cursor from rank", err)
	c.ReturnString(cursor)
}

// recordsAround returns an empty list if the player has no record.
// nk.leaderboard_records_haystack(id: string, ownerId: string, limit?: number, cursor?: string,
// expiry?: number): Required<LeaderboardRecordList> - Lists the records around an owner's record.
func recordsAround(c Call) {
	const failure = listFailure + " haystack"
	owner, limit := c.id(2, "user ID"), c.intBetween(3, 10, 1, 100, "limit must be 1-100")
	l := c.ranking(5, failure)
	p, err := l.Around(c.CallContext(), owner, limit, c.OptString(4, ""))
	c.check(failure, err)
	results := recordFields(l, &p)
	if !c.JavaScript {
		results = slices.Delete(results, 1, 2) // Lua gets no owner records
	}
	c.returnFields(results...)
}
