package authoritative

import (
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/match"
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
	// savedBy is the code that has saved the state from which this loop resumed.
	savedBy          Code
	refusedStrangers bool // the last result of refusesStrangers

	record      // the match's current record, without the checkpoint
	handler     Handler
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
		inbox: inbox{wake: make(chan struct{}, 1), countMax: int64(h.InputsMax)}, players: players{
			present: map[grid.SessionID]Player{}, expected: map[grid.SessionID]arrival{},
			kicked: map[grid.SessionID]Player{}, replaced: map[grid.SessionID]bool{},
			displaced: map[grid.SessionID]Player{}},
		sharing: sharing{paced: map[grid.SessionID]bool{}},
		absences: absences{awaySince: map[grid.SessionID]int64{},
			applied: map[grid.SessionID]Applicant{}}}
}

// run calls begin to initialize the match. It then runs ticks and serves requests until the match
// ends or moves to another node.
func (l *loop) run(begin func(*loop) error) {
	defer l.releaseCode()
	defer l.close()
	l.guarded(func() {
		if l.endErr = begin(l); l.endErr != nil {
			return
		}
		l.lastLeased = l.host.Clock.Micros()
		l.phase = l.host.phases.assign(l.Rate, l.lastLeased)
		l.due = l.nextDue(l.lastLeased)
		l.startSharing()
		l.noteLoad(0)
		timer := l.host.Clock.AfterFunc(0, l.inbox.wakeUp)
		defer timer.Stop()
		for l.endErr == nil {
			<-l.inbox.wake
			timer.Reset(l.step())
		}
		if errors.Is(l.endErr, ErrOver) {
			l.share(l.host.Clock.Micros())
		}
	})
	l.retryJoins()
	l.host.load.Add(-l.load)
	if !errors.Is(l.endErr, errNotOwner) {
		l.end()
	}
}

// guarded calls f and recovers from a panic, so that a bug ends one match instead of the node.
func (l *loop) guarded(f func()) {
	defer func() {
		if cause := recover(); cause != nil {
			l.endErr = fmt.Errorf("panic in match loop: %v\n%s", cause, debug.Stack())
		}
	}()
	f()
}

func (l *loop) period() int64 { return time.Second.Microseconds() / int64(l.Rate) }

// step serves the match's pending requests, and runs a tick if one is due. It returns how long to
// wait before calling step again.
func (l *loop) step() time.Duration {
	news, requests := l.inbox.take()
	l.changed = l.changed || news&streamChanged != 0
	l.stopping = l.stopping || news&nodeStops != 0
	if news&saved != 0 {
		l.noteSaved()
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
	leased := l.ready()
	now := l.host.Clock.Micros()
	switch {
	case l.endErr != nil:
	case leased && l.stopping:
		l.stop()
	case leased:
		l.checkGrace(now)
		if l.lastLeased = now; now >= l.due && l.endErr == nil {
			now = l.doTick(now)
		}
		l.reseatIfAlone(now)
		l.update(now)
	case now-l.lastLeased > pausedMax.Microseconds() || l.host.ctx.Err() != nil ||
		l.claimed != 0 && now-l.claimed > unreachableMax.Microseconds():
		l.endErr, l.rescan = errNotOwner, true
	default:
		l.due = now + retryDelay.Microseconds()
	}
	// Join attempts are queued, and the session that held them up has joined during the tick. Serve
	// the next attempt without delay.
	if len(l.waiting) > 0 && l.arriving == 0 {
		return 0
	}
	return time.Duration(l.due-now) * time.Microsecond
}

// serve runs a request, or rejects it if the match has ended or is not running on this node.
func (l *loop) serve(r request) {
	if l.endErr == nil && (r.handsOver || l.ready()) {
		r.done(r.do(l))
	} else if errors.Is(l.endErr, errNotOwner) || l.endErr == nil {
		r.done(nil, errElsewhere)
	} else {
		r.refuse(errNotFound, l.final())
	}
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
	now, period := l.host.Clock.Micros(), l.period()
	if l.due = l.nextDue(l.due); l.due < now {
		missed := (now - l.due) / period
		l.host.lateness.RecordMany(uint64(now-l.due), uint64(missed))
		l.due += missed * period
	}
	if l.noteLoad(now - began); now-began > period {
		l.host.slow.Add(1)
		// A handler can stay slow for hours, so log only the 1st, 2nd, 4th, 8th… slow tick.
		if l.slow++; l.slow&(l.slow-1) == 0 {
			l.host.Log.Warn("match handler exceeded the tick interval",
				"module", l.Module, "match", match.Name(l.ID), "times", l.slow,
				"took", time.Duration(now-began)*time.Microsecond, "ticks_a_second", l.Rate)
		}
	}
	return now
}

// advance calls the handler for the tick at the given time, in µs.
func (l *loop) advance(at int64) {
	inputs := l.takeInputs()
	if len(inputs) > 0 {
		l.noteBegun()
	}
	if l.endErr == nil {
		l.endErr = l.handler.Loop(l.tick, inputs)
	}
	l.tick++
	if l.endErr == nil && l.isShareDue() {
		l.share(at)
	}
}

// endIfEmpty ends a match that has had no players for Options.EmptyTime. Like Nakama, it counts
// ticks and does not call the handler. The count starts again when the match moves, and for a
// match from startup also after a closure.
func (l *loop) endIfEmpty() {
	l.emptyTicks++
	if len(l.present)+len(l.expected) > 0 || isFromStartup(l.ID) && l.host.isGameClosed() {
		l.emptyTicks = 0
	}
	limit := l.host.EmptyTime
	if limit == 0 && l.lobby != "" { // players can create such matches
		limit = emptyLobbyMatchMax
	}
	if l.endErr == nil && limit > 0 && l.emptyTicks >= int64(limit.Seconds()*float64(l.Rate)) {
		l.host.Log.Info("ending a match that was empty for match_empty_timeout",
			"module", l.Module, "match", match.Name(l.ID))
		l.endErr = ErrOver
	}
}

// noteLoad adds a tick's duration, in µs, to the moving average of the host's load.
func (l *loop) noteLoad(took int64) {
	const overhead, window = 20, 8 // overhead per tick in µs; averaging window in ticks
	change := (min(took, l.period())+overhead)*int64(l.Rate) - l.load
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
		if _, joined := l.present[in.Session]; joined && l.hub != nil && share.Reserved(in.OpCode) {
			l.hub.Receive(in.Session, in.OpCode, in.Data)
		} else if joined {
			l.messages = append(l.messages, in)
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

func (l *loop) signal(data string) ([]byte, error) {
	answer, err := l.handler.Signal(l.tick, data)
	if l.endErr = err; err != nil && !errors.Is(err, ErrOver) {
		return nil, fault.New(fault.FailedPrecondition, "the match has failed: %s",
			fault.Of(err).Message)
	}
	return []byte(answer), checkSize("an answer", len(answer), grid.DataBytesCeiling)
}
