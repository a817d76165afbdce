package backend

import (
	"cmp"
	"context"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/nakama"
)

// ScoreOperation is an operation that writes a score and returns the record.
type ScoreOperation = grid.Operation[*leaderboard.WriteRequest, leaderboard.WriteReply]

// WriteRecord writes a score by Nakama's rules. As on Nakama, it also writes to a tournament, which
// the owner need not have joined and in which the owner need not have an attempt left.
func (a *API) WriteRecord(
	ctx context.Context, r *leaderboard.WriteRequest,
) (nakama.LeaderboardRecord, error) {
	return a.sendScore(ctx, r, leaderboard.Write, leaderboard.Attempt)
}

// SubmitRecord is like WriteRecord, but follows the rules of leaderboard.Submit.
func (a *API) SubmitRecord(
	ctx context.Context, r *leaderboard.WriteRequest,
) (nakama.LeaderboardRecord, error) {
	if !a.Calls.AtLevel(leaderboard.SubmitRecord.Since) {
		return a.submitAndRead(ctx, r)
	}
	return a.sendScore(ctx, r, leaderboard.SubmitRecord, leaderboard.SubmitAttempt)
}

var errNotFinalised = fault.New(fault.Unimplemented, "submitting to a tournament, or with an "+
	"operator, is unavailable until you run: throng admin finalise")

// submitAndRead stands in for leaderboard.SubmitRecord until an upgrade is finalised. The record
// gets its owner's names. A failed read is ignored, so that the module does not repeat the write.
func (a *API) submitAndRead(
	ctx context.Context, r *leaderboard.WriteRequest,
) (nakama.LeaderboardRecord, error) {
	if r.Override {
		return nakama.LeaderboardRecord{}, errNotFinalised
	}
	submitted, err := Do(ctx, a.Client, leaderboard.Submit, &leaderboard.SubmitRequest{
		Board: r.Board, Owner: r.Owner, Score: r.Score, Subscore: r.Subscore, Metadata: r.Metadata})
	if rules, err := a.rulesAfter(ctx, err, r.Board); rules != nil {
		return nakama.LeaderboardRecord{}, errNotFinalised
	} else if err != nil {
		return nakama.LeaderboardRecord{}, err
	}
	if _, stored, _ := a.ownRecord(ctx, r); stored != nil {
		return *stored, nil
	}
	return nakama.NewLeaderboardRecord(nakama.Period{Board: r.Board}, &leaderboard.Record{
		Owner: r.Owner, Score: submitted.Score, Subscore: submitted.Subscore}), nil
}

// ownRecord returns the board of a write, and the owner's record in its current period or nil.
func (a *API) ownRecord(
	ctx context.Context, r *leaderboard.WriteRequest,
) (*Ranking, *nakama.LeaderboardRecord, error) {
	l, err := a.Ranking(ctx, r.Board, 0)
	if err != nil {
		return nil, nil, err
	}
	page, err := l.Around(ctx, r.Owner, 1, "") // this also finds a shadow-banned owner's record
	if err != nil || len(page.Records) == 0 {
		return l, nil, err
	}
	return l, new(nakama.NewLeaderboardRecord(l.Period, &page.Records[0])), nil
}

// sendScore writes a score with one operation or, if the board is a tournament, with the other.
func (a *API) sendScore(
	ctx context.Context, r *leaderboard.WriteRequest, toBoard, toTournament ScoreOperation,
) (nakama.LeaderboardRecord, error) {
	reply, err := Do(ctx, a.Client, toBoard, r)
	rules, err := a.rulesAfter(ctx, err, r.Board)
	if rules != nil {
		reply, err = a.forceAttempt(ctx, toTournament, r)
	}
	if err != nil {
		return nakama.LeaderboardRecord{}, err
	}
	return a.writtenRecord(ctx, r.Board, rules, &reply), nil
}

func (a *API) writtenRecord(
	ctx context.Context, board string, rules *leaderboard.Rules, r *leaderboard.WriteReply,
) nakama.LeaderboardRecord {
	switch {
	case a.node.Unranked.Has(board):
		r.Record.Rank = 0
	case r.Record.Owner == grid.ID{}: // a job has lost the reply; see job.ReplyDropped
	case r.Record.Rank == 0 && !r.Unranked:
		r.Record.Rank = a.stripedRank(ctx, board, r)
	}
	period := nakama.Period{Board: board, Expiry: r.End, Rules: rules}
	return nakama.NewLeaderboardRecord(period, &r.Record)
}

// stripedRank looks up the rank of a written record, which its stripe cannot know. If that fails it
// returns 0, because an error would make the module repeat a write that has succeeded.
func (a *API) stripedRank(ctx context.Context, board string, r *leaderboard.WriteReply) int {
	owner := r.Record.Owner
	// This reader also finds the record if its owner is shadow-banned.
	reader := grid.Caller{Server: true, User: owner, Shadowed: true}
	page, err := DoAs(ctx, a.Client, reader, leaderboard.Owners,
		&leaderboard.OwnersRequest{Board: board, Owners: []grid.ID{owner}, Period: r.End})
	if err != nil || len(page.Records) == 0 {
		return 0
	}
	return page.Records[0].Rank
}

// rulesAfter returns a tournament's rules if err may mean that the board is one. Otherwise it
// returns the error.
func (a *API) rulesAfter(ctx context.Context, err error, board string) (*leaderboard.Rules, error) {
	if fault.CodeOf(err) != fault.FailedPrecondition {
		return nil, err
	}
	b, failed := a.findBoard(ctx, board)
	if b == nil || b.Tournament == nil {
		return nil, cmp.Or(failed, err)
	}
	return b.Tournament, nil
}

func (a *API) forceAttempt(
	ctx context.Context, attempt ScoreOperation, r *leaderboard.WriteRequest,
) (leaderboard.WriteReply, error) {
	reply, err := Do(ctx, a.Client, attempt, r)
	switch {
	case errors.Is(err, leaderboard.ErrNotJoined):
		err = run(ctx, a, leaderboard.Join,
			&leaderboard.JoinRequest{Board: r.Board, Owner: r.Owner, Names: r.Names})
	case errors.Is(err, leaderboard.ErrNoAttempts):
		err = run(ctx, a, leaderboard.AddAttempts,
			&leaderboard.AttemptsRequest{Board: r.Board, Owner: r.Owner, Count: 1})
	default:
		return reply, err
	}
	if err != nil {
		return reply, err
	}
	return Do(ctx, a.Client, attempt, r)
}

// KeepScore completes a write whose score a module has left out, so that the owner's score stays.
// Nakama allows such a write and uses 0, which would win wherever the lowest score does. If nothing
// is left to write, KeepScore returns the record. A nil subscore stays too.
func (a *API) KeepScore(
	ctx context.Context, r *leaderboard.WriteRequest, subscore *int64,
) (unchanged *nakama.LeaderboardRecord, _ error) {
	l, own, err := a.ownRecord(ctx, r)
	if err != nil {
		return nil, err
	}
	isTournament := l.Rules != nil
	if own == nil || own.NumScore == 0 {
		// Games enter a player on a board by writing nothing. A tournament would take that for a
		// played attempt.
		isEmptyAttempt := isTournament && subscore == nil
		if l.info.Sort == leaderboard.Ascending || isEmptyAttempt {
			return nil, invalid("expects a score, because the owner has none yet")
		}
		return nil, nil
	}
	if subscore == nil && !isTournament {
		return own, nil
	}
	operator := l.info.Operator
	if r.Override {
		operator = r.Operator
	}
	if operator == leaderboard.Best || operator == leaderboard.Set { // the others add 0
		r.Score = own.Score
		r.Subscore = *cmp.Or(subscore, &own.Subscore)
	}
	return nil, nil
}
