package session

import (
	"context"

	"github.com/thronggrid/throng/grid"
)

//codec:generate command
type disconnectCommand struct {
	user    grid.ID `codec:"user"`
	session grid.SessionID
}

// Disconnect closes the connection of a session that cannot be resumed, which on Nakama's realtime
// socket is the only sign that a match has failed.
func Disconnect(ctx context.Context, c grid.Calls, user grid.ID, id grid.SessionID) error {
	_, err := c.Repeat(ctx, grid.SlotOf(user[:]), kindDisconnect,
		appendDisconnectCommand(nil, disconnectCommand{user, id}))
	return err
}

func (s *Sessions) disconnect(t *grid.Turn, c disconnectCommand) error {
	if e, found := s.find(&c.user, c.session); found && !e.resumable() {
		s.end(t, e, Ended, Closed)
	}
	return nil
}
