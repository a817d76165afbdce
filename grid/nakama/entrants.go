package nakama

import (
	"cmp"
	"errors"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
	"github.com/thronggrid/throng/grid/tournament"
)

var errNoTournament = fault.New(fault.NotFound, "Tournament not found.")

type tournamentRequest struct {
	ID string `json:"tournament_id" pb:"1"`
}

func getTournament(c *Call, name string) (tournament.Tournament, error) {
	t, err := do(c, tournament.Get, &tournament.GetRequest{Board: name})
	if fault.CodeOf(err) == fault.NotFound {
		err = errNoTournament
	}
	return t, err
}

// tournamentInfo returns a tournament's settings. Its record counts may be incomplete.
func tournamentInfo(c *Call, name string) (leaderboard.InfoReply, error) {
	info, err := tournament.ReadSettings(c.Context(), c.Calls, name)
	if fault.CodeOf(err) == fault.NotFound {
		err = errNoTournament
	}
	info.Unranked = info.Unranked || c.Unranked.Has(name)
	return info, err
}

func joinTournament(c *Call, q *tournamentRequest) (Empty, error) {
	_, err := write(c, leaderboard.Join, &leaderboard.JoinRequest{Board: q.ID})
	switch {
	case errors.Is(err, leaderboard.ErrFull):
		err = invalid("Tournament cannot be joined as it has reached its max size.")
	case errors.Is(err, leaderboard.ErrClosed), errors.Is(err, leaderboard.ErrEnded):
		err = invalid("Tournament is not active and cannot accept new joins.")
	case isMissing(err):
		err = errNoTournament
	}
	return Empty{}, err
}

type attemptRequest struct {
	tournamentRequest
	Record score `json:"record" pb:"2"`
}

// writeAttempt submits a tournament score and returns the resulting record.
func writeAttempt(c *Call, q *attemptRequest) (out LeaderboardRecord, err error) {
	r, err := q.Record.request(q.ID, c.Caller.Limits)
	if err != nil {
		return out, err
	}
	// The reply needs the tournament's rules. Read them before the write, so that the call cannot
	// fail after the score is stored.
	info, err := tournamentInfo(c, q.ID)
	if err != nil {
		return out, err
	}
	reply, err := write(c, leaderboard.Attempt, r)
	if errors.Is(err, leaderboard.ErrNoAttempts) && info.Tournament.JoinRequired {
		// If a tournament requires joining and the player has no attempts left, Nakama silently
		// drops the score and returns the existing record.
		period := Period{q.ID, info.End, info.Tournament}
		if own := ownRecord(c, period); own != nil {
			if info.Unranked {
				own.Rank = 0
			}
			return recordFor(c, period, own), nil
		}
	}
	if err != nil {
		return out, attemptError(err)
	}
	return writtenRecord(c, Period{q.ID, reply.End, info.Tournament}, &reply), nil
}

// attemptError translates the rejection of a tournament score to Nakama's error.
func attemptError(err error) error {
	code, text := fault.FailedPrecondition, ""
	switch {
	case errors.Is(err, leaderboard.ErrEnded):
		code, text = fault.NotFound, "Tournament not found or has ended."
	case errors.Is(err, leaderboard.ErrClosed):
		text = "Tournament is not active and cannot accept new scores."
	case errors.Is(err, leaderboard.ErrFull):
		text = "Tournament has reached max size."
	case errors.Is(err, leaderboard.ErrNotJoined):
		text = "Must join tournament before attempting to write value."
	case errors.Is(err, leaderboard.ErrNoAttempts):
		text = "Reached allowed max number of score attempts."
	case fault.CodeOf(err) == fault.PermissionDenied:
		code, text = fault.PermissionDenied,
			"Tournament only allows authoritative score submissions."
	case fault.CodeOf(err) == fault.NotFound:
		return errNoTournament
	default:
		return err
	}
	return fault.New(code, "%s", text)
}

// deleteTournamentRecord removes the caller's record. A missing record is not an error.
func deleteTournamentRecord(c *Call, q *tournamentRequest) (Empty, error) {
	_, err := write(c, leaderboard.Withdraw, &leaderboard.RemoveRequest{Board: q.ID})
	switch {
	case isMissing(err):
		err = errNoTournament
	case fault.CodeOf(err) == fault.PermissionDenied &&
		!errors.Is(err, leaderboard.ErrAttemptsUsed):
		err = fault.New(fault.PermissionDenied,
			"Tournament only allows authoritative score deletions.")
	}
	return Empty{}, err
}

type tournamentRecordsRequest struct {
	tournamentRequest
	OwnerIDs []string `json:"owner_ids" pb:"2"`
	recordPage
}

func listTournamentRecords(c *Call, q *tournamentRecordsRequest) (out recordList, err error) {
	owners, err := parseOwners(q.OwnerIDs)
	limit, limitErr := checkLimit(q.Limit, 10, aroundMax)
	if err := cmp.Or(err, limitErr); err != nil {
		return out, err
	}
	t, err := getTournament(c, q.ID)
	if err != nil {
		return out, err
	}
	if valueOr(q.Expiry, 0) == 0 && t.Info.Tournament.Ended(t.Now) {
		return out, fault.New(fault.NotFound, "Tournament has ended.")
	}
	return q.list(c, t.Board, &t.Info, limit, owners)
}

type tournamentAroundRequest struct {
	tournamentRequest
	aroundPage
}

func listTournamentAround(c *Call, q *tournamentAroundRequest) (recordList, error) {
	return q.around(c, q.ID, aroundMax, tournamentInfo)
}
