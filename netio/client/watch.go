package client

import (
	"context"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
)

// WatchTarget names the match for Client.Watch, either by ID or by Module and Code.
type WatchTarget struct {
	ID grid.ID
	// Module is the handler's name, as for Client.Play.
	Module string
	// Code is required if the match has one, also with ID.
	Code string
}

// Watch enters an authoritative match as a spectator, if its definition admits spectators. A
// spectator gets the parts and the messages that are for everyone, and the players do not see it.
// If the session is lost, its replacement watches again.
func (c *Client) Watch(ctx context.Context, target WatchTarget) (*Match, error) {
	hasID := target.ID != grid.ID{}
	hasModule := target.Module != ""
	isCodeMissing := hasModule && target.Code == ""
	if hasID == hasModule || isCodeMissing {
		return nil, fault.New(fault.InvalidArgument,
			"Watch needs either an ID, or a Module and a Code")
	}
	found := authoritative.PlayReply{ID: target.ID}
	if hasModule {
		var err error
		found, err = do(ctx, c, &authoritative.Find,
			&authoritative.FindRequest{Module: target.Module, Code: target.Code})
		if err != nil {
			return nil, err
		}
		target.Code = found.Code
	}
	if match.SortOf(found.ID) != match.Authoritative {
		return nil, fault.New(fault.InvalidArgument, "only an authoritative match has spectators")
	}
	r := authoritative.WatchRequest{ID: found.ID, Code: target.Code, Paced: true}
	s := &Stream{key: string(match.Key(found.ID)), spectator: true}
	s.enter = func() *call { return c.request(&authoritative.Watch.Op, &r) }
	if _, err := c.track(ctx, s); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return &Match{Stream: s, id: found.ID, code: s.watchedCode}, nil
}

// IsSpectator reports whether the match comes from Client.Watch. If so, sending, Call and SetStatus
// fail with FAILED_PRECONDITION.
func (m *Match) IsSpectator() bool { return m.spectator }

func (s *Stream) checkPlayer(action string) error {
	if s.spectator {
		return fault.New(fault.FailedPrecondition, "a spectator cannot %s", action)
	}
	return nil
}

// stopWatching leaves a match that the session only watches. A later join waits for that leave.
func (c *Client) stopWatching(id grid.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if s := c.mu.streams[string(match.Key(id))]; s != nil && s.spectator {
		c.abandonLocked(s, errLeft)
	}
}
