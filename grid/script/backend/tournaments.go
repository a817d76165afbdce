package backend

import (
	"context"

	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/tournament"
)

// Tournament returns a tournament, or a NotFound error.
func (a *API) Tournament(ctx context.Context, name string) (tournament.Tournament, error) {
	return Do(ctx, a.Client, tournament.Get, &tournament.GetRequest{Board: name})
}

// Tournaments returns the named tournaments that exist, without duplicates.
func (a *API) Tournaments(
	ctx context.Context, names []string,
) (all []tournament.Tournament, _ error) {
	seen := make(map[string]bool)
	for _, name := range names {
		if seen[name] {
			continue
		}
		seen[name] = true
		if t, err := a.Tournament(ctx, name); err == nil {
			all = append(all, t)
		} else if IgnoreMissing(err) != nil {
			return nil, err
		}
	}
	return all, nil
}

// DeleteTournament deletes a tournament if it exists, but never a plain leaderboard with that name.
func (a *API) DeleteTournament(ctx context.Context, name string) error {
	if _, err := a.Tournament(ctx, name); err != nil {
		return IgnoreMissing(err)
	}
	return run(ctx, a, leaderboard.Delete, &leaderboard.DeleteRequest{Board: name})
}

// ListTournaments reads r.EndsBy as Nakama does: a negative time selects all, and 0 selects the
// tournaments that never end.
func (a *API) ListTournaments(
	ctx context.Context, r tournament.ListRequest,
) (tournament.Page, error) {
	switch {
	case r.EndsBy < 0:
		r.EndsBy = 0
	case r.EndsBy == 0:
		r.EndsBy = tournament.NoEnd
	}
	// Tournaments with much metadata make short pages.
	all, next, err := collect(r.Limit, tournament.PageMax, r.Cursor,
		func(limit int, cursor []byte) ([]tournament.Tournament, []byte, error) {
			r.Limit, r.Cursor = limit, cursor
			page, err := Do(ctx, a.Client, tournament.List, &r)
			a.vm.Spend(len(page.Tournaments))
			return page.Tournaments, page.Next, err
		})
	return tournament.Page{Tournaments: all, Next: next}, err
}

// Attempt sends a score to a tournament, with leaderboard.Attempt or leaderboard.SubmitAttempt.
func (a *API) Attempt(
	ctx context.Context, attempt ScoreOperation, r *leaderboard.WriteRequest,
) (nakama.LeaderboardRecord, error) {
	if attempt.Kind == leaderboard.KindSubmitAttempt &&
		!a.Calls.AtLevel(leaderboard.SubmitAttempt.Since) {
		return nakama.LeaderboardRecord{}, errNotFinalised
	}
	rules, err := a.rules(ctx, r.Board) // read first, so that nothing can fail after the write
	if err != nil {
		return nakama.LeaderboardRecord{}, err
	}
	reply, err := Do(ctx, a.Client, attempt, r)
	if err != nil {
		return nakama.LeaderboardRecord{}, err
	}
	return a.writtenRecord(ctx, r.Board, rules, &reply), nil
}

// rules returns a tournament's rules, or a NotFound error.
func (a *API) rules(ctx context.Context, name string) (*leaderboard.Rules, error) {
	if job.Recorded(ctx) { // a job cannot record ReadSettings
		t, err := a.Tournament(ctx, name)
		return t.Info.Tournament, err
	}
	info, err := tournament.ReadSettings(ctx, a.Calls, name)
	return info.Tournament, err
}

// CheckListable returns an error unless a tournament's records can be listed. Once it has ended,
// an expiry time must select the period.
func (a *API) CheckListable(ctx context.Context, name string, expiry int64) error {
	t, err := a.Tournament(ctx, name)
	if err == nil && expiry == 0 && t.Info.Tournament.Ended(t.Now) {
		ended := *leaderboard.ErrEnded
		ended.Message = "the tournament has ended: give its end_time as the expiry"
		return &ended
	}
	return err
}
