package session

import (
	"context"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

// HostedMatchesMax is how many hosted matches a user's sessions can be in together. It counts the
// matches that they have joined too, because a guest can become the host.
const HostedMatchesMax = 16

var (
	errHostedMatches = fault.Define(fault.ResourceExhausted, "hosted.too_many",
		"the player is in too many hosted matches: leave one first")
	errHiddenInHosted = fault.New(fault.InvalidArgument,
		"nobody can be hidden in a hosted match: enter with a status")
)

// hostedSet collects the stream keys of hosted matches.
type hostedSet map[string]bool

func (set hostedSet) add(key string) {
	if grid.MatchSort(key) == grid.HostedSort {
		set[key] = true
	}
}

// mayEnterHosted applies the rules for hosted matches, if the stream belongs to one.
func (s *Sessions) mayEnterHosted(t *grid.Turn, user grid.ID, key []byte, hidden bool) error {
	if !t.IsHosted(key) {
		return nil
	}
	if hidden { // the host could neither see nor remove the player
		return errHiddenInHosted
	}
	joined := hostedSet{}
	for _, e := range s.ofUser(user) {
		for other := range e.streams.all {
			joined.add(string(other))
		}
	}
	if len(joined) >= HostedMatchesMax && !joined[string(key)] {
		return errHostedMatches
	}
	return nil
}

// MayEnterHosted returns an error if a user cannot enter another hosted match now.
func MayEnterHosted(ctx context.Context, c grid.Calls, user grid.ID) error {
	r, err := call.Do(ctx, c, grid.Caller{Server: true, Script: true}, List,
		&ListRequest{User: user})
	joined := hostedSet{}
	for _, session := range r.Sessions {
		for _, key := range session.Keys {
			joined.add(key)
		}
	}
	if len(joined) >= HostedMatchesMax {
		return errHostedMatches
	}
	return err
}

// IsOn asks a user's slot whether a session is on a stream. It knows of a leave slightly earlier
// than the stream's slot.
func IsOn(
	ctx context.Context, c grid.Calls, user grid.ID, id grid.SessionID, key []byte,
) (bool, error) {
	r, err := call.Do(ctx, c, grid.Caller{Server: true, Script: true}, List,
		&ListRequest{User: user, After: id - 1})
	if err != nil || len(r.Sessions) == 0 || r.Sessions[0].ID != id {
		return false, err
	}
	return slices.Contains(r.Sessions[0].Keys, string(key)), nil
}
