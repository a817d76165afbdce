package authoritative

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/session"
)

// saveState tracks the commands that update a running match's record in its slot. At most one such
// command is in flight, and ticks do not wait for it.
type saveState struct {
	sent     directory.Entry // the directory entry last sent to the slot
	kicks    bool            // some kicks have not been sent to the slot yet
	interval time.Duration   // checkpoint interval, or 0 for no checkpoints
	last     int64           // time of the last checkpoint
	failed   int             // number of failed checkpoints

	outcome chan error // result of the update in flight, or nil if there is none
}

// command sends a change to the match's slot. It retries until the slot accepts or rejects the
// change, or the node stops.
func (h *Host) command(kind grid.Kind, c *change) ([]byte, error) {
	body, slot := c.append(nil), grid.SlotOf(match.Key(c.ID))
	for {
		ctx, cancel := context.WithTimeout(h.ctx, commandTimeout)
		reply, err := h.slots().Repeat(ctx, slot, kind, body)
		cancel()
		if err == nil {
			return reply, nil
		}
		e := fault.Of(err)
		transient := e.Unknown || e.Code == fault.Unavailable || e.Retry > 0 && kind != kindStart
		if !transient || !h.pause(h.ctx, max(retryDelay, e.Retry)) {
			return nil, err
		}
	}
}

// create initializes the handler of a new match, and stores the match's record in its slot.
func (l *loop) create(params []byte) (err error) {
	if l.handler, err = l.host.Open(l.Module, l.ID, l); err != nil {
		return err
	}
	l.pin()
	s, err := l.handler.Init(params)
	if err != nil {
		return err
	}
	l.Rate, l.Label, l.interval = s.Rate, s.Label, s.Checkpoint
	l.sent, l.last = l.Entry, l.host.Clock.Micros()
	l.created = l.last
	c := change{record: l.record}
	if l.interval > 0 {
		if c.checkpoint, err = l.save(); err != nil {
			return err
		}
	}
	if _, err = l.host.command(kindStart, &c); fault.CodeOf(err) == fault.FailedPrecondition {
		// A previous leader already created this match, but its reply was lost. Rescan the slots to
		// take the match over.
		l.rescan = true
		return errElsewhere
	}
	return err
}

// update sends the slot any changed directory entry, new kicks and due checkpoint, in the
// background. It does nothing while an earlier update is in flight.
func (l *loop) update(now int64) {
	due := l.interval > 0 && now-l.last >= l.interval.Microseconds()
	if l.outcome != nil || l.endErr != nil || !due && l.sent == l.Entry && !l.kicks {
		return
	}
	c, outcome := l.nextUpdate(due, now), make(chan error, 1)
	l.outcome = outcome
	l.host.done.Go(func() {
		_, err := l.host.command(kindUpdate, c)
		outcome <- err
		l.inbox.notify(saved)
	})
}

// nextUpdate builds the next command to update the match's record. If checkpoint is set, the
// command includes the match's current state.
func (l *loop) nextUpdate(checkpoint bool, now int64) *change {
	l.version++
	c := &change{record: l.record, leave: sorted(l.kicked)}
	if l.sent, l.kicks = l.Entry, false; !checkpoint {
		return c
	}
	var err error
	l.last = now
	if c.checkpoint, err = l.save(); err != nil {
		if l.failed++; l.failed&(l.failed-1) == 0 || l.stopping {
			l.host.Log.Error("cannot checkpoint match", "module", l.Module,
				"match", match.Name(l.ID), "error", err, "times", l.failed)
		}
	}
	return c
}

// noteSaved handles the completion of a command that updated the match's record.
func (l *loop) noteSaved() {
	// If the update failed, make the loop recheck that it owns the match and then resend.
	if err := <-l.outcome; err != nil {
		l.unconfirmed, l.sent, l.kicks = true, directory.Entry{}, len(l.kicked) > 0
	}
	l.outcome = nil
}

// savedMatch is everything that another loop needs to resume a match.
//
//codec:generate append=.append decode=.decode
type savedMatch struct {
	tick                      int64
	label                     string
	interval                  int64 // between checkpoints, in µs
	present, accepted, kicked []Player
	state                     []byte         `codec:"view"`
	away, expired             []Player       `codec:"omitempty"`
	ending                    session.Ending `codec:"inline"` // has a cause if the match has ended
	attempts                  string         `codec:"omitempty"`
}

// save encodes the match as a savedMatch.
func (l *loop) save() ([]byte, error) {
	state, err := l.handler.Save()
	if err = cmp.Or(err, checkSize("a state", len(state), StateBytesMax)); err != nil {
		return nil, err
	}
	m := savedMatch{l.tick, l.Label, l.interval.Microseconds(),
		sorted(l.present), sorted(l.accepted()), sorted(l.kicked), state,
		l.awayPlayers(), l.expired, session.Ending{Result: l.result}, string(l.saveAttempts())}
	return m.append(nil), nil
}

// accepted returns the players who were accepted but have not joined yet.
func (l *loop) accepted() map[grid.SessionID]Player {
	all := make(map[grid.SessionID]Player)
	for session, a := range l.expected {
		if a.accepted {
			all[session] = a.Player
		}
	}
	return all
}

// stop ends the loop when the node shuts down while it is still the leader.
func (l *loop) stop() {
	if l.interval == 0 {
		l.endErr = terminated(l.handler.Terminate(l.tick))
		return
	}
	// Save a final checkpoint. If that fails, the previous checkpoint remains.
	_, _ = l.host.command(kindUpdate, l.nextUpdate(true, 0))
	l.endErr = errNotOwner
}

// end deletes the match's record and removes all sessions from its stream.
func (l *loop) end() {
	if !errors.Is(l.endErr, ErrOver) {
		l.host.failed.Add(1)
		l.host.Log.Error("match ended with an error", "module", l.Module,
			"match", match.Name(l.ID), "tick", l.tick, "error", l.endErr)
	}
	l.inbox.setFinal(l.final())
	l.inbox.close(errNotFound)
	there, _, _ := l.onStream() // on an error, the sessions just stay on the unused stream
	for id, a := range l.expected {
		there[id] = a.Player
	}
	for _, p := range l.expired {
		there[p.Session] = p
	}
	if len(l.kicked) > 0 { // so that they are told of the kick; kindEnd removes them in any case
		_, _ = l.host.command(kindUpdate, l.nextUpdate(false, 0))
	}
	_, err := l.host.command(kindEnd, &change{l.record, sorted(there), l.ending()})
	if fault.CodeOf(err) == fault.FailedPrecondition {
		// Another node has taken the match over, so only that node can delete the record. Wait
		// until it asks for the match's state, so that this node can reply that the match is over.
		l.rescan = l.host.pause(l.host.ctx, unreachableMax)
	} else if err == nil && !errors.Is(l.endErr, ErrOver) {
		l.host.disconnect(sorted(there))
	}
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
	if err := cmp.Or(errs...); err != nil && fault.CodeOf(err) != fault.Unimplemented {
		h.Log.Warn("cannot disconnect the players of a failed match", "error", err)
	}
}
