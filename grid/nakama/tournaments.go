package nakama

import (
	"cmp"
	"errors"
	"math"
	"time"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/tournament"
)

var tournamentMethods = []Method{
	{Name: "ListTournaments", Route: "GET /v2/tournament", Handler: Handle(listTournaments)},
	{Name: "JoinTournament", Route: "POST /v2/tournament/{tournament_id}/join",
		Handler: Handle(joinTournament)},
	{Name: "WriteTournamentRecord", Route: "PUT /v2/tournament/{tournament_id}", Body: "record",
		Aliases: []string{"POST /v2/tournament/{tournament_id}"}, Handler: Handle(writeAttempt)},
	{Name: "DeleteTournamentRecord", Route: "DELETE /v2/tournament/{tournament_id}",
		Handler: Handle(deleteTournamentRecord)},
	{Name: "ListTournamentRecords", Route: "GET /v2/tournament/{tournament_id}",
		Handler: Handle(listTournamentRecords)},
	{Name: "ListTournamentRecordsAroundOwner", Handler: Handle(listTournamentAround),
		Route: "GET /v2/tournament/{tournament_id}/owner/{owner_id}"},
}

// Tournament describes a tournament and its current round. Integer times are Unix seconds.
type Tournament struct {
	ID            string    `json:"id" pb:"1"`
	Title         string    `json:"title,omitempty" pb:"2"`
	Description   string    `json:"description,omitempty" pb:"3"`
	Category      int       `json:"category,omitempty" pb:"4"`
	SortOrder     int       `json:"sort_order,omitempty" pb:"5"`
	Size          int       `json:"size,omitempty" pb:"6"`
	MaxSize       int       `json:"max_size" pb:"7"`
	MaxNumScore   int       `json:"max_num_score" pb:"8"`
	CanEnter      bool      `json:"can_enter,omitempty" pb:"9"`
	EndActive     int64     `json:"end_active,omitempty" pb:"10"`
	NextReset     int64     `json:"next_reset,omitempty" pb:"11"`
	Metadata      JSON      `json:"metadata" pb:"12"`
	CreateTime    time.Time `json:"create_time,omitzero" pb:"13"`
	StartTime     time.Time `json:"start_time,omitzero" pb:"14"`
	EndTime       time.Time `json:"end_time,omitzero" pb:"15"`
	Duration      int64     `json:"duration" pb:"16"`
	StartActive   int64     `json:"start_active,omitempty" pb:"17"`
	PrevReset     int64     `json:"prev_reset,omitempty" pb:"18"`
	Operator      int       `json:"operator" pb:"19"`
	Authoritative bool      `json:"authoritative,omitempty" pb:"20"`
	JoinRequired  bool      `json:"join_required,omitempty" pb:"21"`
}

// NewTournament converts a tournament to Nakama's form.
func NewTournament(t *tournament.Tournament) Tournament {
	r := t.Info.Tournament
	out := Tournament{ID: t.Board, Title: r.Title, Description: r.Description, Category: r.Category,
		MaxSize: cmp.Or(r.MaxSize, math.MaxInt32), CanEnter: t.CanEnter(),
		MaxNumScore: cmp.Or(r.MaxAttempts, leaderboard.UnlimitedAttempts), Duration: r.Duration,
		StartActive: t.Round.Opens, EndActive: t.Round.Closes, NextReset: t.Round.Reset,
		PrevReset: t.LastReset(), Metadata: metadataOf(t.Info.Metadata),
		CreateTime: fromSeconds(r.Created), StartTime: fromSeconds(r.Start),
		EndTime: fromSeconds(r.End), Operator: int(t.Info.Operator) + 1,
		Authoritative: t.Info.Authoritative, JoinRequired: r.JoinRequired}
	if r.MaxSize > 0 { // Nakama counts entrants only if their number is limited
		out.Size = t.Size()
	}
	if t.Info.Sort == leaderboard.Descending {
		out.SortOrder = 1
	}
	return out
}

type listTournamentsRequest struct {
	CategoryStart *int `json:"category_start" pb:"1,value"`
	CategoryEnd   *int `json:"category_end" pb:"2,value"`
	StartTime     *int `json:"start_time" pb:"3,value"`
	EndTime       *int `json:"end_time" pb:"4,value"`
	pagination    `pb:"limit=6,cursor=8"`
}

type tournamentList struct {
	Tournaments []Tournament `json:"tournaments,omitempty" pb:"1"`
	Cursor      string       `json:"cursor,omitempty" pb:"2"`
}

func listTournaments(c *Call, q *listTournamentsRequest) (out tournamentList, err error) {
	last := valueOr(q.CategoryEnd, leaderboard.CategoryMax)
	cursor, ok := alias.TournamentCursor(q.Cursor)
	r := &tournament.ListRequest{FirstCategory: valueOr(q.CategoryStart, 0), LastCategory: &last,
		StartsFrom: int64(valueOr(q.StartTime, 0)), EndsBy: int64(valueOr(q.EndTime, 0)),
		Limit: valueOr(q.Limit, tournament.PageMax), Cursor: cursor}
	switch {
	case !ok:
		return out, alias.ErrCursor
	case last < 0 || last > leaderboard.CategoryMax:
		return out, invalid("Tournament category end must be >=0 and <128.")
	case last < r.FirstCategory:
		return out, invalid("Tournament category end must be greater than category start.")
	case r.EndsBy < 0 || r.EndsBy != 0 && r.EndsBy < r.StartsFrom:
		return out, invalid("Tournament end time must be greater than start time.")
	case r.Limit < 1 || r.Limit > tournament.PageMax:
		return out, invalid("Limit must be between 1 and 100.")
	case q.EndTime != nil && r.EndsBy == 0:
		r.EndsBy = tournament.NoEnd
	}
	page, err := do(c, tournament.List, r)
	if errors.Is(err, tournament.ErrCursor) {
		err = alias.ErrCursor
	}
	all := convertAll(page.Tournaments, NewTournament)
	for i := range all {
		t := &all[i]
		t.Metadata = normalizeWithinLimit(t.Metadata)
		for _, n := range []*int64{
			&t.Duration, &t.StartActive, &t.EndActive, &t.NextReset, &t.PrevReset} {
			*n &= math.MaxUint32 // clients read these fields as 32-bit integers
		}
	}
	return tournamentList{all, alias.OfCursor(page.Next)}, err
}
