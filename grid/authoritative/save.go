package authoritative

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/directory"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/pack"
)

// saving is how a loop keeps its record up to date: by one command at a time, for which no tick
// waits.
type saving struct {
	told   directory.Entry // what the slot has, or is about to
	kicked []Player        // of whom it has not been told
	every  time.Duration   // between two checkpoints; 0: there are none
	last   int64           // when the last one was made
	failed int             // checkpoints

	outcome chan error // of the command under way; nil: there is none
}

// command sends a change to the slot until that has decided, or the node stops.
func (h *Host) command(kind grid.Kind, c *change) ([]byte, error) {
	body, slot := c.append(nil), grid.SlotOf(match.Key(c.ID))
	for {
		ctx, cancel := context.WithTimeout(h.ctx, askMax)
		reply, err := h.slots().Repeat(ctx, slot, kind, body)
		cancel()
		if err == nil {
			return reply, nil
		}
		e := fault.Of(err)
		passes := e.Unknown || e.Code == fault.Unavailable || e.Retry > 0 && kind != kindStart
		if !passes || !h.pause(h.ctx, max(againIn, e.Retry)) {
			return nil, err
		}
	}
}

// create begins a new match.
func (l *loop) create(params []byte) (err error) {
	if l.handler, err = l.host.Open(l.Module, l.ID, l); err != nil {
		return err
	}
	s, err := l.handler.Init(params)
	if err != nil {
		return err
	}
	l.Rate, l.Label, l.every = s.Rate, s.Label, s.Checkpoint
	l.told, l.last = l.Entry, l.host.Clock.Micros()
	c := change{record: l.record}
	if l.every > 0 {
		if c.checkpoint, err = l.save(); err != nil {
			return err
		}
	}
	if _, err = l.host.command(kindStart, &c); fault.CodeOf(err) == fault.FailedPrecondition {
		l.deposed = true // it was created by a leader whose answer was lost
		return errElsewhere
	}
	return err
}

// update begins to tell the slot what it does not know, unless a command is under way.
func (l *loop) update(now int64) {
	due := l.every > 0 && now-l.last >= l.every.Microseconds()
	if l.outcome != nil || l.over != nil || !due && l.told == l.Entry && len(l.kicked) == 0 {
		return
	}
	c, outcome := l.next(due, now), make(chan error, 1)
	l.outcome = outcome
	l.host.done.Go(func() {
		_, err := l.host.command(kindUpdate, c)
		outcome <- err
		l.inbox.note(saved)
	})
}

// next returns the next change, with a checkpoint or without.
func (l *loop) next(checkpoint bool, now int64) *change {
	l.version++
	c := &change{l.record, l.kicked}
	if l.told, l.kicked = l.Entry, nil; !checkpoint {
		return c
	}
	var err error
	l.last = now
	if c.checkpoint, err = l.save(); err != nil {
		if l.failed++; l.failed&(l.failed-1) == 0 {
			l.host.Log.Error("a match has no new checkpoint", "module", l.Module,
				"match", match.Name(l.ID), "error", err, "times", l.failed)
		}
	}
	return c
}

// noteSaved takes the outcome of an update.
func (l *loop) noteSaved() {
	code := fault.CodeOf(<-l.outcome)
	if l.outcome = nil; code == fault.FailedPrecondition || code == fault.NotFound {
		l.over, l.deposed = errGone, true
	}
}

// save returns all that another loop needs to go on: [tick, label, µs between checkpoints,
// [player, …], state].
func (l *loop) save() ([]byte, error) {
	state, err := l.handler.Save()
	if err = cmp.Or(err, tooLong("a state", len(state), StateBytesMax)); err != nil {
		return nil, err
	}
	b := pack.AppendString(pack.AppendInt(pack.AppendArray(nil, 5), l.tick), l.Label)
	b = appendPlayers(pack.AppendInt(b, l.every.Microseconds()), sorted(l.present))
	return pack.AppendBytes(b, state), nil
}

// stop ends the loop of a node that stops while it leads.
func (l *loop) stop() {
	if l.every == 0 {
		l.over = cmp.Or(l.handler.Terminate(l.tick), ErrOver)
		return
	}
	_, _ = l.host.command(kindUpdate, l.next(true, 0)) // else the one before counts
	l.over = errGone
}

// end removes the record, and takes all off the stream.
func (l *loop) end() {
	if !errors.Is(l.over, ErrOver) {
		l.host.failed.Add(1)
		l.host.Log.Error("a match has failed, and ends", "module", l.Module,
			"match", match.Name(l.ID), "tick", l.tick, "error", l.over)
	}
	l.inbox.close()
	there, _ := l.onStream() // who is missed stays on a stream on which nothing happens
	for session, a := range l.expected {
		there[session] = a.Player
	}
	_, _ = l.host.command(kindEnd, &change{l.record, sorted(there)}) // else the next leader does
}
