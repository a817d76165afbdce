package nk

import (
	"errors"

	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
	"github.com/thronggrid/throng/grid/script/backend"
)

// byReason maps the reasons of Throng's errors to the values that Nakama returns.
var byReason = map[string]error{
	"storage.version":          runtime.ErrStorageRejectedVersion,
	"board.not_found":          runtime.ErrLeaderboardNotFound,
	"tournament.ended":         runtime.ErrTournamentOutsideDuration,
	"tournament.closed":        runtime.ErrTournamentOutsideDuration,
	"tournament.full":          runtime.ErrTournamentMaxSizeReached,
	"tournament.not_joined":    runtime.ErrTournamentWriteJoinRequired,
	"tournament.no_attempts":   runtime.ErrTournamentWriteMaxNumScoreReached,
	"tournament.attempts_used": runtime.ErrTournamentWriteMaxNumScoreReached,
	"group.name_taken":         runtime.ErrGroupNameInUse,
	"group.full":               runtime.ErrGroupFull,
}

// byValue is like byReason, for errors without a reason.
var byValue = [][2]error{
	{backend.ErrRetries, runtime.ErrStorageWriteExhaustedRetries},
	{group.ErrNoGroup, runtime.ErrGroupNotFound},
	{group.ErrDenied, runtime.ErrGroupPermissionDenied},
	{group.ErrUpdate, runtime.ErrGroupPermissionDenied},
	{group.ErrUsers, runtime.ErrGroupUserNotFound},
	{group.ErrLastSuperadmin, runtime.ErrGroupLastSuperadmin},
	{group.ErrNoChange, runtime.ErrGroupNoUpdateOps},
}

// translate returns Nakama's value for an error, if it has one. Modules compare those with ==.
func (c *call) translate(err error) error {
	e, is := errors.AsType[*fault.Error](err)
	switch {
	case !is || errors.As(err, new(Error)): // the second is from a nested call
		return err
	case e.Code == fault.NotFound && c.missing != nil:
		return c.missing
	case byReason[e.Reason] != nil:
		return byReason[e.Reason]
	}
	for _, pair := range byValue {
		if errors.Is(e, pair[0]) {
			return pair[1]
		}
	}
	return Error{e}
}

// Error is an error for which Nakama has no value of its own.
type Error struct{ Fault *fault.Error }

func (e Error) Error() string { return e.Fault.Message }

// GRPCStatus lets modules read the code with status.Code, as they do for Nakama's logins.
func (e Error) GRPCStatus() *status.Status {
	return status.New(codes.Code(e.Fault.Code), e.Fault.Message)
}
