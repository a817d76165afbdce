package backend

import (
	"errors"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/group"
)

// causeByReason maps the reasons of errors to Nakama's words for them.
var causeByReason = map[string]string{
	"storage.version":          "Storage write rejected - version check failed.",
	"board.not_found":          "leaderboard not found",
	"tournament.ended":         "tournament outside of duration",
	"tournament.closed":        "tournament outside of duration",
	"tournament.full":          "tournament max size reached",
	"tournament.not_joined":    "required to join before writing tournament record",
	"tournament.no_attempts":   "max number score count reached",
	"tournament.attempts_used": "max number score count reached",
	"group.name_taken":         "group name in use",
	"group.full":               "group is full",
}

// causeByValue is like causeByReason, for errors without a reason.
var causeByValue = []struct {
	err   error
	cause string
}{
	{ErrRetries, ErrRetries.Message},
	{group.ErrNoGroup, "group not found"},
	{group.ErrDenied, "group permission denied"},
	{group.ErrUpdate, "group permission denied"},
	{group.ErrUsers, "user not found"},
	{group.ErrLastSuperadmin, "user is last group superadmin"},
	{group.ErrNoChange, "no group updates"},
}

// Cause returns Nakama's words for an error, or "" if it has none. Scripts can recognise an error
// only by its text.
func Cause(e *fault.Error) string {
	for _, x := range causeByValue {
		if errors.Is(e, x.err) {
			return x.cause
		}
	}
	return causeByReason[e.Reason]
}

// Causes returns all results of Cause, so that a binding can check that it handles them.
func Causes() []string {
	all := slices.Collect(maps.Values(causeByReason))
	for _, x := range causeByValue {
		all = append(all, x.cause)
	}
	return all
}
