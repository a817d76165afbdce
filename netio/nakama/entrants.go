package nakama

import (
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/leaderboard"
)

// is says whether an error is one that a feature names, on whichever node it was made.
func is(err error, named *fault.Error) bool {
	return err != nil && fault.Of(err).Message == named.Message
}

// joinTournament takes a place in a tournament, if one is needed.
func (s *Server) joinTournament(q *request) (any, error) {
	_, err := do(s, q, leaderboard.Join, &leaderboard.JoinRequest{Board: q.PathValue("id")})
	switch {
	case err == nil:
		return empty{}, nil
	case is(err, leaderboard.ErrFull):
		err = fault.New(fault.InvalidArgument,
			"Tournament cannot be joined as it has reached its max size.")
	case is(err, leaderboard.ErrClosed), is(err, leaderboard.ErrEnded):
		err = fault.New(fault.InvalidArgument,
			"Tournament is not active and cannot accept new joins.")
	case fault.CodeOf(err) == fault.NotFound, fault.CodeOf(err) == fault.InvalidArgument:
		err = errNoTournament
	}
	return nil, unknownIfInternal(err)
}

// writeTournamentRecord uses an attempt of a player, and answers with the record as it is then.
func (s *Server) writeTournamentRecord(q *request) (any, error) {
	write, err := readWrite(q)
	if err != nil {
		return nil, err
	}
	// The answer says how many attempts there are. Behind the write nothing may fail.
	info, err := s.tournamentInfo(q, write.Board)
	if err != nil {
		return nil, err
	}
	done, err := do(s, q, leaderboard.Attempt, write)
	if is(err, leaderboard.ErrNoAttempts) && info.Tournament.JoinRequired {
		// There Nakama drops the score without a word, and answers with the record.
		if r, found, failed := s.own(q, write.Board); failed == nil && found {
			if info.Unranked {
				r.Rank = 0
			}
			return recordOf(q, period{write.Board, info.End, info.Tournament}, &r), nil
		}
	}
	if err != nil {
		return nil, attemptError(err)
	}
	return s.written(q, period{write.Board, done.End, info.Tournament}, &done), nil
}

// attemptError returns what Nakama says where a tournament refuses a score.
func attemptError(err error) error {
	code, text := fault.FailedPrecondition, ""
	switch {
	case is(err, leaderboard.ErrEnded):
		code, text = fault.NotFound, "Tournament not found or has ended."
	case is(err, leaderboard.ErrClosed):
		text = "Tournament is not active and cannot accept new scores."
	case is(err, leaderboard.ErrFull):
		text = "Tournament has reached max size."
	case is(err, leaderboard.ErrNotJoined):
		text = "Must join tournament before attempting to write value."
	case is(err, leaderboard.ErrNoAttempts):
		text = "Reached allowed max number of score attempts."
	case fault.CodeOf(err) == fault.PermissionDenied:
		code, text = fault.PermissionDenied,
			"Tournament only allows authoritative score submissions."
	case fault.CodeOf(err) == fault.NotFound:
		return errNoTournament
	default:
		return unknownIfInternal(err)
	}
	return fault.New(code, "%s", text)
}

// deleteTournamentRecord removes a player's own record. Where there is none, it is gone already.
func (s *Server) deleteTournamentRecord(q *request) (any, error) {
	_, err := do(s, q, leaderboard.Withdraw, &leaderboard.RemoveRequest{Board: q.PathValue("id")})
	switch fault.CodeOf(err) {
	case fault.OK:
		return empty{}, nil
	case fault.NotFound, fault.InvalidArgument:
		err = errNoTournament
	case fault.PermissionDenied:
		if !is(err, leaderboard.ErrAttemptsUsed) {
			err = fault.New(fault.PermissionDenied,
				"Tournament only allows authoritative score deletions.")
		}
	}
	return nil, unknownIfInternal(err)
}
