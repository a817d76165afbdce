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
	missed   int             // how many of them came after the last good one
	storing  bool            // the update in flight has the match's state

	outcome chan error // result of the update in flight, or nil if there is none
}

// missedMax is how many checkpoints in a row may fail. The stored one is then replaced with one
// that ends the match, because resuming would undo too much.
const missedMax = 2

// command sends a change to the match's slot.
func (h *Host) command(kind grid.Kind, c *change) ([]byte, error) {
	return h.repeat(c.ID, kind, c.append(nil))
}

// repeat sends a command to a match's slot. It retries until the slot accepts or rejects the
// command, or the node stops.
func (h *Host) repeat(id grid.ID, kind grid.Kind, body []byte) ([]byte, error) {
	slot := grid.SlotOf(match.Key(id))
	for {
		ctx, cancel := context.WithTimeout(h.ctx, commandTimeout)
		reply, err := h.slots().Repeat(ctx, slot, kind, body)
		cancel()
		if err == nil {
			return reply, nil
		}
		e := fault.Of(err)
		optional := kind == kindStart || kind == kindPart
		transient := e.Unknown || e.Code == fault.Unavailable || e.Retry > 0 && !optional
		if !transient || !h.pause(h.ctx, max(retryDelay, e.Retry)) {
			return nil, err
		}
	}
}

// store sends an update to the match's slot, preceded by the first parts of a large checkpoint.
func (h *Host) store(c *change) error {
	part := partCommand{key: match.Key(c.ID), host: c.host, epoch: c.epoch, version: c.version}
	for ; len(c.checkpoint) > checkpointBytesMax; part.index++ {
		part.data = c.checkpoint[:partBytesMax]
		if _, err := h.repeat(c.ID, kindPart, part.Codec().Append(nil, part)); err != nil {
			return err
		}
		c.checkpoint = c.checkpoint[partBytesMax:]
	}
	_, err := h.command(kindUpdate, c)
	return err
}

// create initializes the handler of a new match, and stores the match's record in its slot.
func (l *loop) create(params []byte) error {
	if err := l.open(); err != nil {
		return err
	}
	l.pin()
	s, err := l.handler.Init(params)
	if err != nil {
		return err
	}
	l.Rate = s.Rate
	l.Label = s.Label
	l.interval = s.Checkpoint
	l.sent = l.Entry
	l.created = l.host.Clock.Micros()
	l.last = l.created
	l.seatsChanged = true
	c := change{record: l.record, seats: l.nextReport()}
	if l.interval > 0 {
		c.checkpoint, err = l.checkpointNow()
		if err != nil {
			return err
		}
	}
	if len(c.checkpoint) > checkpointBytesMax { // the first update stores it
		c.checkpoint = nil
		l.last = 0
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
	l.noteDeploy()
	due := l.interval > 0 && now-l.last >= l.interval.Microseconds()
	if l.outcome != nil || l.endErr != nil || !due && !l.hasNews(now) {
		return
	}
	c := l.nextUpdate()
	if due {
		l.last = now
		c.checkpoint = l.nextCheckpoint()
	}
	l.storing = c.checkpoint != nil
	if !l.storing && l.missed >= missedMax && call.AtLevel(l.host.slots(), partsLevel) {
		ending := savedMatch{ending: session.Ending{Cause: session.Failed}}
		c.checkpoint = ending.append(nil)
	}
	outcome := make(chan error, 1)
	l.outcome = outcome
	l.host.done.Go(func() {
		outcome <- l.host.store(c)
		l.inbox.notify(saved)
	})
}

// hasNews reports whether the match's slot is out of date, apart from the checkpoint.
func (l *loop) hasNews(now int64) bool { return l.sent != l.Entry || l.kicks || l.isReportDue(now) }

// nextUpdate builds the next command to update the match's record, without a checkpoint.
func (l *loop) nextUpdate() *change {
	l.version++
	l.sent = l.Entry
	c := &change{record: l.record, seats: l.nextReport()}
	c.leave, c.ending = l.nextKicks()
	return c
}

// checkpointNow returns the match's current state, unless the slot could not store it.
func (l *loop) checkpointNow() ([]byte, error) {
	saved, err := l.save()
	if err == nil && !call.AtLevel(l.host.slots(), partsLevel) {
		err = checkSize("until the upgrade is finalised, a state", len(saved), checkpointBytesMax)
	}
	return saved, err
}

// nextCheckpoint returns the checkpoint that is due, or nil if the state cannot be saved.
func (l *loop) nextCheckpoint() []byte {
	saved, err := l.checkpointNow()
	if err != nil {
		l.noteFailedCheckpoint(err)
		return nil
	}
	return saved
}

// noteFailedCheckpoint logs only the 1st, 2nd, 4th, 8th… failure, because the cause can last.
func (l *loop) noteFailedCheckpoint(err error) {
	l.missed++
	l.failed++
	if l.failed&(l.failed-1) == 0 || l.stopping {
		l.host.Log.Error("cannot checkpoint match; it ends if it loses its node",
			"module", l.Module, "match", match.Name(l.ID), "error", err, "times", l.failed)
	}
}

// noteSaved handles the completion of a command that updated the match's record.
func (l *loop) noteSaved() {
	err := <-l.outcome
	l.outcome = nil
	if err == nil {
		if l.storing {
			l.missed = 0
		}
		return
	}
	// Recheck that this loop owns the match, and then resend.
	l.unconfirmed = true
	l.sent = directory.Entry{}
	l.seatsChanged = true
	l.resendKicks()
	if l.storing && fault.CodeOf(err) == fault.ResourceExhausted {
		l.noteFailedCheckpoint(err)
		l.last = l.host.Clock.Micros()
	}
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
	paced                     []Player       `codec:"omitempty"`
	seats                     *savedSeats    `codec:"omitempty"`
	code                      Code           `codec:"inline"`
}

// save encodes the match as a savedMatch.
func (l *loop) save() ([]byte, error) {
	state, err := l.handler.Save()
	err = cmp.Or(err, checkSize("a state", len(state), StateBytesMax))
	if err != nil {
		return nil, err
	}
	m := savedMatch{l.tick, l.Label, l.interval.Microseconds(),
		sorted(l.present), sorted(l.accepted()), sorted(l.kicked), state,
		l.awayPlayers(), l.expired, session.Ending{Result: l.result}, string(l.saveAttempts()),
		l.pacedPlayers(), l.saveSeats(), l.code()}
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
	if l.interval > 0 && l.storeLastCheckpoint() {
		l.endErr = errNotOwner
	} else {
		l.endErr = terminated(l.handler.Terminate(l.tick))
	}
}

// storeLastCheckpoint reports whether the match can continue after the node has stopped. If the
// slot does not answer, the previous checkpoint remains, as after a crash.
func (l *loop) storeLastCheckpoint() bool {
	if l.outcome != nil { // the parts of two checkpoints must not mix
		l.noteSaved()
	}
	c := l.nextUpdate()
	c.checkpoint = l.nextCheckpoint()
	if c.checkpoint == nil {
		return false
	}
	err := l.host.store(c)
	if fault.CodeOf(err) == fault.ResourceExhausted {
		l.noteFailedCheckpoint(err)
		return false
	}
	return true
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
	l.resendKicks()
	for l.kicks { // so that they are told of the kick; kindEnd removes them in any case
		_, _ = l.host.command(kindUpdate, l.nextUpdate())
	}
	_, err := l.host.command(kindEnd,
		&change{record: l.record, leave: sorted(there), ending: l.ending()})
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
