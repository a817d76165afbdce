package authoritative

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/match"
)

// loop runs one authoritative match. It decides what runs when, and leaves each job to a part that
// owns the state for it. Only the match's goroutine may use it, except where a part says otherwise.
type loop struct {
	host  *Host
	key   []byte
	slot  grid.Slot
	inbox inbox

	isSaved atomic.Bool // it runs with checkpoints; any goroutine may read this

	record   record // the match's current record, without the checkpoint
	handler  Handler
	rules    Rules
	roster   *roster.Roster
	tick     int64
	result   string // what the players are told when the match ends
	endErr   error  // why the match ended, or nil while it runs
	stopping bool   // the node is stopping
	rescan   bool   // on exit, make the host look for matches to take over, as it may own this one

	// Who is in the match.
	joins      joins
	attendance attendance
	offer      offer
	reseater   reseater
	vacancy    vacancy

	// The game.
	code     code
	clock    matchClock
	ticker   ticker
	calls    calls
	signals  signals
	sharing  sharing
	output   output
	deadline deadline

	// What outlasts this node.
	lease   lease
	keeper  keeper
	steps   steps
	tasks   tasks
	settler settler
	past    past
}

// errNotOwner stops the local loop because this node no longer owns the match. It does not end the
// match.
var errNotOwner = errors.New("this node no longer owns the match")

func newLoop(h *Host, r record) *loop {
	key := match.Key(r.ID)
	l := &loop{host: h, key: key, slot: grid.SlotOf(key), record: r, roster: roster.New()}
	hasRunBefore := r.Rate > 0
	l.inbox = inbox{wake: make(chan struct{}, 1), countMax: int64(h.InputsMax),
		isDelayed: hasRunBefore}
	l.clock = matchClock{source: h.Clock}
	l.joins.l = l
	l.attendance.l = l
	l.offer.l = l
	l.reseater.l = l
	l.vacancy.l = l
	l.code.l = l
	l.ticker.l = l
	l.sharing.l = l
	l.output.l = l
	l.deadline.l = l
	l.lease.l = l
	l.keeper.l = l
	l.steps.l = l
	l.settler.l = l
	l.past.l = l
	return l
}

// run calls begin to initialize the match. It then runs ticks and serves requests until the match
// ends or moves to another node.
func (l *loop) run(begin func(*loop) error) {
	defer l.deadline.unpin()
	defer l.code.dropHandler()
	l.endErr = guard(func() error {
		if err := begin(l); err != nil {
			return err
		}
		l.play()
		return l.endErr
	})
	l.joins.retry()
	l.offer.unsaved.take().answer(errNotOwner)
	l.vacancy.leaveWaitingList()
	l.host.load.Add(-l.ticker.load)
	if l.isOver() {
		l.sendAnswers() // before end takes their recipients off the stream
		l.settler.end()
	} else {
		l.inbox.evacuate(l.host.newReturner())
	}
	l.output.release(errUnsaved) // last, because end may still store the state and send the output
	if !l.isOver() && l.inbox.hasFinal() {
		l.inbox.close(errElsewhere)
		l.lease.awaitHandOver()
	}
}

// play runs a match that has been created or restored, until it sets endErr.
func (l *loop) play() {
	now := l.host.Clock.Micros()
	l.lease.lastHeld = now
	l.isSaved.Store(l.keeper.interval > 0)
	l.ticker.start(now)
	l.sharing.start()
	alarm := clock.NewAlarm(l.host.Clock, 0)
	defer alarm.Stop()
	for l.endErr == nil {
		select {
		case <-l.inbox.wake:
		case <-alarm.C:
		}
		alarm.Reset(l.work())
	}
	if errors.Is(l.endErr, ErrOver) && l.handler != nil {
		l.sharing.share(l.host.Clock.Micros())
	}
}

// guard calls f and recovers from a panic, so that a bug ends one match instead of the node.
func guard(f func() error) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic in match loop: %v\n%s", cause, debug.Stack())
		}
	}()
	return f()
}

// isOver reports whether the match has ended, as opposed to running here or elsewhere.
func (l *loop) isOver() bool { return l.endErr != nil && !errors.Is(l.endErr, errNotOwner) }

func (l *loop) hasFailed() bool { return l.isOver() && !errors.Is(l.endErr, ErrOver) }

func (l *loop) log() *slog.Logger {
	return l.host.Log.With("module", l.record.Module, "match", match.Name(l.record.ID))
}

// isLogged picks the 1st, 2nd, 4th, 8th… time of a problem that can last for hours.
func isLogged(times int) bool { return times&(times-1) == 0 }

// work serves the match's pending requests, and runs a tick if one is due. It returns how long to
// wait before calling work again.
func (l *loop) work() time.Duration {
	l.serveInbox()
	leased := l.ready()
	now := l.host.Clock.Micros()
	switch {
	case l.endErr != nil:
	case leased && l.stopping:
		l.stop(now)
	case leased:
		now = l.workAsOwner(now)
	case l.lease.wasNotAsked(now):
		l.lease.dropOvertakenInputs()
		l.endErr = l.lease.giveUp()
	case l.lease.hasWaitedInVain(now):
		l.endErr = l.lease.giveUp()
	default:
		l.clock.skipTo(now)
		l.ticker.due = now + retryDelay.Microseconds()
		l.inbox.noteDelay()
		l.output.commit()
	}
	if l.joins.canContinue() { // the session that held up the others has joined during the tick
		return 0
	}
	return time.Duration(l.ticker.due-now) * time.Microsecond
}

func (l *loop) serveInbox() {
	news, requests := l.inbox.take()
	if news&streamChanged != 0 {
		l.attendance.isStale = true
	}
	if news&leadChanged != 0 {
		l.lease.unconfirmed = true
	}
	if news&saved != 0 {
		l.keeper.await()
	}
	if news&waitedTooLong != 0 {
		l.vacancy.stopWaiting()
	}
	endsWithNode := news&lastNodeStops != 0 && l.keeper.interval == 0
	if news&nodeStops != 0 || endsWithNode {
		l.stopping = true
	}
	for _, r := range requests {
		if r.joiner != 0 && l.ready() {
			l.joins.enqueue(r)
		} else {
			l.serve(r)
		}
	}
	l.joins.serveWaiting()
}

// workAsOwner ticks and saves as needed, and sets when to work next. It returns the time
// afterwards.
func (l *loop) workAsOwner(now int64) int64 {
	l.lease.lastHeld = now
	l.clock.advanceTo(now)
	l.attendance.expire(l.clock.running)
	l.deadline.check(now)
	l.code.followDeploy()
	if l.endErr == nil {
		now = l.ticker.tickIfDue(now)
	}
	l.vacancy.check()
	l.reseater.advance(now)
	if l.output.isHeld() {
		l.output.commit()
		now = l.host.Clock.Micros()
	}
	l.keeper.update(now)
	l.keeper.makeRoomForTasks()
	if l.rules.Sleeps && l.endErr == nil {
		l.ticker.due = l.nextWake(now)
	}
	return now
}

// nextWake returns when a sleeping match must tick or save, or has another deadline.
func (l *loop) nextWake(now int64) int64 {
	wake := min(l.ticker.nextTick(now), l.keeper.nextDue(), l.deadline.nextDue(),
		l.clock.whenAt(min(l.roster.Due(), l.vacancy.due)))
	if l.attendance.isStale { // the stream could not be read
		wake = min(wake, now+retryDelay.Microseconds())
	}
	return wake
}

// serve runs a request, or rejects it if the match has ended or is not running on this node. A
// handover needs no lease, because it comes from the node that has taken over the slot.
func (l *loop) serve(r request) {
	mayHandOver := r.handsOver && l.endErr == nil
	switch {
	case mayHandOver || l.ready():
		l.output.answer(r)
	case !l.isOver() && r.handsOver:
		l.inbox.postpone(r) // an interrupted step may have left the match for it
	case !l.isOver():
		r.done(nil, errElsewhere)
	case l.settler.mustStoreEnding(): // the end is not stored yet
		l.inbox.postpone(r)
	default:
		r.refuse(errNotFound, l.final())
	}
}

// ready reports whether the handler may be called now. If so, it first delivers pending joins and
// leaves. A handler call can outlast the lease, so ready must be checked before every call.
func (l *loop) ready() bool {
	if l.endErr != nil || !l.lease.isHeld() {
		return false
	}
	if !l.attendance.isStale {
		return true
	}
	l.attendance.sync()
	return l.endErr == nil && l.lease.isHeld()
}

// stop ends the loop when the node shuts down while it is still the leader.
func (l *loop) stop(now int64) {
	if l.keeper.interval > 0 && l.inbox.hasInputs() {
		l.ticker.advance(now) // no other node can take them
	}
	l.output.commit()
	if l.endErr != nil || l.lease.isClaimed() {
		return
	}
	if l.keeper.interval > 0 && l.keeper.storeLast() {
		l.endErr = errNotOwner
	} else {
		l.endErr = terminated(l.handler.Terminate(l.tick))
	}
}

func (l *loop) settings() Settings {
	return Settings{Rate: l.record.Rate, Label: l.record.Label, Checkpoint: l.keeper.interval}
}

// sendAnswers sends the answers to calls. It follows the tick's frames, so that a caller already
// sees the call's effect.
func (l *loop) sendAnswers() {
	l.calls.sendAnswers(&l.output, l.sharing.isBehind)
}
