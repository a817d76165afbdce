package game

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/leaderboard/cron"
	"github.com/thronggrid/throng/grid/touch"
	"github.com/thronggrid/throng/netio/admin/game/decision"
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
	return q.each(c, (*playerRestore).scores)
}

func (r *playerRestore) scores() error {
	x, skipped, err := r.checkAccount()
	// An owner that has never had an account, such as a group, can have scores.
	if err != nil || skipped != "" && (skipped != accountDeleted || !r.Created.IsZero()) {
		r.done.Skipped = skipped
		return err
	}
	if err := r.load(); err != nil {
		return err
	}
	for _, score := range r.selectedScores() {
		err := r.restoreScore(&score)
		if err != nil && !isFinal(r, err) {
			return err
		} else if err != nil {
			r.done.Skipped = fault.Of(err).Message
		}
	}
	if x != nil && len(r.done.Scores) > 0 && r.Actor.Sees(route.PlayersRead) {
		r.done.Sanction = sanctionOf(x)
	}
	return r.mark()
}

func sanctionOf(x *account.Account) string {
	switch {
	case x.Banned:
		return "banned"
	case x.Shadowed:
		return "shadow-banned"
	}
	return ""
}

// selectedScore is a score to restore.
type selectedScore struct {
	touch.Target
	touchedAs []touch.Target // with its period, or with touch.UnknownPeriod
}

func (r *playerRestore) selectedScores() (all []selectedScore) {
	for _, target := range r.Targets {
		if target.Board == "" {
			continue
		}
		exact := target
		if target.Period == touch.UnknownPeriod {
			exact.Period = r.periodAt(target.Board, firstTouch(r.touches, target))
		}
		i := slices.IndexFunc(all, func(s selectedScore) bool { return s.Target == exact.target() })
		if i < 0 {
			i = len(all)
			all = append(all, selectedScore{Target: exact.target()})
		}
		all[i].touchedAs = append(all[i].touchedAs, target.target())
	}
	return all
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

// periodAt returns the period of the player's saved or touched score that was current at a Unix
// time after the backup, or touch.UnknownPeriod if there is none.
func (p *SavedPlayer) periodAt(board string, at int64) int {
	isCurrent := func(period int) bool { return period == 0 || int64(period) > at }
	for _, s := range p.Scores {
		if s.Board == board && isCurrent(s.Period) {
			return s.Period
		}
	}
	for _, t := range p.Targets {
		if t.Board == board && isCurrent(t.Period) {
			return t.Period
		}
	}
	return touch.UnknownPeriod
}

// hasTime reports whether the period with the given end was the current one at a time.
func (b *Board) hasTime(end int64, at time.Time) bool {
	if end == 0 {
		return true
	}
	reset, resets := int64(0), false
	if b.Schedule != "" {
		reset, resets = cron.Next(b.Schedule, at.Unix())
	}
	return at.Unix() < end && (!resets || reset >= end)
}

// restoreScore makes a score what the backup has or what staff left, and records the outcome.
func (r *playerRestore) restoreScore(s *selectedScore) error {
	h := r.historyOf(s.touchedAs...)
	if h.restored {
		return nil
	}
	board, err := getBoard(r.Call, &BoardRequest{Board: s.Board})
	if err != nil {
		return err
	}
	// The code has removed a score that is newer than the backup, so only staff can have set it.
	onlyStaff := s.Period == touch.UnknownPeriod && board.Current.End != 0
	if s.Period == touch.UnknownPeriod {
		s.Period = int64(board.Current.End)
	}
	d := r.staff.Score(s.Board, s.Period, func(at time.Time) bool {
		return board.hasTime(s.Period, at)
	})
	current, err := r.currentScore(s.Target)
	if err != nil {
		return err
	}
	want := r.savedScore(s.Target)
	if onlyStaff {
		want = current
	}
	verdict := r.judge(&d, &h, !isSameScore(want, current))
	outcome := outcomeOf(&d, verdict)
	if verdict == DecisionReapplied {
		want = scoreLeftBy(&d, s.Target, current)
	}
	if !outcome.Kept && !isSameScore(want, current) {
		if err := r.changeScore(&board, s.Target, current, want); err != nil {
			return err
		}
	}
	r.addDecision(s.Target, &d, verdict)
	for _, target := range s.touchedAs {
		r.outcomes[target] = outcome
	}
	return nil
}

func isSameScore(a, b *SavedScore) bool { return a == b || a != nil && b != nil && *a == *b }

// currentScore returns nil if the player has no such score.
func (r *playerRestore) currentScore(t touch.Target) (*SavedScore, error) {
	page, err := route.Do(r.Call, leaderboard.Around, &leaderboard.AroundRequest{Board: t.Board,
		Period: t.Period, Limit: 1, Owner: grid.ID(r.User)})
	if err != nil && fault.CodeOf(err) != fault.NotFound {
		return nil, err
	}
	if len(page.Records) == 0 {
		return nil, nil
	}
	now := &page.Records[0]
	return &SavedScore{t.Board, int(t.Period), route.Int64(now.Score), route.Int64(now.Subscore),
		now.Metadata}, nil
}

// savedScore returns nil if the backup has no such score.
func (p *SavedPlayer) savedScore(t touch.Target) *SavedScore {
	for _, s := range p.Scores {
		if s.Board == t.Board && int64(s.Period) == t.Period {
			return &s
		}
	}
	return nil
}

// scoreLeftBy returns the score after a decision, or nil if that has removed it. The audit log has
// no metadata, and the backup's may be what staff have corrected, so the current metadata stays.
func scoreLeftBy(d *decision.Decision, t touch.Target, current *SavedScore) *SavedScore {
	if d.Effect == decision.Removed {
		return nil
	}
	left := &SavedScore{Board: t.Board, Period: int(t.Period), Score: route.Int64(d.Score),
		Subscore: route.Int64(d.Subscore)}
	if current != nil {
		left.Metadata = current.Metadata
	}
	return left
}

// changeScore replaces one score with another, either of which may be nil.
func (r *playerRestore) changeScore(b *Board, t touch.Target, current, want *SavedScore) error {
	change := RestoredScore{Board: t.Board, Period: int(t.Period)}
	var to SavedScore
	if want != nil {
		to = *want
		change.New = &to.Score
	}
	if current != nil {
		change.Old = &current.Score
		if current.Metadata != "" { // empty metadata would keep the present one
			to.Metadata = cmp.Or(to.Metadata, "{}")
		}
	} else if change.Period != b.Current.End {
		return invalid("a score cannot be added to a past period of %.128q", t.Board)
	}
	if !r.request.Preview {
		if err := change.apply(r.Call, grid.ID(r.User), b, &to); err != nil {
			return err
		}
	}
	r.done.Scores = append(r.done.Scores, change)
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
