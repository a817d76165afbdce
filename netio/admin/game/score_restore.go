package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/route"
)

// SavedScore is a score in a backup.
type SavedScore struct {
	Board    string      `json:"board"`
	Period   int         `json:"period"`
	Score    route.Int64 `json:"score"`
	Subscore route.Int64 `json:"subscore"`
	Metadata string      `json:"metadata,omitempty"`
}

// RestoredScore is a score that differed from the backup.
type RestoredScore struct {
	Board  string       `json:"board"`
	Period int          `json:"period"`
	Old    *route.Int64 `json:"old,omitempty"` // missing if the score is added
	New    *route.Int64 `json:"new,omitempty"` // missing if the score is removed
}

// restoreScores restores the scores among each player's Targets, one at a time.
func restoreScores(c *route.Call, q *RestoreRequest) (RestoredPlayers, error) {
	if err := cmp.Or(c.Require(route.BoardsRead), checkBatch(len(q.Players))); err != nil {
		return RestoredPlayers{}, err
	}
	return q.each(c, q.restoreScores)
}

func (q *RestoreRequest) restoreScores(c *route.Call, p *SavedPlayer) (RestoredPlayer, error) {
	done := RestoredPlayer{User: p.User}
	skipped, err := q.checkAccount(c, p)
	// An owner that has never had an account, such as a group, can have scores.
	if err != nil || skipped != "" && (skipped != accountDeleted || !p.Created.IsZero()) {
		done.Skipped = skipped
		return done, err
	}
	touches, err := touch.Of(c, c.Records, grid.ID(p.User))
	if err != nil {
		return done, err
	}
	var restored []TouchTarget
	seen := map[TouchTarget]bool{}
	for _, target := range p.Targets {
		exact := target
		if target.Period == touch.UnknownPeriod {
			exact.Period = p.periodAt(target.Board, firstTouch(touches, target))
		}
		if target.Board == "" {
			continue
		} else if !seen[exact] {
			err = q.restoreScore(c, p, exact, &done)
		}
		if err != nil && !isFinal(c, err) {
			return done, err
		} else if err != nil {
			done.Skipped = fault.Of(err).Message
			err = nil
			continue
		}
		seen[exact] = true
		restored = append(restored, target)
	}
	return done, q.mark(c, touches, func(t *touch.Touch) bool {
		return slices.Contains(restored, targetOf(t))
	})
}

// firstTouch returns when a target was first touched, in Unix seconds.
func firstTouch(touches []touch.Touch, target TouchTarget) int64 {
	first := time.Now().UnixMicro()
	for i := range touches {
		if targetOf(&touches[i]) == target {
			first = min(first, touches[i].First)
		}
	}
	return first / 1e6
}

// periodAt returns the period of the player's saved score that was current at a Unix time after
// the backup, or touch.UnknownPeriod if there is none.
func (p *SavedPlayer) periodAt(board string, at int64) int {
	for _, s := range p.Scores {
		if s.Board == board && (s.Period == 0 || int64(s.Period) > at) {
			return s.Period
		}
	}
	return touch.UnknownPeriod
}

// restoreScore makes a score what the backup has, and adds any difference to done.
func (q *RestoreRequest) restoreScore(
	c *route.Call, p *SavedPlayer, t TouchTarget, done *RestoredPlayer,
) error {
	board, err := getBoard(c, &BoardRequest{Board: t.Board})
	if err != nil {
		return err
	}
	if t.Period == touch.UnknownPeriod && board.Current.End != 0 {
		return nil // the code has removed a score that is newer than the backup
	}
	t.Period = max(t.Period, 0)
	page, err := route.Do(c, leaderboard.Around, &leaderboard.AroundRequest{Board: t.Board,
		Period: int64(t.Period), Limit: 1, Owner: grid.ID(p.User)})
	if err != nil && fault.CodeOf(err) != fault.NotFound {
		return err
	}
	change := RestoredScore{Board: t.Board, Period: t.Period}
	var saved SavedScore
	for _, s := range p.Scores {
		if s.Board == t.Board && s.Period == t.Period {
			saved = s
			change.New = &s.Score
		}
	}
	if len(page.Records) > 0 {
		now := &page.Records[0]
		change.Old = new(route.Int64(now.Score))
		if saved == (SavedScore{t.Board, t.Period, route.Int64(now.Score),
			route.Int64(now.Subscore), now.Metadata}) {
			return nil
		} else if now.Metadata != "" { // empty metadata would keep the present one
			saved.Metadata = cmp.Or(saved.Metadata, "{}")
		}
	}
	if change.Old == nil && change.New == nil {
		return nil
	} else if change.Old == nil && t.Period != board.Current.End {
		return invalid("a score cannot be added to a past period of %.128q", t.Board)
	}
	if !q.Preview {
		if err := change.apply(c, grid.ID(p.User), &board, &saved); err != nil {
			return err
		}
	}
	done.Scores = append(done.Scores, change)
	return nil
}

func (r *RestoredScore) apply(c *route.Call, owner grid.ID, b *Board, to *SavedScore) error {
	if r.Old == nil {
		return addScore(c, b, &leaderboard.WriteRequest{Board: r.Board, Owner: owner,
			Score: int64(to.Score), Subscore: int64(to.Subscore), Metadata: to.Metadata})
	}
	_, _, err := b.correct(c, leaderboard.Correction{Board: r.Board,
		Owner: owner, End: int64(r.Period), Remove: r.New == nil, Score: int64(to.Score),
		Subscore: new(int64(to.Subscore)), Metadata: to.Metadata})
	return err
}
