package game

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/walk"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/netio/admin/route"
)

// The routes for the scores on leaderboards and tournaments.
var (
	ListScores = route.New(route.Spec{Name: "score.list", Pattern: "GET /admin/scores",
		Doc: "List a board's scores", Scope: route.BoardsRead}, listScores)
	PlayerScores = route.New(route.Spec{Name: "player.scores", Pattern: "GET /admin/players/scores",
		Doc: "List a player's scores", Scope: route.BoardsRead}, playerScores)
	SetScore = route.New(route.Spec{Name: "score.set", Pattern: "POST /admin/scores/set",
		Doc: "Correct or add a score", Scope: route.BoardsWrite, Changes: true,
		BodyBytes: 8 * leaderboard.RecordMetadataBytesMax}, setScore)
	RemoveScore = route.New(route.Spec{Name: "score.remove", Pattern: "POST /admin/scores/remove",
		Doc: "Remove a score", Scope: route.BoardsWrite, Changes: true}, removeScore)

	scoreRoutes = route.List(ListScores, PlayerScores, SetScore, RemoveScore)
)

// Score is one owner's record in one period of a board.
type Score struct {
	Board    string   `json:"board"`
	Period   int      `json:"period"` // see BoardPeriod.End
	Owner    route.ID `json:"owner_id"`
	Username string   `json:"username"`
	IsPlayer bool     `json:"is_player"` // false for other owners, such as groups
	Banned   bool     `json:"banned,omitempty"`
	// ShownAs is the name that players see with the score, if it is not the current username.
	ShownAs  string    `json:"shown_as,omitempty"`
	Rank     int       `json:"rank,omitempty"` // 0 if unknown
	Score    int64     `json:"score,string"`
	Subscore int64     `json:"subscore,string"`
	Metadata string    `json:"metadata"`
	Updated  time.Time `json:"updated,omitzero"`
}

// ScoreList is a page of scores.
type ScoreList struct {
	Scores []Score `json:"scores"`
	Cursor string  `json:"cursor,omitempty"`
}

func scoreList(c *route.Call, all []leaderboard.OwnedRecord, cursor string) (ScoreList, error) {
	owners := convert(all, func(o leaderboard.OwnedRecord) grid.ID { return o.Record.Owner })
	players, err := accounts(c).Many(c, slices.Compact(owners), nil)
	return ScoreList{convert(all, func(o leaderboard.OwnedRecord) Score {
		r := &o.Record
		s := Score{Board: o.Board, Period: int(o.End), Owner: route.ID(r.Owner),
			Username: r.Username, Rank: r.Rank, Score: r.Score,
			Subscore: r.Subscore, Metadata: r.Metadata, Updated: timeOf(r.Stamp)}
		for _, x := range players {
			if x.User == r.Owner {
				s.Username, s.IsPlayer = x.Username, true
				s.Banned = x.Banned && c.Actor.Sees(route.PlayersRead)
			}
		}
		if s.Username != r.Username {
			s.ShownAs = r.Username
		}
		return s
	}), cursor}, err
}

// ScoresRequest asks for a board's scores by rank.
type ScoresRequest struct {
	BoardRequest
	Period int `json:"period,omitempty"` // defaults to the current period
	// Owner selects one owner's score, even if a shadow ban hides it from the ranking.
	Owner route.ID `json:"owner_id,omitzero"`
	route.Page
}

func listScores(c *route.Call, q *ScoresRequest) (list ScoreList, _ error) {
	b, err := getBoard(c, &q.BoardRequest)
	if err != nil {
		return list, err
	}
	// A cursor starts with its period, because the board may reset between two pages.
	period, position, _ := strings.Cut(q.Cursor, ".")
	continued, err := numberCursor(period)
	cursor, badPosition := decodeCursor(position)
	if err = cmp.Or(err, badPosition); err != nil {
		return list, err
	}
	end := int64(cmp.Or(int(continued), q.Period, b.Current.End))
	var page leaderboard.PageReply
	if q.Owner == (route.ID{}) {
		page, err = route.Do(c, leaderboard.Page,
			&leaderboard.PageRequest{Board: q.Board, Period: end, Limit: q.Limit, Cursor: cursor})
		if page.Next != nil {
			list.Cursor = fmt.Sprintf("%d.%s", end, encodeCursor(page.Next))
		}
	} else {
		page, err = route.Do(c, leaderboard.Around, &leaderboard.AroundRequest{
			Board: q.Board, Period: end, Limit: 1, Owner: grid.ID(q.Owner)})
	}
	if err != nil && fault.CodeOf(err) != fault.NotFound {
		return list, err
	}
	return scoreList(c, convert(page.Records, func(r leaderboard.Record) leaderboard.OwnedRecord {
		return leaderboard.OwnedRecord{Board: q.Board, End: end, Record: r}
	}), list.Cursor)
}

func playerScores(c *route.Call, q *PlayerPageRequest) (ScoreList, error) {
	all, next, err := walkPage(q, func(r *walk.Request) ([]leaderboard.OwnedRecord, []byte, error) {
		page, err := route.Do(c, leaderboard.Owned, r)
		slices.SortFunc(page.Records, func(a, b leaderboard.OwnedRecord) int {
			return cmp.Or(cmp.Compare(a.Board, b.Board), cmp.Compare(b.End, a.End))
		})
		return page.Records, page.Next, err
	})
	if err != nil {
		return ScoreList{}, err
	}
	return scoreList(c, all, next)
}

// ScoreRequest names a score.
type ScoreRequest struct {
	BoardRequest
	Owner  route.ID `json:"owner_id" audit:"target"`
	Period *int     `json:"period,omitempty" audit:"detail"` // defaults to the current period
}

// correct applies a change to the named score on board b, and audits the previous score.
func (q *ScoreRequest) correct(c *route.Call, b *Board, change leaderboard.Correction) error {
	change.Board, change.Owner = q.Board, grid.ID(q.Owner)
	change.End = int64(*cmp.Or(q.Period, &b.Current.End))
	_, _ = affected(c, q.Owner) // only for the audit entry: the owner need not be a player
	score, subscore, err := b.correct(c, change)
	if fault.CodeOf(err) == fault.NotFound {
		return fault.New(fault.NotFound, "%v has no score in that period of %.128q",
			q.Owner, q.Board)
	} else if err == nil {
		c.Detail("old_score", score)
		c.Detail("old_subscore", subscore)
		c.Unchanged(!change.Remove && change.Metadata == "" && change.Score == score &&
			*cmp.Or(change.Subscore, &subscore) == subscore)
	}
	return err
}

func (b *Board) correct(
	c *route.Call, change leaderboard.Correction,
) (score, subscore int64, _ error) {
	if change.End == int64(b.Current.End) {
		return leaderboard.Correct(c, c.Calls, change)
	}
	return leaderboard.CorrectClosed(c, c.Calls, change)
}

// SetScoreRequest replaces a score, whatever the board's operator. A missing score is added, but
// only to the current period, and only if a tournament's rules allow it.
type SetScoreRequest struct {
	ScoreRequest
	Score    *route.Int64 `json:"score" audit:"detail"`
	Subscore *route.Int64 `json:"subscore,omitempty" audit:"detail"` // unchanged if omitted
	Metadata string       `json:"metadata,omitempty"`                // unchanged if omitted
	// OldScore, if set, makes the request fail unless the record still has it and OldSubscore.
	OldScore    *route.Int64 `json:"old_score,omitempty"`
	OldSubscore route.Int64  `json:"old_subscore,omitempty"`
}

func setScore(c *route.Call, q *SetScoreRequest) (done route.Empty, _ error) {
	if q.Score == nil {
		return done, invalid("score is required")
	}
	b, err := getBoard(c, &q.BoardRequest)
	if err != nil {
		return done, err
	}
	score, subscore := int64(*q.Score), (*int64)(q.Subscore)
	change := leaderboard.Correction{Score: score, Subscore: subscore, Metadata: q.Metadata}
	if q.OldScore != nil {
		change.Old = &leaderboard.OldScore{Score: int64(*q.OldScore),
			Subscore: int64(q.OldSubscore)}
	}
	err = q.correct(c, &b, change)
	if fault.CodeOf(err) != fault.NotFound || change.Old != nil ||
		q.Period != nil && *q.Period != b.Current.End {
		return done, err
	}
	return done, addScore(c, &b, &leaderboard.WriteRequest{Board: q.Board, Owner: grid.ID(q.Owner),
		Score: score, Subscore: *cmp.Or(subscore, new(int64)), Metadata: q.Metadata})
}

// addScore sets a score in the current period of board b, whatever the board's operator.
func addScore(c *route.Call, b *Board, r *leaderboard.WriteRequest) error {
	write := leaderboard.Write
	if b.Tournament != nil {
		write = leaderboard.Attempt
		join := leaderboard.JoinRequest{Board: r.Board, Owner: r.Owner}
		if b.Status != "open" {
			return fault.New(fault.FailedPrecondition,
				"a score can be added only while the tournament is open")
		} else if _, err := route.Do(c, leaderboard.Join, &join); err != nil {
			return err
		}
	}
	r.Override = true
	r.Operator = leaderboard.Set
	_, err := route.Do(c, write, r)
	return err
}

func removeScore(c *route.Call, q *ScoreRequest) (route.Empty, error) {
	b, err := getBoard(c, &q.BoardRequest)
	if err == nil {
		err = q.correct(c, &b, leaderboard.Correction{Remove: true})
	}
	return route.Empty{}, err
}
