package authoritative

import (
	"context"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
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
	unsaved  bool            // the match has changed since its last checkpoint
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
// command, or the node stops. Only kindStart can end with an unknown outcome before that.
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
		if !mayResend(kind, e) || !h.pause(h.ctx, max(retryDelay, e.Retry)) {
			return nil, err
		}
	}
}

// mayResend reports whether a command that has failed should be sent again.
func mayResend(kind grid.Kind, e *fault.Error) bool {
	if e.Unknown {
		return kind != kindStart // see storeFirst
	}
	// A refusal with a delay, as when memory is short, fails a new match or a large checkpoint.
	// The other commands wait, because a running match depends on them.
	optional := kind == kindStart || kind == kindPart
	waitsForRoom := e.Retry > 0 && !optional
	return e.Code == fault.Unavailable || waitsForRoom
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

// update sends the slot any changed directory entry, new kicks and due checkpoint, in the
// background. It does nothing while an earlier update is in flight.
func (l *loop) update(now int64) {
	l.noteDeploy()
	if l.outcome != nil || l.endErr != nil {
		return
	}
	due := l.needsCheckpoint() && now-l.last >= l.interval.Microseconds()
	if !due && !l.hasNews(now) {
		return
	}
	c := l.nextUpdate()
	if due {
		l.last = now
		c.checkpoint = l.nextCheckpoint()
		l.unsaved = c.checkpoint == nil
	}
	l.storing = c.checkpoint != nil
	storedIsTooOld := !l.storing && l.missed >= missedMax
	if storedIsTooOld {
		c.checkpoint = l.encodeFailure()
	}
	outcome := make(chan error, 1)
	l.outcome = outcome
	l.host.done.Go(func() {
		// The result comes before the notice, so that awaitUpdate does not block the loop.
		outcome <- l.host.store(c)
		l.inbox.notify(saved)
	})
}

// needsCheckpoint reports whether the match takes checkpoints, and has changed since the last one.
func (l *loop) needsCheckpoint() bool { return l.unsaved && l.interval > 0 }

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

// nextCheckpoint returns the checkpoint that is due, or nil if the state cannot be saved.
func (l *loop) nextCheckpoint() []byte {
	saved, err := l.save()
	if err != nil {
		l.noteFailedCheckpoint(err)
		return nil
	}
	return saved
}

func (l *loop) noteFailedCheckpoint(err error) {
	l.missed++
	l.failed++
	if isLogged(l.failed) || l.stopping {
		l.log().Error("cannot checkpoint match; it ends if it loses its node",
			"error", err, "times", l.failed)
	}
}

// awaitUpdate waits for the update in flight, if there is one, and handles its result.
func (l *loop) awaitUpdate() {
	if l.outcome == nil {
		return
	}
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
	l.unsaved = l.unsaved || l.storing
	if l.storing && fault.CodeOf(err) == fault.ResourceExhausted {
		l.noteFailedCheckpoint(err)
		l.last = l.host.Clock.Micros()
	}
}

// stop ends the loop when the node shuts down while it is still the leader.
func (l *loop) stop() {
	l.commit()
	if l.endErr != nil {
		return
	}
	if l.interval > 0 && l.storeLastCheckpoint() {
		l.endErr = errNotOwner
	} else {
		l.endErr = terminated(l.handler.Terminate(l.tick))
	}
}

// storeLastCheckpoint reports whether the match can continue after the node has stopped. If the
// slot does not answer, the previous checkpoint remains, as after a crash.
func (l *loop) storeLastCheckpoint() bool {
	l.awaitUpdate() // the parts of two checkpoints must not mix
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
