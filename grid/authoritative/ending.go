package authoritative

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/session"
)

var errTerminated = fmt.Errorf("the node is stopping: %w", ErrOver)

var errStopped = fmt.Errorf("an operator has ended the match: %w", ErrOver)

// Stop ends a match for an operator, after calling its handler's Terminate. It returns once the
// end is stored, so that no crash can bring the match back. It implements grid.Matches.
func (h *Host) Stop(ctx context.Context, id grid.ID) error {
	for asked := false; ; asked = true {
		_, err := call.Do(ctx, h.slots(), grid.Caller{Server: true}, Get, &GetRequest{id})
		if asked && fault.CodeOf(err) == fault.NotFound {
			return nil
		} else if err != nil {
			return err
		}
		_, err = h.Ask(ctx, id, newMessage(askStop, id, 0))
		if err != nil && fault.CodeOf(err) != fault.NotFound {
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
	l.log().Info("an operator has ended a match", "terminate_error", err)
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
	case errors.Is(l.endErr, errStopped):
		return session.Ending{Cause: session.Stopped, Result: l.result}
	case errors.Is(l.endErr, errTerminated):
		return session.Ending{Cause: session.Terminated, Result: l.result}
	case errors.Is(l.endErr, ErrOver):
		return session.Ending{Cause: session.Finished, Result: l.result}
	}
	return session.Ending{Cause: session.Failed}
}

// end removes all sessions from the match's stream, and deletes its record.
func (x *settler) end() {
	l := x.l
	if l.hasFailed() && !x.wasEndStored() {
		l.host.failed.Add(1)
		l.log().Error("match ended with an error", "tick", l.tick, "error", l.endErr)
	}
	if !x.mustStoreEnding() {
		// In this order, so that close answers a queued handover with the ending.
		l.inbox.setFinal(l.final())
		l.inbox.close(errNotFound)
	} else if !x.storeEnding() {
		return
	}
	if l.steps.current != nil {
		x.settle()
	} else {
		_ = x.remove(x.farewell())
	}
}

// mustStoreEnding reports whether the match needs a last checkpoint, for its held output or for a
// step that is still to run.
func (x *settler) mustStoreEnding() bool {
	return x.l.rules.Durable || x.l.rules.Ends || x.l.steps.current != nil
}

// wasEndStored reports whether the match has resumed from a checkpoint that was taken after its
// end. The previous host has then counted and logged any failure.
func (x *settler) wasEndStored() bool {
	s := x.l.steps.current
	if s == nil {
		return false
	}
	return s.kind == endedCallback || s.attempts > 0
}

// farewell returns the change that dismisses the players and spectators of an ended match.
func (x *settler) farewell() *change {
	l := x.l
	l.output.awaitDelivery()
	mayHaveSpectators := l.rules.MaxSpectators > 0 || l.roster.Spectators() > 0 || l.handler == nil
	// After an error, the sessions just stay on the unused stream.
	stream, _ := l.attendance.readStream(mayHaveSpectators)
	there := make(map[grid.SessionID]Player, len(stream))
	for s, listing := range stream {
		there[s] = Player{s, listing.User, listing.Name}
	}
	for _, m := range l.roster.Members((*roster.Member).IsArriving) {
		there[m.Session] = playerOfMember(m)
	}
	for _, m := range l.roster.Expired() {
		there[m.Session] = playerOfMember(&m)
	}
	l.keeper.resendKicks()
	for l.keeper.hasKicks { // so that they are told of the kick; the farewell removes them anyway
		_, _ = l.host.command(kindUpdate, l.keeper.nextUpdate())
	}
	leave := slices.SortedFunc(maps.Values(there),
		func(a, b Player) int { return cmp.Compare(a.Session, b.Session) })
	return &change{record: l.record, leave: leave, ending: l.ending()}
}

// remove deletes the match's record, and queues its last tasks. After an error, the match's next
// host does that.
func (x *settler) remove(c *change) error {
	c.taskList = x.l.tasks.taskList
	err := x.l.host.dismiss(kindEnd, c, x.l.hasFailed())
	if errors.Is(err, errDeposed) {
		x.l.lease.awaitHandOver()
	}
	if err == nil {
		x.l.past.logEnd()
	}
	return err
}

// dismiss sends kindEnd or kindClose.
func (h *Host) dismiss(kind grid.Kind, c *change, hasFailed bool) error {
	_, err := h.command(kind, c)
	if fault.CodeOf(err) == fault.FailedPrecondition {
		return errDeposed
	}
	if err == nil && hasFailed {
		h.disconnect(c.leave)
	}
	return err
}

// disconnect closes the realtime sockets of a failed match's players, as Nakama does. Their games
// would otherwise wait for the match forever.
func (h *Host) disconnect(all []Player) {
	errs := make([]error, len(all))
	_ = call.Each(len(all), func(i int) error { // one unavailable slot must not stop the others
		ctx, cancel := context.WithTimeout(h.ctx, commandTimeout)
		defer cancel()
		errs[i] = session.Disconnect(ctx, h.slots(), all[i].User, all[i].Session)
		return nil
	})
	if err := cmp.Or(errs...); err != nil {
		h.Log.Warn("cannot disconnect the players of a failed match", "error", err)
	}
}
