package languages_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/heroiclabs/nakama-common/runtime"

	"github.com/thronggrid/throng/golang"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/authoritative"
	"github.com/thronggrid/throng/grid/authoritative/roster"
	"github.com/thronggrid/throng/grid/match"
	"github.com/thronggrid/throng/grid/named"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/scripttest"
	"github.com/thronggrid/throng/grid/session"
	"github.com/thronggrid/throng/grid/share"
	"github.com/thronggrid/throng/js"
	"github.com/thronggrid/throng/lua"
)

const (
	gameName = "card_table"
	tickTime = 100 * time.Millisecond
)

// server runs the game in one language, on a clock that the test advances.
type server struct {
	*script.Runtime
	now atomic.Int64 // in Unix milliseconds
}

func startServer(t testing.TB, language string) *server {
	s := new(server)
	s.now.Store(1_800_000_000_000)
	files := map[string]string{}
	if file := map[string]string{"TypeScript": "main.ts", "Lua": gameName + ".lua"}[language]; file != "" {
		source, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		files[file] = string(source)
	}
	s.Runtime = scripttest.New(t, script.Languages{lua.Read, js.Read}, files, func(o *script.Options) {
		o.Now = func() time.Time { return time.UnixMilli(s.now.Load()) }
		if language == "Go" {
			o.Go = goProgram(t, func(i runtime.Initializer) error { return golang.Serve(i, gameName, goTable) })
		}
	}).Runtime
	return s
}

func goProgram(t testing.TB, register func(runtime.Initializer) error) *script.Program {
	m := golang.New(func(_ context.Context, _ runtime.Logger, _ *sql.DB, _ runtime.NakamaModule,
		i runtime.Initializer) error {
		return register(i)
	})
	t.Cleanup(m.Close)
	return m.Attach(golang.Node{})
}

// table stands in for the loop of one match, and implements its dispatcher.
type table struct {
	testing.TB
	server   *server
	moves    bool // the match is saved and restored before each call
	handler  authoritative.Handler
	settings authoritative.Settings
	err      error    // why the match has ended
	did      []string // what the handler has asked the server to do
	inputs   []authoritative.Input
	sessions []string // by id, less one
	passed   time.Duration
	idle     func() time.Duration
	roster   *roster.Roster
	stream   map[grid.SessionID]roster.Listing
	now      int64 // the match's running time, in µs
}

func newTable(t testing.TB, s *server, moves bool) *table {
	x := &table{TB: t, server: s, moves: moves, roster: roster.New(),
		stream: map[grid.SessionID]roster.Listing{}}
	x.open()
	var err error
	x.settings, err = x.handler.Init([]byte("{}"))
	x.must(err)
	return x
}

func (x *table) must(err error) {
	x.Helper()
	if err != nil {
		x.Fatal(err)
	}
}

func (x *table) open() {
	var err error
	x.handler, err = x.server.OpenMatch(gameName, match.NewID(match.Authoritative, grid.ID{1}), x)
	x.must(err)
}

// move continues the match in a new handler, after a pause.
func (x *table) move(pause time.Duration) {
	saved, err := x.handler.Save()
	x.must(err)
	x.server.now.Add(pause.Milliseconds())
	x.open()
	x.must(x.handler.Restore(0, x.settings, saved))
}

// ready returns the handler for the next call.
func (x *table) ready() authoritative.Handler {
	x.Helper()
	x.must(x.err)
	if x.moves {
		x.move(0)
	}
	return x.handler
}

// player returns a session by its name. "ada" and "ada/2" belong to the same user.
func (x *table) player(session string) authoritative.Player {
	name, _, _ := strings.Cut(session, "/")
	p := authoritative.Player{Username: name}
	copy(p.User[:], name)
	for i, known := range x.sessions {
		if known == session {
			p.Session = grid.SessionID(i + 1)
			return p
		}
	}
	x.sessions = append(x.sessions, session)
	return x.player(session)
}

// join returns the reason if the session is refused.
func (x *table) join(session string, options ...string) (refusal string) {
	who := authoritative.Applicant{Player: x.player(session), Metadata: map[string]string{}}
	if len(options) > 0 {
		who.Metadata[options[0]] = options[1]
	}
	accepted, reason, err := x.ready().JoinAttempt(0, &who)
	x.must(err)
	if !accepted {
		return "refused: " + reason
	}
	x.stream[who.Session] = roster.Listing{User: who.User, Name: who.Username}
	x.roster.List(x.stream)
	x.roster.Join(who.Session)
	x.err = x.ready().Join(0, []authoritative.Player{who.Player})
	return ""
}

// seat has the sessions join, and forgets that they did.
func (x *table) seat(sessions ...string) {
	for _, session := range sessions {
		x.join(session)
	}
	x.signal("")
}

func (x *table) leave(session string, how authoritative.Leaver) {
	how.Player = x.player(session)
	if m := x.roster.Member(how.Session); m != nil {
		x.roster.Leave(how.Session)
		delete(x.stream, how.Session)
		x.roster.List(x.stream)
		if how.Disconnected && !m.Kicked {
			x.roster.Hold(how.User, how.Session, x.now+roster.ReturnWait.Microseconds())
		}
	}
	x.err = x.ready().Leave(0, []authoritative.Leaver{how})
}

func (x *table) setAway(session string, away bool) {
	x.err = x.ready().(authoritative.AwayHandler).Away(0, []authoritative.Player{x.player(session)}, away)
}

func (x *table) queue(session string, opCode int64, data string) {
	p := x.player(session)
	x.inputs = append(x.inputs, authoritative.Input{Session: p.Session, Sender: p.User,
		Username: p.Username, OpCode: opCode, Data: []byte(data)})
}

// say runs a tick with the given messages, which are JSON.
func (x *table) say(session string, messages ...string) {
	for _, text := range messages {
		x.queue(session, named.OpCode, text)
	}
	x.wait(tickTime)
}

// wait runs ticks, unless the match ends.
func (x *table) wait(d time.Duration) {
	handler := x.ready()
	for ; d > 0 && x.err == nil; d -= tickTime {
		x.server.now.Add(tickTime.Milliseconds())
		x.passed += tickTime
		x.now += tickTime.Microseconds()
		x.roster.Expire(x.now)
		x.err = handler.Loop(0, x.inputs)
		x.inputs = nil
	}
}

func (x *table) signal(data string) string {
	x.Helper()
	answer, err := x.ready().Signal(0, data)
	x.must(err)
	return answer
}

func (x *table) seenBy(session string) string {
	var parts *share.Parts
	hub := share.NewHub(share.Options{Decimals: share.Exact, Rate: 1, Send: func(int64, []byte, []grid.SessionID) {}})
	hub.Join(x.player(session).Session, x.player(session).User)
	x.must(hub.Tick(0, 0, false, func(p *share.Parts) error {
		parts = p
		return x.ready().(authoritative.Sharer).Share(p)
	}))
	return string(parts.JSON(x.player(session).User))
}

func (x *table) equal(got, want string) {
	x.Helper()
	if got != want {
		x.Errorf("got %q, want %q", got, want)
	}
}

// wantLog checks the game's callbacks since the last check.
func (x *table) wantLog(want string) {
	x.Helper()
	x.equal(x.signal(""), want)
}

// wantDone checks the dispatcher's calls since the last check.
func (x *table) wantDone(want ...string) {
	x.Helper()
	x.equal(strings.Join(x.did, "; "), strings.Join(want, "; "))
	x.did = nil
}

func (x *table) wantOver() {
	x.Helper()
	if !errors.Is(x.err, authoritative.ErrOver) {
		x.Errorf("the match is not over: %v", x.err)
	}
}

func (x *table) record(format string, args ...any) {
	x.did = append(x.did, fmt.Sprintf(format, args...))
}

func (x *table) Broadcast(e match.DataEvent, to []grid.SessionID) {
	m, err := named.Parse(e.Data)
	x.must(err)
	if to == nil {
		x.record("all %s", m.AppendJSON(nil))
	}
	for _, s := range to {
		x.record("%s %s", x.sessions[s-1], m.AppendJSON(nil))
	}
}

func (x *table) Roster() *roster.Roster                { return x.roster }
func (x *table) PartyOf(grid.SessionID) grid.ID        { return grid.ID{} }
func (x *table) HoldSavedSeat(grid.ID, grid.SessionID) {}

func (x *table) remove(verb string, s grid.SessionID) {
	x.roster.Kick(s, session.Ending{})
	x.record("%s %s", verb, x.sessions[s-1])
}

func (x *table) Kick(s grid.SessionID) { x.remove("kick", s) }

func (x *table) KickUser(user grid.ID) {
	for _, s := range x.roster.Sessions(user) {
		x.Kick(s)
	}
	x.roster.TurnAway(user)
}

func (x *table) KeepOnly(kept grid.SessionID) {
	for _, s := range x.roster.Sessions(x.roster.Member(kept).User) {
		if s != kept && x.roster.IsPlaying(s) {
			x.remove("replace", s)
		}
	}
}

func (x *table) FailJoin(s grid.SessionID, text string) {
	x.roster.Kick(s, session.Ending{})
	x.record("fail %s: %s", x.sessions[s-1], text)
}

func (x *table) Code() string          { return "KJ4Q" }
func (x *table) SetLabel(label string) { x.record("label %s", label) }
func (x *table) SetResult(text string) { x.record("result %s", text) }
func (x *table) SetLocked(locked bool) { x.record("locked %v", locked) }

func (x *table) SetIdle(idle func() time.Duration) { x.idle = idle }

func (x *table) Passed() time.Duration {
	defer func() { x.passed = 0 }()
	return x.passed
}

func (x *table) Answer(input int, o named.Outcome) {
	call, err := named.ParseCall([]byte(fmt.Sprintf(`["input",%d,1,"any",null]`, input+1)))
	x.must(err)
	x.record("answer %s", call.Answer(o))
}

func (x *table) HasUnfinishedStep() bool  { return false }
func (x *table) RestoreAgain()            {}
func (x *table) SavedState() []byte       { return nil }
func (x *table) PrepareUndo() func() bool { return nil }

func (x *table) Surroundings() *authoritative.Surroundings { return nil }

func (x *table) AddTask(name, data string) error {
	x.record("task %s %s", name, data)
	return nil
}
