package authoritative

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/lobby"
)

// findOwnSeats serves Play for a handler that is not offered. A deploy may have removed or renamed
// it while its matches go on, and their players must be able to return. Nobody else gets a seat.
func (s *seeker) findOwnSeats(ctx context.Context, r *PlayRequest) (grid.ID, error) {
	notOffered := fault.New(fault.NotFound, "the game offers no match named %q", r.Module)
	wantsAnotherMatch := r.NewCode || r.Except != (grid.ID{})
	if wantsAnotherMatch {
		return grid.ID{}, notOffered
	}
	var err error
	if r.Code == "" {
		s.request.Lobby = lobby.PublicKey(r.Module, possibleSelection(r.Params))
	} else {
		s.request.Lobby, err = s.keyOfCode(ctx, r.Module, r.Code)
	}
	if err != nil {
		return grid.ID{}, err
	}
	a, err := lobby.Seated(ctx, s.Calls, s.request)
	if err != nil {
		return grid.ID{}, err
	}
	if a.Match == (grid.ID{}) {
		return grid.ID{}, notOffered
	}
	err = s.confirm(ctx, a)
	lobbyIsOutdated := errors.Is(err, errEnded) || errors.Is(err, lobby.ErrFull)
	if lobbyIsOutdated {
		return grid.ID{}, notOffered
	}
	return a.Match, err
}

// possibleSelection returns all params that may have selected a match, since the rules that named
// some of them are gone. The lobby compares only those that have.
func possibleSelection(params string) map[string]string {
	var all map[string]any
	_ = json.Unmarshal([]byte(params), &all) // they are empty, or a valid object
	options := map[string]string{}
	for name, given := range all {
		if value, err := selectingValue(name, given); err == nil {
			options[name] = value
		}
	}
	return options
}
