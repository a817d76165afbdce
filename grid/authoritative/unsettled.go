package authoritative

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// The limits of unsettled matches. Beyond them, a match is logged and discarded.
const (
	UnsettledPerNodeMax = 10_000             // unsettled matches on one node
	UnsettledTimeMax    = 7 * 24 * time.Hour // how long a match stays unsettled
)

// operatorTime is the least that an operator gets, as after a long stop or a jump of the clock.
const operatorTime = 24 * time.Hour

// Unsettled describes a match whose Ended has failed EndedAttemptsMax times.
type Unsettled struct {
	ID      grid.ID
	Module  string
	Version uint64 // of the modules that have run it, or 0
	Reason  string // the argument of Ended
	EndedAt time.Time
	Error   string // of the latest attempt
}

// Unsettled iterates over this node's unsettled matches, in no particular order.
func (h *Host) Unsettled(yield func(Unsettled) bool) {
	h.loops.Range(func(_, l any) bool {
		u := l.(*loop).unsettled.Load()
		return u == nil || yield(*u)
	})
}

// Settle runs the Ended of an unsettled match once more, with the active version of the modules.
// Its earlier writes are not repeated. If it fails, the match stays unsettled.
func Settle(ctx context.Context, hosts grid.Matches, id grid.ID) error {
	return askAfterEnd(ctx, hosts, id, askSettle)
}

// Discard deletes an unsettled match without running its Ended again.
func Discard(ctx context.Context, hosts grid.Matches, id grid.ID) error {
	return askAfterEnd(ctx, hosts, id, askDiscard)
}

func askAfterEnd(ctx context.Context, hosts grid.Matches, id grid.ID, what byte) error {
	if hosts == nil {
		return errNoHosts
	}
	_, err := hosts.Ask(ctx, id, newMessage(what, id, 0))
	return err
}

var errRunning = fault.New(fault.FailedPrecondition, "the match is still running")

// keepUnsettled waits for an operator.
func (l *loop) keepUnsettled(s *step) {
	count := l.host.unsettled.Add(1)
	defer l.host.unsettled.Add(-1)
	l.dropHandler()
	if count <= UnsettledPerNodeMax {
		l.describeUnsettled(s)
		l.log().Error("a match is unsettled, because its ended keeps failing; "+
			"see 'throng admin match list --unsettled'", "error", s.failure)
		age := time.Duration(max(l.host.Clock.Micros()-s.at, 0)) * time.Microsecond
		if !l.awaitOperator(s, max(UnsettledTimeMax-age, operatorTime)) {
			return
		}
	}
	l.log().Error("an unsettled match is discarded, because it is too old or there are too many",
		"error", s.failure)
	_ = l.remove(&change{record: l.record})
}

func (l *loop) describeUnsettled(s *step) {
	l.unsettled.Store(&Unsettled{ID: l.ID, Module: l.Module, Version: l.savedBy.Version,
		Reason: l.endReason(), EndedAt: time.UnixMicro(s.at), Error: s.failure})
}

// awaitOperator serves the requests about a match that has ended, for up to the given time. It
// reports whether the match is still this loop's to settle.
func (l *loop) awaitOperator(s *step, d time.Duration) bool {
	expiry := clock.NewAlarm(l.host.Clock, d)
	defer expiry.Stop()
	for {
		news, requests := l.inbox.take()
		if !l.serveOperator(s, requests) {
			return false
		}
		l.stopping = l.stopping || news&nodeStops != 0
		if l.mustStopSettling(news) {
			l.rescan = true
			return false
		}
		select {
		case <-l.inbox.wake:
		case <-expiry.C:
			return true
		}
	}
}

// mustStopSettling reports whether the match's next host must continue. It reads the slot only
// after a change of leader.
func (l *loop) mustStopSettling(news notices) bool {
	if l.stopping {
		return true
	}
	return news&leadChanged != 0 && l.hasLostRecord()
}

// hasLostRecord reports whether another node hosts the match, or may do so.
func (l *loop) hasLostRecord() bool {
	if !l.leads() {
		return true
	}
	stored, found, err := l.readRecord()
	return err != nil || !found || stored.epoch != l.epoch
}

// serveOperator reports whether the match remains.
func (l *loop) serveOperator(s *step, requests []request) (remains bool) {
	remains = true
	for _, r := range requests {
		var reply []byte
		var err error
		switch {
		case !remains:
			err = errElsewhere
		case r.afterEnd == askState:
			reply, err = l.inspectLastState()
		case r.afterEnd == askSettle:
			remains, err = l.settleForOperator(s)
		default:
			l.log().Warn("an operator has discarded an unsettled match", "error", s.failure)
			remains = false
			err = l.removeForOperator()
		}
		r.done(reply, err)
	}
	return remains
}

func (l *loop) settleForOperator(s *step) (remains bool, _ error) {
	l.dropHandler()
	l.usesActiveCode = true
	err := l.tryEnded(s)
	l.dropHandler()
	l.usesActiveCode = false
	switch {
	case err == nil:
		l.log().Info("an operator has settled a match")
		return false, l.removeForOperator()
	case errors.Is(err, errNotOwner):
		return false, errElsewhere
	}
	if l.unsettled.Load() != nil {
		l.describeUnsettled(s)
	}
	return true, fault.New(fault.FailedPrecondition, "ended has failed again: %s", s.failure)
}

// removeForOperator makes the request go to the match's next host if it fails.
func (l *loop) removeForOperator() error {
	if l.remove(&change{record: l.record}) != nil {
		return errElsewhere
	}
	l.unsettled.Store(nil)
	return nil
}

func (l *loop) inspectLastState() ([]byte, error) {
	defer l.dropHandler()
	if err := guard(l.reload); err != nil {
		return nil, err
	}
	return l.inspect()
}
