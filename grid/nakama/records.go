package nakama

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
)

// LeaderboardRecord is a player's score on a leaderboard or in a tournament.
type LeaderboardRecord struct {
	LeaderboardID string    `json:"leaderboard_id" pb:"1"`
	OwnerID       string    `json:"owner_id" pb:"2"`
	Username      string    `json:"username,omitempty" pb:"3,value"`
	DisplayName   string    `json:"display_name,omitempty" pb:"-"` // not part of Nakama's API
	Score         int64     `json:"score,omitempty,string" pb:"4"`
	Subscore      int64     `json:"subscore,omitempty,string" pb:"5"`
	NumScore      int       `json:"num_score,omitempty" pb:"6"`
	Metadata      JSON      `json:"metadata" pb:"7"`
	CreateTime    time.Time `json:"create_time,omitzero" pb:"8"`
	UpdateTime    time.Time `json:"update_time,omitzero" pb:"9"`
	ExpiryTime    time.Time `json:"expiry_time,omitzero" pb:"10"`
	Rank          int       `json:"rank,omitempty,string" pb:"11"`
	MaxNumScore   int       `json:"max_num_score" pb:"12"`
}

// Period identifies the time between two resets of a leaderboard.
type Period struct {
	Board  string
	Expiry int64              // the period's end in Unix seconds, or 0 if it never ends
	Rules  *leaderboard.Rules // nil unless the board is a tournament
}

// NewLeaderboardRecord converts a record of the given period to Nakama's form. On a board that is
// not a tournament, it reports a NumScore (the number of submissions) of at least 1, because the
// binary protocol's Submit does not count submissions.
func NewLeaderboardRecord(p Period, r *leaderboard.Record) LeaderboardRecord {
	out := LeaderboardRecord{
		LeaderboardID: p.Board, OwnerID: r.Owner.ForNakama().String(), Username: r.Username,
		DisplayName: r.DisplayName, Score: r.Score, Subscore: r.Subscore, Rank: r.Rank,
		NumScore: r.Writes, Metadata: metadataOf(r.Metadata),
		MaxNumScore: leaderboard.UnlimitedAttempts + r.ExtraAttempts,
		CreateTime:  fromSeconds(r.Created), UpdateTime: fromMicros(r.Stamp),
		ExpiryTime: fromSeconds(p.Expiry)}
	if p.Rules == nil {
		out.NumScore = max(r.Writes, 1)
	} else if p.Rules.MaxAttempts != 0 {
		out.MaxNumScore = p.Rules.MaxAttempts + r.ExtraAttempts
	}
	if r.Writes == 0 && r.Created == 0 {
		out.CreateTime = out.UpdateTime
	}
	return out
}

// recordFor converts a leaderboard record to Nakama's form. If the record is the caller's and was
// stored without a username and creation time, recordFor fills in the caller's names.
func recordFor(c *Call, p Period, r *leaderboard.Record) LeaderboardRecord {
	out := NewLeaderboardRecord(p, r)
	if out.Username == "" && r.Created == 0 && r.Owner == c.Caller.User {
		out.Username, out.DisplayName = c.Caller.Username, c.Caller.DisplayName
	}
	return out
}

// Maximum page sizes. recordsMax applies to leaderboard records. aroundMax applies to tournament
// records and to the records around an owner.
const (
	recordsMax = 1000
	aroundMax  = 100
)

// recordPage requests a page of records. Expiry selects a past period by its end in Unix seconds.
type recordPage struct {
	pagination `pb:"limit=3,cursor=4"`
	Expiry     *int64 `json:"expiry" pb:"5,value"`
}

type recordList struct {
	Records      []LeaderboardRecord `json:"records,omitempty" pb:"1"`
	OwnerRecords []LeaderboardRecord `json:"owner_records,omitempty" pb:"2"`
	NextCursor   string              `json:"next_cursor,omitempty" pb:"3"`
	PrevCursor   string              `json:"prev_cursor,omitempty" pb:"4"`
	RankCount    int                 `json:"rank_count,omitempty,string" pb:"5"`
}

// period returns the requested period of a board, by default the current one.
func (q *recordPage) period(board string, info *leaderboard.InfoReply) Period {
	return Period{board, cmp.Or(valueOr(q.Expiry, 0), info.End), info.Tournament}
}

// Unranked lists the boards whose ranks are hidden from Nakama's API and from modules, whatever
// the boards' own settings are. The name "*" stands for all boards.
type Unranked []string

// Has reports whether the list includes a board.
func (u Unranked) Has(board string) bool {
	return slices.Contains(u, board) || slices.Contains(u, "*")
}

// omitsRanks reports whether the board is unranked, or the period is a past one of an imported
// board. Nakama does not count such records, and reports their ranks only in pages from the top.
func (p Period) omitsRanks(info *leaderboard.InfoReply) bool {
	return info.Unranked || info.Created != 0 && p.Expiry != info.End
}

// clearRanks removes the ranks of records that were looked up by owner, if Nakama omits them.
func (p Period) clearRanks(info *leaderboard.InfoReply, records []leaderboard.Record) {
	if p.omitsRanks(info) {
		for i := range records {
			records[i].Rank = 0
		}
	}
}

func newRecordList(
	c *Call, p Period, page *leaderboard.PageReply, info *leaderboard.InfoReply,
) recordList {
	if p.omitsRanks(info) {
		page.Total = 0
	}
	return recordList{
		Records: convertAll(page.Records,
			func(r *leaderboard.Record) LeaderboardRecord { return recordFor(c, p, r) }),
		NextCursor: alias.OfBoardCursor(p.Board, p.Expiry, page.Next),
		PrevCursor: alias.OfBoardCursor(p.Board, p.Expiry, page.Previous),
		RankCount:  page.Total,
	}
}

// list returns a page of records starting at the request's cursor, plus the records of the given
// owners.
func (q *recordPage) list(
	c *Call, board string, info *leaderboard.InfoReply, limit int, owners []grid.ID,
) (out recordList, err error) {
	p, expiry := q.period(board, info), valueOr(q.Expiry, 0)
	if limit > 0 {
		from, ok := alias.BoardCursor(board, info, p.Expiry, q.Cursor)
		if !ok {
			return out, alias.ErrCursor
		}
		page, err := do(c, leaderboard.Page,
			&leaderboard.PageRequest{Board: board, Limit: limit, Period: expiry, Cursor: from})
		if from != nil && fault.CodeOf(err) == fault.InvalidArgument {
			err = alias.ErrCursor
		}
		if err != nil {
			return out, err
		}
		out = newRecordList(c, p, &page, info)
	}
	if len(owners) == 0 {
		return out, nil
	}
	send := func(r *leaderboard.OwnersRequest) (leaderboard.PageReply, error) {
		return do(c, leaderboard.Owners, r)
	}
	page, err := leaderboard.ReadOwners(
		leaderboard.OwnersRequest{Board: board, Owners: owners, Period: expiry}, info.Stripes, send)
	slices.SortFunc(page.Records, func(a, b leaderboard.Record) int { return a.Rank - b.Rank })
	p.clearRanks(info, page.Records)
	owned := newRecordList(c, p, &page, info)
	out.OwnerRecords, out.RankCount = owned.Records, owned.RankCount
	return out, err
}

// parseOwners parses owner IDs and removes duplicates.
func parseOwners(texts []string) ([]grid.ID, error) {
	owners, err := parseIDs(texts, "One or more owner IDs are invalid.")
	if err == nil && len(owners) < len(texts) {
		owners = append(owners, grid.SystemUser)
	}
	slices.SortFunc(owners, func(a, b grid.ID) int { return slices.Compare(a[:], b[:]) })
	return slices.Compact(owners), err
}

type aroundPage struct {
	OwnerID    string `json:"owner_id" pb:"3"`
	recordPage `pb:"limit=2,expiry=4,cursor=5"`
}

var errOwnerID = invalid("Invalid owner ID provided.")

// around returns the leaderboard records ranked just above and below the player q.OwnerID. The list
// is empty if that player has no record.
func (q *aroundPage) around(
	c *Call, board string, defaultLimit int,
	lookUp func(*Call, string) (leaderboard.InfoReply, error),
) (out recordList, err error) {
	limit, err := checkLimit(q.Limit, defaultLimit, aroundMax)
	owner, ownerErr := parseID(q.OwnerID, errOwnerID)
	if err := cmp.Or(err, ownerErr); err != nil {
		return out, err
	}
	info, err := lookUp(c, board)
	switch {
	case err != nil:
		return out, err
	case q.Cursor != "":
		return q.list(c, board, &info, limit, nil)
	case owner == grid.ID{}: // leaderboard.Around would treat the zero ID as the caller
		return out, nil
	}
	page, err := do(c, leaderboard.Around, &leaderboard.AroundRequest{
		Board: board, Owner: owner.OrSystem(), Limit: limit, Period: valueOr(q.Expiry, 0),
		ExtraBehind: true})
	if fault.CodeOf(err) == fault.NotFound {
		return out, nil
	}
	p := q.period(board, &info)
	p.clearRanks(&info, page.Records)
	// Around a tournament record, Nakama returns a previous cursor exactly when it returns a next
	// one. Imported tournaments keep that behaviour.
	if info.Tournament != nil && info.Created != 0 && (page.Next == nil || page.Previous == nil) {
		page.Previous = page.Next
	}
	return newRecordList(c, p, &page, &info), err
}
