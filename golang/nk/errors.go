package nk

import (
	"errors"

	"github.com/heroiclabs/nakama-common/runtime"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
)

// values lists Nakama's error for each result of backend.Cause.
var values = []error{
	runtime.ErrStorageRejectedVersion, runtime.ErrStorageWriteExhaustedRetries,
	runtime.ErrLeaderboardNotFound, runtime.ErrTournamentOutsideDuration,
	runtime.ErrTournamentMaxSizeReached, runtime.ErrTournamentWriteJoinRequired,
	runtime.ErrTournamentWriteMaxNumScoreReached, runtime.ErrGroupNameInUse, runtime.ErrGroupFull,
	runtime.ErrGroupNotFound, runtime.ErrGroupPermissionDenied, runtime.ErrGroupUserNotFound,
	runtime.ErrGroupLastSuperadmin, runtime.ErrGroupNoUpdateOps,
}

// translate returns Nakama's value for an error, if it has one. Modules compare those with ==.
func (c *call) translate(err error) error {
	if c.attached != nil {
		c.api.Note(err)
	}
	e, is := errors.AsType[*fault.Error](err)
	switch {
	case !is || errors.As(err, new(Error)): // the second is from a nested call
		return err
	case e.Code == fault.NotFound && c.missing != nil:
		return c.missing
	}
	cause := backend.Cause(e)
	for _, value := range values {
		if value.Error() == cause {
			return value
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
