package script

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/limit"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/grid/share"
)

// matchLanguage returns the first language that has the named match handler, or nil.
func (r *Runtime) matchLanguage(name string) *language {
	for _, l := range r.languages {
		if l.HasMatch(name) {
			return l
		}
	}
	return nil
}

// checkMatch implements nk.Host.CheckMatch. It stops a module's startup code from creating a match
// in a language that has not begun to load. Languages load one at a time, so that call would
// deadlock.
func (r *Runtime) checkMatch(name string) error {
	has := func(l *language) bool { return l.HasMatch(name) }
	if r.started == len(r.languages) || slices.ContainsFunc(r.languages[:r.started], has) {
		return nil
	}
	return fault.New(fault.NotFound,
		"there is no module %q, and the %s modules have not loaded yet",
		name, r.languages[r.started].Language)
}

// HasMatch reports whether any language has the named match handler.
func (r *Runtime) HasMatch(name string) bool { return r.matchLanguage(name) != nil }

// HasScriptMatch is like HasMatch, but ignores the handlers of a Go module.
func (r *Runtime) HasScriptMatch(name string) bool {
	l := r.matchLanguage(name)
	return l != nil && l.Program != r.options.Go
}

// MatchRules returns the rules of the named match handler, if there is one.
func (r *Runtime) MatchRules(name string) (_ authoritative.Rules, found bool) {
	l := r.matchLanguage(name)
	if l == nil {
		return authoritative.Rules{}, false
	}
	return l.MatchRules(name), true
}

// OpenMatch returns the handler of a new match. It can be used as an authoritative.Open function.
func (r *Runtime) OpenMatch(
	name string, id grid.ID, d authoritative.Dispatcher,
) (authoritative.Handler, error) {
	if l := r.matchLanguage(name); l != nil {
		return l.OpenMatch(name, id, d)
	}
	return nil, fault.New(fault.NotFound, "there is no module %q", name)
}

// MatchError returns the error for a match handler that has failed or violates the API.
func MatchError(module, format string, args ...any) error {
	return fault.New(fault.FailedPrecondition, "module %s: %s", module,
		fmt.Sprintf(format, args...))
}

// MatchSettings validates the results of a match's init function, whose name is used in the error.
func MatchSettings(init string, rate float64, label string) (s authoritative.Settings, _ error) {
	if !(rate >= 1 && rate <= authoritative.RateMax) {
		return s, fmt.Errorf("%s returned invalid tick rate, must be between 1 and %d",
			init, authoritative.RateMax)
	}
	return authoritative.Settings{Rate: int(rate), Label: label}, nil
}

// CheckpointInterval validates the field of a match handler that sets how often its state is saved.
// It returns 0 if the field is missing.
func CheckpointInterval(field string, seconds nk.Value) (time.Duration, error) {
	if seconds.Kind != nk.KindNil && !(seconds.Number >= 0.1 && seconds.Number <= 3600) {
		return 0, fmt.Errorf("%s must be a number from 0.1 to 3600", field)
	}
	return time.Duration(seconds.Number * float64(time.Second)), nil
}

// ShareDecimals validates the field of a match handler that rounds shared numbers.
func ShareDecimals(field string, v nk.Value) (int, error) {
	if v.Kind == nk.KindNil {
		return share.Exact, nil
	}
	return nk.WholeNumber(field, v, 0, share.DecimalsMax)
}

// ShareRate validates the field of a match handler that sets how often its state is shared. It
// returns 0 if the field is missing.
func ShareRate(field string, v nk.Value) (int, error) {
	return nk.WholeNumber(field, v, 1, authoritative.RateMax)
}

// MaxPlayers validates the field of a match handler that limits its seats. It returns 0 if the
// field is missing.
func MaxPlayers(field string, v nk.Value) (int, error) {
	return nk.WholeNumber(field, v, 1, authoritative.PlayersMax)
}

// CheckSpelling returns an error if a handler's field differs from a callback only in case or
// underscores. Callbacks are optional, so that function would never be called.
func CheckSpelling(field string, callbacks []string) error {
	fold := func(name string) string { return strings.ToLower(strings.ReplaceAll(name, "_", "")) }
	for _, name := range callbacks {
		if field != name && fold(field) == fold(name) {
			return fmt.Errorf("%s would never be called: name it %s", field, name)
		}
	}
	return nil
}

// matchSteps is how many instructions a match may run per second before it must regularly yield the
// CPU. This rate uses about half a core.
const matchSteps = 6_000_000

// matchReserve divides a callback's time limit into the part that remains after a call to the
// server has waited in vain. Running out of time would end the match.
const matchReserve = 5

// MatchLimits returns the limits for the callbacks of a match with the given tick rate.
func MatchLimits(l limit.Limits, rate int) limit.Limits {
	l.Quick = matchSteps / rate
	l.Reserve = l.Time / matchReserve
	return l
}

// Nakama's numbers for the reason field of a presence.
const (
	ReasonJoin       = 1
	reasonLeave      = 3
	reasonDisconnect = 4
)

// reasonReplaced is Throng's own reason.
const reasonReplaced = 5

// LeaveReason returns the reason field for the presence of a player who has left a match.
func LeaveReason(p authoritative.Leaver) int {
	switch {
	case p.Replaced:
		return reasonReplaced
	case p.Disconnected:
		return reasonDisconnect
	}
	return reasonLeave
}

// ApplicantCaller converts a player who is trying to join a match to a grid.Caller, for use in the
// script's context argument.
func ApplicantCaller(who *authoritative.Applicant) *grid.Caller {
	return &grid.Caller{User: who.User, Username: who.Username,
		Peer: &who.Peer, Session: who.Session}
}
