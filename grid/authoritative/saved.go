package authoritative

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/pack"
	"github.com/thronggrid/throng/grid/script/job"
	"github.com/thronggrid/throng/grid/session"
)

// heldSeatsLevel is the feature level from which a saved match has its visitors and held seats.
const heldSeatsLevel = 8

// savedMatch is everything that another loop needs to resume a match. If it has a step, the step's
// history follows it.
//
//codec:generate append=.append decode=.decode
type savedMatch struct {
	tick              int64
	label             string
	interval          int64 // between checkpoints, in µs
	present, accepted []partyPlayer
	kicked            []Player
	state             []byte         `codec:"view"`
	away, expired     []Player       `codec:"omitempty"`
	ending            session.Ending `codec:"inline"` // has a cause if the match has ended
	attempts          string         `codec:"omitempty"`
	paced             []Player       `codec:"omitempty"`
	seats             *savedSeats    `codec:"omitempty"`
	code              Code           `codec:"inline"`
	callers           []caller       `codec:"omitempty"`
	// A sleeping match has matchClock's fields. clockAt is 0 if the match has not run since.
	passed, clockAt int64 `codec:"omitempty"`
	ends            bool  `codec:"omitempty"` // see Rules
	step            *step `codec:"omitempty"`
	// The other fields are empty below heldSeatsLevel, where only the handler saves the held seats.
	visitors []grid.ID  `codec:"omitempty"`
	held     []heldSeat `codec:"omitempty"`
	// Only a handover has these.
	inputs   []carriedInput   `codec:"omitempty"`
	messages []carriedMessage `codec:"omitempty"`
	// These are empty below plainStepsLevel.
	earlier  []byte       `codec:"omitempty,view"` // the steps between state and step
	signals  []pastSignal `codec:"omitempty"`
	taskList `codec:"inline"`
	standing `codec:"inline"`
}

// savedSeats is the part of a savedMatch that the list of present players does not imply.
//
//codec:generate append=.append decode=.decode
type savedSeats struct {
	locked   bool
	reserved []grid.ID // including the held ones
	unwanted []grid.ID
	lone     string `codec:"omitempty"` // see reseater.save
}

type heldSeat struct {
	user grid.ID
	lost grid.SessionID
}

// save encodes the match as a savedMatch.
func (l *loop) save() ([]byte, error) {
	state, err := l.steps.handlerState()
	if err != nil {
		return nil, err
	}
	return l.encode(state), nil
}

// encode returns the savedMatch for a state of the handler.
func (l *loop) encode(state []byte) []byte { return l.saved(state).append(nil) }

func (l *loop) saved(state []byte) *savedMatch {
	m := &savedMatch{tick: l.tick, label: l.record.Label,
		interval: l.keeper.interval.Microseconds(),
		state:    state, ending: session.Ending{Result: l.result}, code: l.code.current(),
		callers: l.calls.callers, ends: l.rules.Ends, step: l.steps.current,
		taskList: l.tasks.ofSavedState()}
	if m.step != nil && m.step.isPlain {
		m.earlier = l.steps.earlier.encoded
	}
	if l.host.slots().AtLevel(plainStepsLevel) {
		m.signals = l.signals.past
		m.standing = l.past.now()
	}
	m.addMembers(l)
	m.addSeats(l)
	if !l.host.slots().AtLevel(heldSeatsLevel) {
		m.visitors = nil
		m.held = nil
	}
	if l.isOver() {
		m.ending = l.ending()
	}
	if l.rules.Sleeps {
		m.passed = l.clock.passed
	}
	keepsRunning := l.endErr == nil && !l.stopping && !l.host.isDrained.Load()
	if l.rules.Sleeps && keepsRunning {
		m.clockAt = l.clock.at
	}
	return m
}

// final returns the savedMatch for a node that has claimed the match just as it ended, and must
// therefore tell the players.
func (l *loop) final() []byte {
	var all savedMatch
	all.addMembers(l)
	m := savedMatch{kicked: all.kicked, expired: all.expired, ending: l.ending(),
		taskList: l.tasks.taskList}
	return m.append(nil)
}

// encodeFailure returns a savedMatch that ends the match, for one whose state cannot be saved.
func (l *loop) encodeFailure() []byte {
	m := savedMatch{ending: session.Ending{Cause: session.Failed}, taskList: l.tasks.taskList}
	if l.rules.Ends {
		m.state = l.steps.state
		m.code = l.code.current()
		m.ends = true
	}
	isOutdated := l.steps.hasPaidSince || l.tasks.lastTask > l.tasks.saved
	if l.rules.Ends && isOutdated { // Ended could repeat a payment, so an operator must decide
		m.step = &step{kind: endedCallback, text: endReasons[session.Failed], at: l.clock.at,
			attempts: job.AttemptsMax,
			failure:  "the match has paid since its state could last be saved"}
		l.steps.prepareToStore(m.step)
	}
	if l.host.slots().AtLevel(plainStepsLevel) {
		m.standing = l.past.now()
	}
	return m.append(nil)
}

// savedAttemptsMax limits the bytes of join attempts that move with a match.
const savedAttemptsMax = 64 << 10

// addMembers adds the players' sessions. The next host finds the spectators on the stream.
func (m *savedMatch) addMembers(l *loop) {
	var attempts []byte
	mayUnseat := !l.attendance.handlesAway() // the handler then decides on the same attempt again
	isPlayer := func(x *roster.Member) bool { return x.Role == roster.Player }
	for _, x := range l.roster.Members(isPlayer) {
		p := playerOfMember(x)
		switch x.State {
		case roster.Present:
			m.present = append(m.present, withParty(p, x.Party))
		case roster.Accepted:
			m.accepted = append(m.accepted, withParty(p, x.Party))
		}
		if x.Kicked {
			m.kicked = append(m.kicked, p)
		}
		if x.Away {
			m.away = append(m.away, p)
		}
		if x.Paced && x.State >= roster.Accepted && l.sharing.isOn() {
			m.paced = append(m.paced, Player{Session: p.Session, User: p.User})
		}
		if mayUnseat && len(x.Metadata)+len(x.Peer.Vars) > 0 {
			if with := applicantOf(x).appendSaved(attempts); len(with) <= savedAttemptsMax {
				attempts = with
			}
		}
	}
	m.attempts = string(attempts)
	for _, x := range l.roster.Expired() {
		m.expired = append(m.expired, playerOfMember(&x))
	}
}

func (m *savedMatch) addSeats(l *loop) {
	r := l.roster
	m.visitors = r.Visitors()
	seats := savedSeats{locked: r.IsLocked(), lone: l.reseater.save()}
	if l.offer.isPublic() {
		seats.unwanted = r.Unwanted()
	}
	for _, user := range r.Seated() {
		if r.IsAwaited(user) {
			seats.reserved = append(seats.reserved, user)
		}
		if r.IsHeld(user) {
			m.held = append(m.held, heldSeat{user, r.SessionOf(user)})
		}
	}
	if seats.locked || len(seats.reserved)+len(seats.unwanted)+len(seats.lone) > 0 {
		m.seats = &seats
	}
}

// restore rebuilds the match's players and handler from a savedMatch.
func (l *loop) restore(saved []byte) error {
	var m savedMatch
	in := pack.NewCursor(saved)
	if err := m.decode(&in); err != nil {
		return fmt.Errorf("decode saved match: %w", err)
	}
	l.tick = m.tick
	l.record.Label = m.label
	l.keeper.interval = time.Duration(m.interval) * time.Microsecond
	l.result = m.ending.Result
	l.code.savedBy = m.code
	l.clock.at = cmp.Or(m.clockAt, l.host.Clock.Micros())
	l.clock.passed = m.passed
	membersErr := m.restoreMembers(l)
	l.calls.restore(m.callers, l.host.Clock.Micros())
	l.signals.past = m.signals
	l.tasks.restore(m.taskList)
	// Before the check below, because a match that has ended needs its state and step to settle.
	l.steps.restore(&m, in.Rest())
	queuesErr := m.restoreQueues(l)
	l.past.standing = m.standing
	pastErr := l.past.check()
	if errors.Is(pastErr, errNotOwner) {
		return pastErr
	}
	if err := cmp.Or(endErrors[m.ending.Cause], pastErr, membersErr, queuesErr); err != nil {
		return err
	}
	if err := m.restoreHandler(l); err != nil {
		return err
	}
	// The step comes first, because it may set the timer at which catchUp must stop.
	l.steps.repeat()
	l.ticker.catchUp(m.clockAt)
	l.vacancy.awaitsTick = true
	return nil
}

func (m *savedMatch) restoreMembers(l *loop) error {
	members := map[grid.SessionID]*roster.Member{}
	var ordered []*roster.Member
	member := func(p Player) *roster.Member {
		if members[p.Session] == nil {
			members[p.Session] = &roster.Member{Session: p.Session, User: p.User, Name: p.Username}
			ordered = append(ordered, members[p.Session])
		}
		return members[p.Session]
	}
	byState := [][]partyPlayer{roster.Accepted: m.accepted, roster.Present: m.present}
	for state, all := range byState {
		for _, p := range all {
			member(p.Player).State = roster.State(state)
			member(p.Player).Party = p.partyID()
		}
	}
	for _, p := range m.kicked {
		member(p).Kicked = true
	}
	for _, p := range m.away {
		member(p).Away = true
	}
	for _, p := range m.paced {
		member(p).Paced = true
	}
	for in := pack.NewCursor([]byte(m.attempts)); len(in.Rest()) > 0; {
		a, err := readApplicant(&in)
		if err != nil {
			return fmt.Errorf("decode saved join attempt: %w", err)
		}
		member(a.Player).Peer = a.Peer
		member(a.Player).Metadata = a.Metadata
	}
	var expired []roster.Member
	for _, p := range m.expired {
		expired = append(expired, roster.Member{Session: p.Session, User: p.User})
	}
	l.roster.RestoreHistory(m.visitors, expired)
	// Kicked sessions come first, because the session that comes last has its user's seat.
	for _, kicked := range []bool{true, false} {
		for _, x := range ordered {
			if x.Kicked == kicked {
				l.roster.Restore(*x, l.clock.running)
			}
		}
	}
	if i := slices.IndexFunc(ordered, (*roster.Member).IsArriving); i >= 0 {
		l.joins.waitFor(ordered[i].Session)
	}
	l.keeper.resendKicks()
	return nil
}

// restoreHandler leaves no handler after a failure, because it might have a part of the state.
func (m *savedMatch) restoreHandler(l *loop) error {
	l.noteChange() // the handler may send messages, which a durable match must hold
	err := l.code.open()
	if err == nil {
		if !l.rules.Durable { // the previous host's code was, if messages are held
			l.output.release(nil)
		}
		m.restoreSeats(l)
		l.attendance.lacksHeldSeats = len(m.visitors) == 0
		err = l.steps.restoreHandler(l.handler, m.state)
		l.attendance.lacksHeldSeats = false
	}
	if err == nil {
		err = l.steps.catchUp()
	}
	if err != nil && !errors.Is(err, ErrOver) {
		l.code.closeHandler()
	}
	return err
}

// restoreSeats needs the handler's rules.
func (m *savedMatch) restoreSeats(l *loop) {
	seats := cmp.Or(m.seats, new(savedSeats))
	l.offer.mustReport = true
	l.reseater.restore(seats.lone)
	l.roster.SetLocked(seats.locked)
	for _, user := range seats.unwanted { // first, because that frees a user's seat
		l.roster.TurnAway(user)
	}
	for _, user := range seats.reserved {
		l.roster.Reserve(user, l.clock.running)
	}
	for _, s := range m.held {
		l.attendance.holdAfterDowntime(s.user, s.lost)
	}
}
