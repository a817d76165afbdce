package host

import (
	"errors"
	"time"

	"github.com/thronggrid/throng/durable/snapshot"
	"github.com/thronggrid/throng/shard/internal/chans"
)

// Snapshots and the log are read only at a start and for a new replica, which is when the cluster
// can least afford damage. They are therefore also read in the background.

const (
	// A file is read again after the time that it would take at scrubRate bytes per second, within
	// these bounds. Small files are so checked often, and large ones cost little.
	scrubRate     = 16 << 10
	scrubPauseMin = time.Minute
	scrubPauseMax = 24 * time.Hour
)

// logItem stands for the log among the numbers of the groups.
const logItem = -1

// scrubber verifies the snapshots and the log. The goroutine of Host.swapIdle owns it.
type scrubber struct {
	h    *Host
	last map[int]int64 // when each item was last verified or first seen, in µs
}

func (s *scrubber) sweep() {
	h := s.h
	pause := newTimeSlices(h.clock, h.stop).pause
	var logBytes int64
	for _, g := range *h.roster.Load() {
		logBytes += g.log.Bytes()
		newest, _ := g.snapshots.List() // a failed store has stopped the node
		switch {
		case g.snapshots.Damage() != nil: // the last attempt has failed, or was already running
			g.fsm.askSnapshot()
		case len(newest) > 0 && s.isDue(g.number, newest[0].Size):
			_ = g.snapshots.Verify(pause) // it reports damage to replaceSnapshot
		}
	}
	if !s.isDue(logItem, logBytes) {
		return
	}
	err := h.db.Scrub(pause)
	switch {
	case chans.Closed(h.stop):
	case err == nil:
		h.logDamage.Store(nil)
	case h.logDamage.Swap(&err) == nil:
		h.options.Logger.Error("the log is damaged", "error", err)
	}
}

func (s *scrubber) isDue(item int, bytes int64) bool {
	now := s.h.clock.Micros()
	last, isKnown := s.last[item]
	if !isKnown || last > now { // it has just been loaded, or the clock was set back
		s.last[item] = now
		return false
	}
	pause := min(max(time.Duration(bytes/scrubRate)*time.Second, scrubPauseMin), scrubPauseMax)
	if now-last < pause.Microseconds() {
		return false
	}
	s.last[item] = now
	return true
}

// replaceSnapshot writes the state of a running replica in place of its damaged snapshot.
func (h *Host) replaceSnapshot(group int, damage error) {
	if g := h.Group(group); g != nil {
		h.options.Logger.Warn("replacing a damaged snapshot from memory", "error", damage)
		g.fsm.askSnapshot()
	}
}

// IsSnapshotDamage reports whether Start has failed because of a damaged or missing snapshot.
func IsSnapshotDamage(err error) bool {
	_, is := errors.AsType[*snapshot.CorruptionError](err)
	return is
}

// SnapshotDamage returns why the snapshot of a running replica is yet to be replaced, or nil.
func (h *Host) SnapshotDamage(group int) error {
	if g := h.Group(group); g != nil {
		return g.snapshots.Damage()
	}
	return nil
}

// LogDamage returns the damage that the last scrub of the log has found, or nil.
func (h *Host) LogDamage() error {
	if err := h.logDamage.Load(); err != nil {
		return *err
	}
	return nil
}
