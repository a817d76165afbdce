package hosted

import (
	"cmp"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// updateLevel is the feature level from which a match's settings can change.
const updateLevel = 8

// UpdateRequest changes the settings of a hosted match. Omitted settings stay as they are. Only the
// host or a backend may send it.
//
//codec:generate request read=.read
type UpdateRequest struct {
	ID     grid.ID
	Term   uint64  // the term in which the caller is the host; a backend needs none
	Open   *bool   // new players may join
	Public *bool   // the match is listed
	Label  *string // text or JSON that listings show and search
	Limit  *int    // 1 to 256 players; a lower limit removes nobody
}

func (r *UpdateRequest) validate() error {
	var limitErr, labelErr error
	if r.Limit != nil {
		limitErr = checkLimit(*r.Limit)
	}
	if r.Label != nil {
		labelErr = checkLabel(*r.Label)
	}
	return cmp.Or(limitErr, labelErr)
}

// updateCommand is an UpdateRequest with its sender.
//
//codec:generate command
type updateCommand struct {
	key        []byte
	by         grid.SessionID `codec:"nil"`
	isBackend  bool
	isShadowed bool // the sender is shadow-banned
	request    UpdateRequest
}

func (g *gateway) prepareUpdate(c *grid.Caller, r UpdateRequest) (updateCommand, error) {
	cmd := updateCommand{key: match.Key(r.ID), by: c.Session, isBackend: c.Server,
		isShadowed: c.Shadowed, request: r}
	err := g.RequireLevel(updateLevel, "changing a hosted match")
	if err != nil || c.Server {
		return cmd, err
	}
	refusal := g.take(&g.updates, &g.updateLimit, c.User)
	if refusal == nil {
		return cmd, nil
	}
	e := fault.New(fault.ResourceExhausted,
		"a player may change hosted matches %d times at once, and then once every %v",
		UpdateBurstMax, updateInterval)
	e.Retry = fault.Of(refusal).Retry
	return cmd, e
}

func (s *Matches) changeSettings(t *grid.Turn, r updateCommand) (Host, error) {
	m, err := s.asModerator(&command{key: r.key, by: r.by, isBackend: r.isBackend})
	if err != nil {
		return Host{}, err
	}
	if !r.isBackend && r.request.Term != m.term {
		// The request was delayed, and must not undo what another host has chosen since.
		return Host{}, ErrNotHost
	}
	next := m.settings.with(&r)
	if next == m.settings {
		return m.hostState(), nil
	}
	m = m.clone()
	m.keptSeats = m.capacity() // update lowers it to the seats that are taken
	m.settings = next
	m.revision++
	s.update(t, m)
	return m.hostState(), nil
}

// with returns the settings after a command.
func (s settings) with(r *updateCommand) settings {
	change := &r.request
	if change.Open != nil {
		s.isClosed = !*change.Open
	}
	if change.Limit != nil {
		s.limit = *change.Limit
	}
	if change.Label != nil {
		s.label = *change.Label
	}
	// Strangers must not see a shadow-banned player's label, even in another player's match.
	if change.Public != nil {
		s.setPublic(*change.Public, r.isShadowed)
	} else if change.Label != nil {
		s.setPublic(s.seemsPublic(), r.isShadowed)
	}
	return s
}
