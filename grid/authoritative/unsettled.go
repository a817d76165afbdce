package authoritative

import (
	"context"
	"errors"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
)

// UnsettledPerNodeMax is the number of unsettled matches at which a node refuses to create matches.
// The matches that are already running may exceed it.
const UnsettledPerNodeMax = 10_000

// checkUnsettled returns an error if the node is at UnsettledPerNodeMax.
func (h *Host) checkUnsettled() error {
	if h.unsettled.Load() < UnsettledPerNodeMax {
		return nil
	}
	return fault.New(fault.ResourceExhausted, "the node has reached the limit of %d unsettled "+
		"matches: an operator must retry or discard them with 'throng admin unsettled'",
		UnsettledPerNodeMax)
}

// Unsettled describes a match whose Ended has failed job.AttemptsMax times.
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
		u := l.(*loop).settler.unsettled.Load()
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

// keepUnsettled waits for an operator, without a time limit.
func (x *settler) keepUnsettled(s *step) {
	l := x.l
	l.host.unsettled.Add(1)
	defer l.host.unsettled.Add(-1)
	l.code.dropHandler()
	x.describeUnsettled(s)
	l.log().Error("a match is unsettled, because its ended keeps failing or was restored; "+
		"see 'throng admin unsettled list'", "error", s.failure)
	for x.awaitOperator(s, 24*time.Hour) {
	}
}

func (x *settler) describeUnsettled(s *step) {
	l := x.l
	x.unsettled.Store(&Unsettled{ID: l.record.ID, Module: l.record.Module,
		Version: l.code.savedBy.Version,
		Reason:  x.endReason(), EndedAt: time.UnixMicro(s.at), Error: s.failure})
}

// awaitOperator serves the requests about a match that has ended, for up to the given time. It
// reports whether the match is still this loop's to settle.
func (x *settler) awaitOperator(s *step, d time.Duration) bool {
	l := x.l
	expiry := clock.NewAlarm(l.host.Clock, d)
	defer expiry.Stop()
	for {
		news, requests := l.inbox.take()
		if !x.serveOperator(s, requests) {
			return false
		}
		l.stopping = l.stopping || news&nodeStops != 0
		if x.mustStopSettling(news) {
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
func (x *settler) mustStopSettling(news notices) bool {
	if x.l.stopping {
		return true
	}
	return news&leadChanged != 0 && x.l.lease.hasLostRecord()
}

// serveOperator reports whether the match remains.
func (x *settler) serveOperator(s *step, requests []request) (remains bool) {
	remains = true
	for _, r := range requests {
		var reply []byte
		var err error
		switch {
		case !remains:
			err = errElsewhere
		case r.afterEnd == askState:
			reply, err = x.inspectLastState()
		case r.afterEnd == askSettle:
			remains, err = x.settleForOperator(s)
		default:
			x.l.log().Warn("an operator has discarded an unsettled match", "error", s.failure)
			remains = false
			err = x.removeForOperator()
		}
		r.done(reply, err)
	}
	return remains
}

func (x *settler) settleForOperator(s *step) (remains bool, _ error) {
	l := x.l
	l.code.dropHandler()
	l.code.usesActive = true
	err := x.tryEnded(s)
	l.code.dropHandler()
	l.code.usesActive = false
	switch {
	case err == nil:
		l.log().Info("an operator has settled a match")
		return false, x.removeForOperator()
	case errors.Is(err, errNotOwner):
		return false, errElsewhere
	}
	if x.unsettled.Load() != nil {
		x.describeUnsettled(s)
	}
	return true, fault.New(fault.FailedPrecondition, "ended has failed again: %s", s.failure)
}

// removeForOperator makes the request go to the match's next host if it fails.
func (x *settler) removeForOperator() error {
	if x.remove(&change{record: x.l.record}) != nil {
		return errElsewhere
	}
	x.unsettled.Store(nil)
	return nil
}

func (x *settler) inspectLastState() ([]byte, error) {
	l := x.l
	defer l.code.dropHandler()
	if err := guard(l.steps.reload); err != nil {
		return nil, err
	}
	return l.inspect()
}
