package authoritative

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/share"
)

// loop runs one authoritative match. Only the match's goroutine may access its fields, except for
// inbox.
type loop struct {
	host  *Host
	key   []byte
	slot  grid.Slot
	inbox inbox

	origin atomic.Pointer[Origin] // nil unless SetOrigin was called
	// savedBy is the code that has saved the state from which the handler resumes.
	savedBy          Code
	usesActiveCode   bool // an operator's attempt at Ended ignores savedBy
	refusedStrangers bool // the last result of refusesStrangers

	isOutOfSight atomic.Bool               // the match has ended, and is being settled
	unsettled    atomic.Pointer[Unsettled] // nil unless it waits for an operator

	record      // the match's current record, without the checkpoint
	handler     Handler
	rules       Rules
	pinned      Pinned // the handler, if its match cannot move
	endsAt      int64  // when a match that has been warned must end
	created     int64  // when this host created the match, or 0
	endErr      error  // why the match ended, or nil while it runs
	result      string // what the players are told when the match ends
	unconfirmed bool   // ownership of the match must be rechecked, as the leader may have changed
	stopping    bool   // the node is stopping
	// on exit, make the host look for matches to take over, as it may own this one
	rescan bool
	players
	absences
	seating
	joinQueue
	saveState
	sharing
	sleeping
	matchClock
	calls
	steps
	held []output // see durable.go

	tick       int64
	due        int64 // time of the next tick, in µs
	phase      int64 // ticks are due at whole intervals from this time
	heavy      bool  // it has left the phase that it was assigned
	lastLeased int64 // when the node last held the leader lease
	claimed    int64 // time at which a takeover by another node was detected, or 0
	load       int64 // estimated µs of work per second, included in Host.load
	emptyTicks int64 // ticks in a row without players
	slow       int   // how many ticks took too long
	inputs     inputs
	messages   []Input
	effects    grid.Effects
}

// errNotOwner stops the local loop because this node no longer owns the match. It does not end the
// match.
var errNotOwner = errors.New("this node no longer owns the match")

func newLoop(h *Host, r record) *loop {
	key := match.Key(r.ID)
	return &loop{host: h, key: key, slot: grid.SlotOf(key), record: r,
		inbox:   inbox{wake: make(chan struct{}, 1), countMax: int64(h.InputsMax)},
		present: map[grid.SessionID]Player{}, expected: map[grid.SessionID]arrival{},
		kicked: map[grid.SessionID]Player{}, replaced: map[grid.SessionID]bool{},
		displaced: map[grid.SessionID]Player{},
		paced:     map[grid.SessionID]bool{},
		awaySince: map[grid.SessionID]int64{},
		applied:   map[grid.SessionID]Applicant{}}
}

// run calls begin to initialize the match. It then runs ticks and serves requests until the match
// ends or moves to another node.
func (l *loop) run(begin func(*loop) error) {
	defer l.close()
	l.endErr = guard(func() error {
		if err := begin(l); err != nil {
			return err
		}
		l.play()
		return l.endErr
	})
	l.retryJoins()
	l.host.load.Add(-l.load)
	if l.isOver() {
		l.sendAnswers() // before end takes their recipients off the stream
		l.end()
	}
	l.releaseHeld(errUnsaved) // last, because end may still store the state and send the output
}

// play runs a match that has been created or restored, until it sets endErr.
func (l *loop) play() {
	now := l.host.Clock.Micros()
	l.lastLeased = now
	l.tickedAt = now
	l.mustTick = true
	l.phase = l.host.phases.assign(l.Rate, now)
	l.due = l.nextDue(now)
	l.inbox.setWakesForInputs(l.rules.Sleeps)
	l.startSharing()
	l.noteLoad(0, l.period())
	alarm := clock.NewAlarm(l.host.Clock, 0)
	defer alarm.Stop()
	for l.endErr == nil {
		select {
		case <-l.inbox.wake:
		case <-alarm.C:
		}
		alarm.Reset(l.work())
	}
	if errors.Is(l.endErr, ErrOver) {
		l.share(l.host.Clock.Micros())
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

func (l *loop) log() *slog.Logger {
	return l.host.Log.With("module", l.Module, "match", match.Name(l.ID))
}

// isLogged picks the 1st, 2nd, 4th, 8th… time of a problem that can last for hours.
func isLogged(times int) bool { return times&(times-1) == 0 }

func (l *loop) period() int64 { return time.Second.Microseconds() / int64(l.Rate) }

// work serves the match's pending requests, and runs a tick if one is due. It returns how long to
// wait before calling work again.
func (l *loop) work() time.Duration {
	l.serveInbox()
	leased := l.ready()
	now := l.host.Clock.Micros()
	switch {
	case l.endErr != nil:
	case leased && l.stopping:
		l.stop()
	case leased:
		now = l.workAsOwner(now)
	case l.hasWaitedInVain(now):
		l.endErr = l.giveUp()
	default:
		l.clockAt = now // the match's time stands still
		l.due = now + retryDelay.Microseconds()
		l.commit()
	}
	// Join attempts are queued, and the session that held them up has joined during the tick. Serve
	// the next attempt without delay.
	if len(l.waiting) > 0 && l.arriving == 0 {
		return 0
	}
	return time.Duration(l.due-now) * time.Microsecond
}

func (l *loop) serveInbox() {
	news, requests := l.inbox.take()
	l.changed = l.changed || news&streamChanged != 0
	l.stopping = l.stopping || news&nodeStops != 0
	if news&saved != 0 {
		l.awaitUpdate()
	}
	l.unconfirmed = l.unconfirmed || news&leadChanged != 0
	for _, r := range requests {
		if r.joiner != 0 && l.ready() {
			l.enqueue(r)
		} else {
			l.serve(r)
		}
	}
	l.serveJoins()
}

// workAsOwner ticks and saves as needed, and sets l.due. It returns the time afterwards.
func (l *loop) workAsOwner(now int64) int64 {
	l.lastLeased = now
	l.advanceClock(now)
	l.checkGrace(now)
	switch {
	case l.endErr != nil:
	case l.rules.Sleeps:
		now = l.tickIfNeeded(now)
	case now >= l.due:
		now = l.doTick(now)
	}
	l.reseatIfAlone(now)
	if l.holdsOutput() {
		l.commit()
		now = l.host.Clock.Micros()
	}
	l.update(now)
	if l.rules.Sleeps && l.endErr == nil {
		l.due = l.nextWake(now)
	}
	return now
}

// hasWaitedInVain reports whether a paused match should stop waiting for a lease or a handover.
func (l *loop) hasWaitedInVain(now int64) bool {
	wasNotAsked := l.claimed != 0 && now-l.claimed > unreachableMax.Microseconds()
	isPausedTooLong := now-l.lastLeased > pausedMax.Microseconds()
	return wasNotAsked || isPausedTooLong || l.host.ctx.Err() != nil
}

// serve runs a request, or rejects it if the match has ended or is not running on this node.
func (l *loop) serve(r request) {
	switch {
	case l.mayServe(r):
		l.answer(r)
	case !l.isOver():
		r.done(nil, errElsewhere)
	case l.hasSteps(): // the end is not stored yet
		l.inbox.postpone(r)
	default:
		r.refuse(errNotFound, l.final())
	}
}

// mayServe reports whether a request may run now. A handover needs no lease, because it comes from
// the node that has taken over the slot.
func (l *loop) mayServe(r request) bool {
	if l.endErr != nil {
		return false
	}
	return r.handsOver || l.ready()
}

// ready reports whether the handler may be called now. If so, it first delivers pending joins and
// leaves. A handler call can outlast the lease, so ready must be checked before every call.
func (l *loop) ready() bool {
	for first := true; l.endErr == nil && l.claimed == 0; first = false {
		if _, leased := l.host.Cluster.Leads(l.slot); !leased {
			l.unconfirmed = true
			return false
		}
		if l.unconfirmed && !l.confirm() {
			return false
		}
		if !l.changed || !first {
			return true
		}
		l.syncPlayers()
	}
	return false
}

// doTick runs one tick and returns the time at which it finished. Ticks missed in the meantime are
// skipped.
func (l *loop) doTick(began int64) (now int64) {
	l.host.lateness.Record(uint64(began - l.due))
	l.host.ticks.Add(1)
	l.advance(began - (began-l.due)%l.period()) // even times make interpolation smooth
	l.endIfEmpty()
	now = l.host.Clock.Micros()
	period := l.period()
	l.due = l.nextDue(l.due)
	if l.due < now {
		missed := (now - l.due) / period
		l.host.lateness.RecordMany(uint64(now-l.due), uint64(missed))
		l.due += missed * period
	}
	l.noteTick(now-began, period)
	return now
}

// noteTick records how long a tick has taken, and the time since the previous one, in µs.
func (l *loop) noteTick(took, interval int64) {
	l.noteLoad(took, interval)
	if took <= l.period() {
		return
	}
	l.host.slow.Add(1)
	l.slow++
	if isLogged(l.slow) {
		l.log().Warn("match handler exceeded the tick interval", "times", l.slow,
			"took", time.Duration(took)*time.Microsecond, "ticks_a_second", l.Rate)
	}
}

// advance runs the tick at the given time, in µs.
func (l *loop) advance(at int64) {
	inputs := l.takeInputs()
	if len(inputs) > 0 {
		l.noteBegun()
	}
	if len(inputs) > 0 || at >= l.handlerDue() {
		l.mustTick = false
		l.deliver(callback{kind: tickCallback, inputs: inputs})
	}
	l.tick++
	if l.endErr == nil && l.isShareDue(at) {
		l.share(at)
	}
	if l.endErr == nil {
		l.sendAnswers()
	}
}

// endIfEmpty ends a match that has had no players for Options.EmptyTime. Like Nakama, it counts
// ticks and does not call the handler. The count starts again when the match moves, and for a
// match from startup also after a closure. Package defined usually ends an empty match sooner.
func (l *loop) endIfEmpty() {
	l.emptyTicks++
	hasPlayers := len(l.present)+len(l.expected) > 0
	if hasPlayers || l.awaitsReopening() {
		l.emptyTicks = 0
	}
	limit := l.host.EmptyTime
	if limit == 0 && l.lobby != "" { // players can create such matches
		limit = emptyLobbyMatchMax
	}
	isEmptyTooLong := limit > 0 && l.emptyTicks >= int64(limit.Seconds()*float64(l.Rate))
	if l.endErr == nil && isEmptyTooLong {
		l.log().Info("ending a match that was empty for match_empty_timeout")
		l.endErr = ErrOver
	}
}

// awaitsReopening reports whether the match is from startup, and a closure keeps its players out.
func (l *loop) awaitsReopening() bool { return isFromStartup(l.ID) && l.host.isGameClosed() }

// noteLoad adds a tick to the moving average of the host's load; see noteTick.
func (l *loop) noteLoad(took, interval int64) {
	const (
		overhead = 20 // estimated µs that a tick costs besides its measured time
		window   = 8  // in ticks; a longer one is steadier, but Place learns of new load later
	)
	change := (min(took, interval)+overhead)*time.Second.Microseconds()/interval - l.load
	if l.load > 0 {
		change /= window
	}
	l.load += change
	l.host.load.Add(change)
}

// takeInputs returns the player inputs for this tick. Inputs from a session that is still joining
// are requeued.
func (l *loop) takeInputs() []Input {
	l.inputs = l.inbox.swap(l.inputs)
	l.messages = l.messages[:0]
	l.reportOverflows()
	if len(l.inputs.came) > 0 && len(l.expected) > 0 {
		l.syncPlayers() // a session may have joined just before its data arrived
	}
	var early inputs
	for in, event := range l.inputs.all {
		if _, kicked := l.kicked[in.Session]; kicked {
			continue
		}
		if _, joined := l.present[in.Session]; joined {
			l.receive(&in)
		} else if _, comes := l.expected[in.Session]; comes {
			early.add(event, in.Came)
		} else {
			l.host.dropped.Add(1)
		}
	}
	if len(early.came) > 0 {
		l.host.dropped.Add(l.inbox.putBack(early))
	}
	return l.messages
}

// receive adds a player's input to this tick's messages, unless the loop handles it itself.
func (l *loop) receive(in *Input) {
	switch {
	case l.hub != nil && share.Reserved(in.OpCode):
		l.hub.Receive(in.Session, in.OpCode, in.Data)
	case l.rules.Answers && in.OpCode == named.OpCall:
		if l.admitCall(in) {
			l.messages = append(l.messages, *in)
		}
	default:
		l.messages = append(l.messages, *in)
	}
}

func (l *loop) signal(data string) ([]byte, error) {
	answer := l.deliver(callback{kind: signalCallback, text: data})
	if l.endErr != nil && !errors.Is(l.endErr, ErrOver) {
		return nil, fault.New(fault.FailedPrecondition, "the match has failed: %s",
			fault.Of(l.endErr).Message)
	}
	return []byte(answer), checkSize("an answer", len(answer), grid.DataBytesCeiling)
}
