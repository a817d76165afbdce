package authoritative

import (
	"context"
	"errors"
	"fmt"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

var errTerminated = fmt.Errorf("the node is stopping: %w", ErrOver)

var errStopped = fmt.Errorf("an operator has ended the match: %w", ErrOver)

// Stop ends a match for an operator, after calling its handler's Terminate. It returns once the
// match's record is deleted, so that no crash can bring the match back.
func Stop(ctx context.Context, hosts grid.Matches, id grid.ID) error {
	hosted, is := hosts.(interface{ local() *Host })
	if !is {
		return errNoHosts
	}
	h := hosted.local()
	for asked := false; ; asked = true {
		_, err := call.Do(ctx, h.slots(), grid.Caller{Server: true}, Get, &GetRequest{id})
		if asked && fault.CodeOf(err) == fault.NotFound {
			return nil
		} else if err != nil {
			return err
		}
		_, err = h.Ask(ctx, id, newMessage(askStop, id, 0))
		if fault.CodeOf(err) == fault.Unimplemented {
			return fault.New(fault.FailedPrecondition,
				"the match's node runs an earlier release, which cannot end it: upgrade that node")
		} else if err != nil && fault.CodeOf(err) != fault.NotFound {
			return err
		}
		h.pause(ctx, retryDelay) // if ctx has ended, the next Get fails
	}
}

// stopForOperator answers the request from Stop.
func (l *loop) stopForOperator() ([]byte, error) {
	err := l.handler.Terminate(l.tick)
	if errors.Is(err, ErrOver) {
		err = nil
	}
	// Bad code is the usual reason, so its error must not change what the players are told.
	l.endErr = errStopped
	l.host.Log.Info("an operator has ended a match", "module", l.Module,
		"match", match.Name(l.ID), "terminate_error", err)
	return nil, nil
}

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
	session.Stopped:    errStopped,
	session.Failed:     errors.New("the match failed or could not be saved on its previous node"),
}

// ending returns what the players of an ended match are told.
func (l *loop) ending() session.Ending {
	switch {
	case !call.AtLevel(l.host.slots(), grid.AwayLevel):
		return session.Ending{}
	case errors.Is(l.endErr, errStopped) && call.AtLevel(l.host.slots(), session.MatchCausesLevel):
		return session.Ending{Cause: session.Stopped, Result: l.result}
	case errors.Is(l.endErr, errTerminated) || errors.Is(l.endErr, errStopped):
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
