package nakama

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// score is a submission to a leaderboard or tournament.
type score struct {
	Score    int64    `json:"score" pb:"1"`
	Subscore int64    `json:"subscore" pb:"2"`
	Metadata string   `json:"metadata" pb:"3"`
	Operator operator `json:"operator" pb:"4"`
}

// operator selects how a new score is combined with the old one. Zero selects the board's default,
// and any other value is a leaderboard.Operator plus one.
type operator int

func (operator) Names() []string {
	return []string{"NO_OVERRIDE", "BEST", "SET", "INCREMENT", "DECREMENT"}
}

func (s *score) request(board string, limits *grid.Limits) (*leaderboard.WriteRequest, error) {
	r := &leaderboard.WriteRequest{Board: board, Score: s.Score, Subscore: s.Subscore}
	if s.Metadata != "" {
		if !grid.IsObject([]byte(s.Metadata)) {
			return nil, invalid("Metadata value must be JSON, if provided.")
		}
		r.Metadata = normalizeWithinLimit(s.Metadata)
		if limits.Check(grid.RecordMetadataBytesBound, len(r.Metadata)) != nil {
			r.Metadata = s.Metadata // the added spaces must not cost a player the score
		}
	}
	if s.Operator != 0 {
		r.Override, r.Operator = true, leaderboard.Operator(s.Operator-1)
	}
	return r, nil
}

// writtenRecord converts a newly written leaderboard record to Nakama's form. If the reply has no
// rank, the rank is looked up. A failed lookup is ignored, because an error would make SDKs repeat
// the write.
func writtenRecord(c *Call, p Period, reply *leaderboard.WriteReply) LeaderboardRecord {
	r := &reply.Record
	if c.Unranked.Has(p.Board) {
		r.Rank = 0
	} else if r.Rank == 0 && !reply.Unranked {
		r = cmp.Or(ownRecord(c, p), r)
	}
	return recordFor(c, p, r)
}

// ownRecord returns the caller's record in a period, or nil if it is missing or cannot be read.
func ownRecord(c *Call, p Period) *leaderboard.Record {
	page, err := do(c, leaderboard.Owners, &leaderboard.OwnersRequest{
		Board: p.Board, Owners: []grid.ID{c.Caller.User}, Period: p.Expiry})
	if err != nil || len(page.Records) == 0 {
		return nil
	}
	return &page.Records[0]
}
