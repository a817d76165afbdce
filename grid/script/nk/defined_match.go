package nk

import (
	"slices"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/defined"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/nakama/alias"
	"github.com/thronggrid/throng/grid/named"
)

// This file binds package defined to scripts. The module "throng" of each language has only the
// match object. It calls DefinedFunctions, and they call the functions that it passes to "open".

// DefinedFunctions are for the module "throng" alone. They require a prior call to
// Module.AttachMatch, and to "open". A stored bundle has the module of the release that built it,
// so every release's calls must keep working.
var DefinedFunctions = []Function{
	{"open", Nothing, openDefined},
	{"attempt", Nothing, onDefined((*definedMatch).attempt)},
	{"join", Nothing, onDefined((*definedMatch).join)},
	{"leave", Matches, onDefined((*definedMatch).leave)},
	{"away", Nothing, onDefined((*definedMatch).away)},
	{"tick", Matches, onDefined((*definedMatch).tick)},
	{"pause", Nothing, func(c Call) { c.defined().Pause() }},
	{"resume", Matches, resumeDefined},
	{"advance", Nothing, onDefined(func(*definedMatch, Call) {})},
	{"conclude", Nothing, concludeDefined},
	{"over", Nothing, func(c Call) { c.Return(c.defined().Ended) }},
	{"code", Nothing, matchCode},
	{"send", Nothing, sendDefined},
	{"answer", Nothing, answerDefined},
	{"reject", Nothing, rejectDefined},
	{"fail_join", Matches, failJoinDefined},
	{"restored", Nothing, func(Call) {}}, // bundles of 0.7.0 call it
	{"after", Nothing, afterDefined},
	{"cancel", Nothing, cancelDefined},
	{"task", Matches, taskDefined},
	{"kick", Matches, func(c Call) { c.defined().Kick(c.Arg(1).Text()) }},
	{"finish", Matches, func(c Call) { c.defined().End() }},
}

// definedMatch is a match of defineMatch. It implements defined.Game and defined.Inputs.
type definedMatch struct {
	*defined.Match
	host      authoritative.Dispatcher
	call      Call // from the match handler's running callback
	functions gameFunctions
	inputs    Table
	warned    bool // of a missing recipient
	// copied is what the match object has of the rules' state, or nil if that is unknown.
	copied *defined.State
}

// gameFunctions are the script's side of defined.Game.
type gameFunctions struct {
	setTime, putPlayer, dropPlayer, save Value
	accept, join, leave, away, back      Value
	message, timer, tick, goBack         Value
}

func readGameFunctions(t Table) gameFunctions {
	return gameFunctions{setTime: t.Field("time"), putPlayer: t.Field("put"),
		dropPlayer: t.Field("drop"), accept: t.Field("accept"), join: t.Field("join"),
		leave: t.Field("leave"), away: t.Field("away"), back: t.Field("back"),
		message: t.Field("message"), timer: t.Field("timer"), tick: t.Field("tick"),
		save: t.Field("save"), goBack: t.Field("back_to")}
}

// openDefined implements open(functions, saved, is_durable).
func openDefined(c Call) {
	m := &definedMatch{functions: readGameFunctions(c.table(1).Table)}
	m.host = c.match.Dispatcher
	o := defined.Options{Game: m, Host: m.host, Room: c.JobRoom,
		Log: c.Log.With("match", match.Name(c.match.id))}
	// A bundle of 0.7.0 passes maxPlayers instead, and cannot undo.
	if isDurable := c.Arg(3); isDurable.Kind == KindBool && isDurable.Truthy {
		o.Undoable = m
	}
	m.Match = defined.New(o, c.readDefinedState(c.table(2).Table))
	c.match.defined = m
}

func (c Call) defined() *definedMatch {
	if c.match.defined == nil {
		c.RaiseError("the match has not started")
	}
	return c.match.defined
}

// onDefined returns a function from which the rules may call the game. Each of the handler's
// callbacks uses at most one such function.
func onDefined(run func(*definedMatch, Call)) func(Call) {
	return func(c Call) {
		m := c.defined()
		m.call = c
		m.Advance()
		run(m, c)
	}
}

// concludeDefined implements conclude(reason), which returns the reason for the game.
func concludeDefined(c Call) {
	m := c.defined()
	m.call = c
	c.ReturnString(m.Conclude(c.CheckString(1)))
}

// presenceOf reads a presence that the match handler has received.
func (c Call) presenceOf(v Value) defined.Presence {
	c.expect(v.Kind == KindTable, 1, "expects presences")
	f := fields{v.Table, c, 1}
	return defined.Presence{User: f.Field("user_id").Text(), Name: f.Field("username").Text(),
		Session: f.matchSession()}
}

func (m *definedMatch) attempt(c Call) {
	accepted, reason := m.Attempt(c.presenceOf(c.Arg(1)))
	c.returnFields(Field{"accept", accepted}, Field{"reject_message", reason})
}

func (m *definedMatch) join(c Call) {
	list := c.table(1).Table
	all := make([]defined.Presence, list.Len())
	for i := range all {
		all[i] = c.presenceOf(list.Index(i))
	}
	m.Match.Join(all)
}

func (m *definedMatch) leave(c Call) {
	list := c.table(1).Table
	for i := range list.Len() {
		m.Match.Leave(c.presenceOf(list.Index(i)).User)
	}
}

// away implements away(presences, is_away).
func (m *definedMatch) away(c Call) {
	list := c.table(1).Table
	for i := range list.Len() {
		m.SetAway(c.presenceOf(list.Index(i)), c.CheckBool(2))
	}
}

func (m *definedMatch) tick(c Call) {
	m.inputs = c.table(1).Table
	m.Match.Tick(m)
	m.dropFinishedInputs()
}

// resumeDefined implements resume(), which continues a tick after pause().
func resumeDefined(c Call) {
	m := c.defined()
	m.call = c
	m.Resume()
	m.dropFinishedInputs()
}

func (m *definedMatch) dropFinishedInputs() {
	if !m.IsPaused() {
		m.inputs = nil
	}
}

// IsTickPaused reports whether the handler must call resume() before its tick is over.
func (m *Module) IsTickPaused() bool { return m.HasDefinedMatch() && m.match.defined.IsPaused() }

// taskDefined implements task(name, data).
func taskDefined(c Call) {
	name := c.CheckString(1)
	data := c.encodeText(name, c.Arg(2))
	c.Spend(broadcastSteps + len(data)/4)
	c.check("", c.defined().Task(name, data))
}

func matchCode(c Call) { c.ReturnString(c.defined().host.Code()) }

// sendDefined implements send(name, value, user_ids). Only a missing list means everyone. The
// script passes false for a recipient that is undefined.
func sendDefined(c Call) {
	if c.Arg(3).Kind == KindBool {
		c.defined().warnOfMissingRecipient(c)
		return
	}
	var to []grid.SessionID
	if c.has(3) {
		users := c.table(3).Table
		to = make([]grid.SessionID, 0, users.Len())
		for i := range users.Len() {
			if session, found := c.defined().SessionOf(users.Index(i).Text()); found {
				to = append(to, session)
			}
		}
	}
	c.sendValue(c.CheckKind(1, KindString).Text(), c.Arg(2), to)
}

func (m *definedMatch) warnOfMissingRecipient(c Call) {
	if !m.warned {
		m.warned = true
		c.Log.Warn("a match's message was not sent, because its recipient is missing; "+
			"to reach everyone, leave the argument out", "name", c.Arg(1).Text(),
			"match", match.Name(c.match.id))
	}
}

// answerDefined implements answer(call, name, value).
func answerDefined(c Call) {
	message := c.encodeValue(c.CheckString(2), c.Arg(3))
	c.Spend(broadcastSteps + len(message)/4)
	c.defined().Answer(c.CheckInt(1), message)
}

// rejectDefined implements reject(user_id, name, call, failure), for a message that fails later.
func rejectDefined(c Call) {
	m := c.defined()
	m.call = c
	if f := failureOf(c.Arg(4)); f != nil {
		m.Fail(c.CheckString(1), c.CheckString(2), c.OptInt(3, defined.NoCall), f)
	}
}

// failJoinDefined implements fail_join(user_id, failure), for a join that fails later.
func failJoinDefined(c Call) {
	m := c.defined()
	m.call = c
	if f := failureOf(c.Arg(2)); f != nil {
		m.FailJoin(c.CheckString(1), f)
	}
}

// afterDefined implements after(seconds, name), which returns the timer's id.
func afterDefined(c Call) {
	m := c.defined()
	seconds := c.CheckFloat(1)
	c.expect(seconds >= 0, 1, "expects a number of seconds")
	c.Spend(m.Timers() / 16)
	c.ReturnInt(int64(m.After(seconds, c.CheckString(2))))
}

// cancelDefined implements cancel(name), which returns the ids of the cancelled timers.
func cancelDefined(c Call) {
	m := c.defined()
	c.Spend(m.Timers())
	ids := []any{}
	for _, id := range m.Cancel(c.Arg(1).Text()) {
		ids = append(ids, id)
	}
	c.Return(ids)
}

// failureOf reads the {text, detail} that the script makes of an error. It is nil for other values.
func failureOf(v Value) *defined.Failure {
	if v.Kind != KindTable {
		return nil
	}
	return &defined.Failure{Text: v.Table.Field("text").Text(),
		Detail: v.Table.Field("detail").Text()}
}

func (m *definedMatch) Save() []byte {
	SaveDefinedMatch(m.call)
	saved, _ := m.call.match.Save(m.call) // the next checkpoint reports the error
	return saved
}

func (m *definedMatch) GoBackTo(saved []byte) {
	earlier, err := m.call.match.Load(m.call, saved)
	m.call.check("undoing a refused move", err)
	m.call.Invoke(m.functions.goBack, earlier.Native)
	m.copied = nil
}

func (m *definedMatch) Flush() {} // a script's uses of the dispatcher are not queued

func (m *definedMatch) SetTime(ms int64) { m.call.Invoke(m.functions.setTime, ms) }

func (m *definedMatch) PutPlayer(p defined.Player) {
	m.call.Invoke(m.functions.putPlayer, p.User, p.Name, p.Away, p.Party)
}

func (m *definedMatch) DropPlayer(user string) { m.call.Invoke(m.functions.dropPlayer, user) }

func (m *definedMatch) Accept(p defined.Player) (bool, string, *defined.Failure) {
	verdict := m.call.Invoke(m.functions.accept, p.User, p.Name, p.Party)
	return verdict.Kind == KindBool && verdict.Truthy, verdict.Text(), failureOf(verdict)
}

func (m *definedMatch) Join(user string) *defined.Failure {
	return failureOf(m.call.Invoke(m.functions.join, user))
}

func (m *definedMatch) Leave(user string) { m.call.Invoke(m.functions.leave, user) }
func (m *definedMatch) Away(user string)  { m.call.Invoke(m.functions.away, user) }
func (m *definedMatch) Back(user string)  { m.call.Invoke(m.functions.back, user) }
func (m *definedMatch) Tick()             { m.call.Invoke(m.functions.tick) }

func (m *definedMatch) Timer(t defined.Timer) { m.call.Invoke(m.functions.timer, t.Name, t.ID) }

func (m *definedMatch) Len() int { return m.inputs.Len() }

func (m *definedMatch) Sender(i int) (string, grid.SessionID) {
	input := m.inputs.Index(i)
	m.call.expect(input.Kind == KindTable, 1, "expects messages")
	p := m.call.presenceOf(input.Table.Field("sender"))
	return p.User, p.Session
}

func (m *definedMatch) IsCall(i int) bool {
	return m.call.opCodeOf(m.inputs.Index(i).Table) == named.OpCall
}

func (m *definedMatch) Deliver(i int, user string) (string, *defined.Failure) {
	input := m.inputs.Index(i).Table
	op := m.call.opCodeOf(input)
	message, err := m.call.parseInput(op, input)
	if err != nil {
		return "", &defined.Failure{Text: err.Error()}
	}
	var call any
	if op == named.OpCall {
		call = i
	}
	result := m.call.Invoke(m.functions.message, user, message.Name, JSON(message.JSON()), call)
	return message.Name, failureOf(result)
}

// The match object holds a defined.State in this form while it is saved:
//
//	{time, ended, empty, seats: [{presence, away, leaves_at}], timers: [{at, name, id}]}

func (c Call) readDefinedState(saved Table) defined.State {
	s := defined.State{Time: int64(saved.Field("time").Number),
		Ended: saved.Field("ended").Truthy, Empty: saved.Field("empty").Truthy}
	for _, seat := range saved.Field("seats").entries {
		field := seat.Table.Field
		p := c.presenceOf(field("presence"))
		s.Players = append(s.Players, defined.SavedPlayer{
			User: p.User, Name: p.Name, Away: field("away").Truthy,
			Session: p.Session, LeavesAt: int64(field("leaves_at").Number)})
	}
	timers := saved.Field("timers").Table
	for i := range timers.Len() {
		t := timers.Index(i).Table
		s.Timers = append(s.Timers, defined.Timer{At: defined.TimeOf(t.Field("at").Number),
			Name: t.Field("name").Text(), ID: int(t.Field("id").Number)})
	}
	return s
}

// HasDefinedMatch reports whether SaveDefinedMatch must run before the match's state is saved.
func (m *Module) HasDefinedMatch() bool { return m.match.defined != nil }

// SaveDefinedMatch copies the rules' state into the match object.
func SaveDefinedMatch(c Call) {
	m := c.defined()
	state := m.Match.Save()
	if m.copied != nil && hasSameCopy(&state, m.copied) { // copying takes as long as saving
		return
	}
	m.copied = nil // the call below may fail
	seats := []any{}
	for _, s := range state.Players {
		presence := Record{{"user_id", s.User}, {"username", s.Name},
			{"session_id", alias.OfSession(s.Session).String()}}
		seats = append(seats, Record{{"presence", presence}, {"leaves_at", nilIfZero(s.LeavesAt)}})
	}
	timers := []any{}
	for _, t := range state.Timers {
		timers = append(timers, Record{{"at", t.At}, {"name", t.Name}, {"id", t.ID}})
	}
	c.Invoke(m.functions.save, Record{{"ended", state.Ended}, {"empty", state.Empty},
		{"seats", seats}, {"timers", timers}})
	state.Timers = slices.Clone(state.Timers)
	m.copied = &state
}

// hasSameCopy compares all that SaveDefinedMatch copies. The match object keeps its own time.
func hasSameCopy(a, b *defined.State) bool {
	return a.Ended == b.Ended && a.Empty == b.Empty && slices.Equal(a.Players, b.Players) &&
		slices.Equal(a.Timers, b.Timers)
}
