package authoritative

import (
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/session"
)

var errTerminated = fmt.Errorf("the node is stopping: %w", ErrOver)

// terminated returns why a match ends that the node has stopped, given the handler's last error.
func terminated(err error) error {
	if err == nil || errors.Is(err, ErrOver) {
		return errTerminated
	}
	return err
}

// endErrors maps the causes that players are told to the errors that end a loop.
var endErrors = map[session.Cause]error{
	session.Finished:   ErrOver,
	session.Terminated: errTerminated,
	session.Failed:     errors.New("the match failed or could not be saved on its previous node"),
}

// ending returns what the players of an ended match are told.
func (l *loop) ending() session.Ending {
	switch {
	case !call.AtLevel(l.host.slots(), grid.AwayLevel):
		return session.Ending{}
	case errors.Is(l.endErr, errTerminated):
		return session.Ending{Cause: session.Terminated, Result: l.result}
	case errors.Is(l.endErr, ErrOver):
		return session.Ending{Cause: session.Finished, Result: l.result}
	}
	return session.Ending{Cause: session.Failed}
}

// final returns the savedMatch for a node that has claimed the match just as it ended, and must
// therefore tell the players. It returns nil below grid.AwayLevel.
func (l *loop) final() []byte {
	m := savedMatch{kicked: sorted(l.kicked), expired: l.expired, ending: l.ending()}
	if m.ending.Cause == 0 {
		return nil
	}
	return m.append(nil)
}
