package nk

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// nk.leaderboard_record_write(id: string, ownerId: string, username?: string, score?: number,
// subscore?: number, metadata?: Data, operator?: OperatorName): LeaderboardRecord - Submits a
// score, which must be a whole number.
// Differs: metadata is limited to 14 KiB; without a username, the record gets the owner's; a
// tournament must be open and have room
func recordWrite(c Call) {
	r := c.writeRequest(c.boardID())
	c.require(r.Score >= 0, 4, "expects score to be >= 0")
	c.require(r.Subscore >= 0, 5, "expects subscore to be >= 0")
	if name := c.OptString(7, ""); name != "" {
		if c.JavaScript {
			name = strings.ToLower(name)
		}
		r.Override, r.Operator = true, c.operator(7, name)
	}
	reply, err := try(c, leaderboard.Write, r)
	rules := c.rulesAfter(err, r.Board)
	if rules != nil {
		reply, err = c.forceAttempt(r)
	}
	c.check("error writing leaderboard record", err)
	c.Return(scoreRecord(r.Board, reply.End, rules, &reply.Record))
}

// rulesAfter returns a tournament's rules if err may mean that the board is one, or else nil.
func (c Call) rulesAfter(err error, board string) *leaderboard.Rules {
	if fault.CodeOf(err) == fault.FailedPrecondition {
		if info := c.findBoard(board); info != nil {
			return info.Tournament
		}
	}
	return nil
}

// forceAttempt writes a tournament's record as Nakama's leaderboard function does: the owner need
// not have joined, or have an attempt left.
func (c Call) forceAttempt(r *leaderboard.WriteRequest) (leaderboard.WriteReply, error) {
	reply, err := try(c, leaderboard.Attempt, r)
	switch {
	case errors.Is(err, leaderboard.ErrNotJoined):
		_, err = try(c, leaderboard.Join,
			&leaderboard.JoinRequest{Board: r.Board, Owner: r.Owner, Names: r.Names})
	case errors.Is(err, leaderboard.ErrNoAttempts):
		_, err = try(c, leaderboard.AddAttempts,
			&leaderboard.AttemptsRequest{Board: r.Board, Owner: r.Owner, Count: 1})
	default:
		return reply, err
	}
	if err != nil {
		return reply, err
	}
	return try(c, leaderboard.Attempt, r)
}

// owner reads the ID of a record's owner, which may be the system user.
func (c Call) owner(n int) grid.ID { return c.id(n, "owner ID").OrSystem() }

// writeRequest reads the arguments that leaderboard and tournament writes have in common.
func (c Call) writeRequest(board string) *leaderboard.WriteRequest {
	return &leaderboard.WriteRequest{Board: board, Owner: c.owner(2),
		Names: grid.Names{Username: c.OptString(3, "")}, Score: c.score(4),
		Subscore: c.score(5), Metadata: c.tableJSON(6)}
}

// score reads a score from the script's argument n, which in Lua may be a numeric string. A missing
// score is 0.
func (c Call) score(n int) int64 {
	if c.JavaScript || !c.has(n) {
		return c.OptInt64(n, 0)
	}
	return clamp(c.CheckFloat(n))
}

// nk.leaderboard_record_delete(id: string, ownerId: string): void - Deletes a record.
func recordDelete(c Call) {
	r := &leaderboard.RemoveRequest{Board: c.boardID(), Owner: c.owner(2)}
	_, err := try(c, leaderboard.Remove, r)
	if c.rulesAfter(err, r.Board) != nil {
		_, err = try(c, leaderboard.Withdraw, r)
	}
	c.check("error deleting leaderboard record", err)
}

// listing identifies the leaderboard, and the period between resets, from which a script function
// lists records.
type listing struct {
	board   string
	period  int64 // the requested expiry time, or 0 for the current period
	end     int64 // when the period ends, in Unix seconds
	info    leaderboard.InfoReply
	failure string // the prefix for errors
}

// listing looks up the leaderboard named in argument 1. Argument n selects a period by its expiry
// time.
func (c Call) listing(n int, failure string) listing {
	l := listing{board: c.boardID(), period: c.lenientInt(n), failure: failure}
	c.expect(l.period >= 0, n, "expects expiry to be a time in seconds since 1970")
	info := must(c, failure, leaderboard.Info, &leaderboard.InfoRequest{Board: l.board})
	l.end, l.info = cmp.Or(l.period, info.End), info
	return l
}

func (l *listing) convert(r *leaderboard.Record) Record {
	return scoreRecord(l.board, l.end, l.info.Tournament, r)
}

func (l *listing) cursor(position []byte) any {
	if position == nil {
		return Null
	}
	return alias.OfBoardCursor(l.board, l.end, position)
}

// returnRecords gives the script a page of leaderboard records, with the next and previous cursors
// and the number of ranked records. The owned argument holds the records of specifically requested
// players, and may be nil.
func (l *listing) returnRecords(c Call, p *leaderboard.PageReply, owned []any) {
	if l.info.Unranked {
		p.Total = 0
	}
	results := []Field{{"records", list(p.Records, l.convert)}, {"owner_records", owned},
		{"next_cursor", l.cursor(p.Next)}, {"prev_cursor", l.cursor(p.Previous)},
		{"rank_count", p.Total}}
	if owned == nil && !c.JavaScript {
		results = slices.Delete(results, 1, 2)
	}
	c.returnFields(results...)
}

// page returns up to limit leaderboard records, starting at a pagination cursor.
func (l *listing) page(c Call, limit int, cursor string) (all leaderboard.PageReply) {
	from, ok := alias.BoardCursor(l.board, &l.info, l.end, cursor)
	if !ok {
		c.RaiseError("%s: leaderboard cursor invalid", l.failure)
	}
	for r := (leaderboard.PageRequest{Board: l.board, Period: l.period, Cursor: from}); ; {
		r.Limit = min(limit-len(all.Records), leaderboard.PageRecordsMax)
		p := must(c, l.failure, leaderboard.Page, &r)
		c.Spend(len(p.Records))
		if len(all.Records) == 0 {
			all.Previous = p.Previous
		}
		all.Total, all.Next = p.Total, p.Next
		all.Records = append(all.Records, p.Records...)
		if r.Cursor = p.Next; r.Cursor == nil || len(all.Records) >= limit {
			return all
		}
	}
}

// nk.leaderboard_records_list(id: string, ownerIds?: string[], limit?: number, cursor?: string,
// expiry?: number): Required<LeaderboardRecordList> - Returns the owners' records and, if a limit
// is given, a page of the ranking.
// Differs in Lua: an empty table of owners is treated as nil, so the page is still listed
func recordsList(c Call) {
	owners := c.ids(2, "owner ID")
	for i := range owners {
		owners[i] = owners[i].OrSystem()
	}
	limit := c.intBetween(3, 0, 0, 10_000, "expects limit to be 0-10000")
	cursor, l := c.OptString(4, ""), c.listing(5, "error listing leaderboard records")
	var p leaderboard.PageReply
	if limit > 0 {
		p = l.page(c, limit, cursor)
	} else if c.JavaScript && len(owners) == 0 {
		p.Total = l.page(c, 1, "").Total
	}
	var owned []leaderboard.Record
	for chunk := range slices.Chunk(owners, leaderboard.OwnersMax) {
		r := leaderboard.OwnersRequest{Board: l.board, Owners: chunk, Period: l.period}
		found := must(c, l.failure, leaderboard.Owners, &r)
		p.Total, owned = found.Total, append(owned, found.Records...)
	}
	slices.SortFunc(owned, func(a, b leaderboard.Record) int { return a.Rank - b.Rank })
	l.returnRecords(c, &p, list(owned, l.convert))
}

// cursorFromRank returns the cursor of the page that starts at a rank, or "" for rank 1.
// nk.leaderboard_records_list_cursor_from_rank(id: string, rank: number, expiry?: number): string -
// Returns the cursor of the page that starts at a rank.
func cursorFromRank(c Call) {
	l, rank := c.listing(3, "error listing leaderboard records"), c.CheckInt(2)
	c.expect(rank >= 1, 2, "invalid rank - must be > 1")
	if rank == 1 {
		c.Return("")
		return
	}
	p := must(c, l.failure, leaderboard.Page,
		&leaderboard.PageRequest{Board: l.board, Period: l.period, Rank: rank - 1, Limit: 1})
	if p.Next == nil {
		c.RaiseError("failed to get cursor from rank: no record has the rank %d", rank)
	}
	c.Return(l.cursor(p.Next))
}

// recordsAround returns an empty list if the player has no record.
// nk.leaderboard_records_haystack(id: string, ownerId: string, limit?: number, cursor?: string,
// expiry?: number): Required<LeaderboardRecordList> - Lists the records around an owner's record.
func recordsAround(c Call) {
	owner, limit := c.id(2, "user ID"), c.intBetween(3, 10, 1, 100, "limit must be 1-100")
	l := c.listing(5, "error listing leaderboard records haystack")
	var p leaderboard.PageReply
	if cursor := c.OptString(4, ""); cursor != "" {
		p = l.page(c, limit, cursor)
	} else {
		p, _ = find(c, l.failure, leaderboard.Around, &leaderboard.AroundRequest{
			Board: l.board, Owner: owner.OrSystem(), Limit: limit, Period: l.period,
			ExtraBehind: true})
	}
	l.returnRecords(c, &p, nil)
}
