package sdk_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
)

// The command "join" watches with the kinds "watch", for an id and perhaps a code, and "watchCode", for a module and a
// code. The matches of testdata/watch count their joins, so a spectator that joins by mistake shows in the state.

func serveWatched(t *testing.T) *server {
	dir := t.TempDir()
	addr := program.Serve(t, dir, "--script-dir", "testdata/watch", "--script-timeout", "1m",
		"--session-grace", "10m", "--log-level", "error")
	return &server{addr: addr, backend: program.DialBackend(t, addr, dir)}
}

// hasState waits until the player's shared state is exactly this JSON.
func (p *player) hasState(format string, args ...any) {
	p.t.Helper()
	want := canonical(fmt.Sprintf(format, args...))
	p.await(func() bool { return canonical(p.do("shared")) == want },
		func() string { return fmt.Sprintf("the state is %s, want %s", p.do("shared"), want) })
}

// failsWith checks a command's error code and reason.
func (c *call) failsWith(code, reason string) {
	c.t.Helper()
	if f := c.fails(code, false); f.Reason != reason {
		c.t.Fatalf("%s %q: got %+v, want the reason %s", c.what.Do, c.what.Args, f, reason)
	}
}

func TestSpectators(t *testing.T) {
	each(t, sdks, func(t *testing.T, d *driver) {
		s := serveWatched(t) // one for each SDK, so that they do not meet in a public match
		t.Run("a whole match", func(t *testing.T) { watchWholeMatch(t, d, s) })
		t.Run("refusals", func(t *testing.T) { watchRefusals(t, d, s) })
		t.Run("taking a seat", func(t *testing.T) { watchThenPlay(t, d, s) })
		t.Run("restart of a player", func(t *testing.T) { watchOwnSeat(t, d, s) })
		t.Run("restart", func(t *testing.T) { watchAfterRestart(t, d, s) })
	})
}

func watchWholeMatch(t *testing.T, d *driver, s *server) {
	link := newRelay(t, s.addr)
	ada, byID, byCode := d.connect(t, s.addr), d.connect(t, s.addr), d.connect(t, link.addr)
	match := ada.do("join", "playNew", "open", "")
	code := ada.do("code")
	byID.gets(match, "join", "watch", match, strings.ToLower(code[:3]+"-"+code[3:]))
	byID.gets(code, "code")
	byCode.gets(match, "join", "watchCode", "open", strings.ToLower(code))
	byCode.gets(code, "code")
	ada.gets("false", "spectating")

	// The second seat stays free, so that a join would succeed.
	units := 0
	advance := func(spectators ...*player) {
		t.Helper()
		ada.do("ask", "add", "null")
		units++
		ada.hasState(`{"joins":1,"units":%d,"hand":"secret"}`, units)
		for _, p := range spectators {
			p.hasState(`{"joins":1,"units":%d}`, units)
			p.gets("true", "spectating")
			p.hasMembers("match", ada)
		}
		ada.hasMembers("match", ada)
	}
	advance(byID, byCode)
	ada.do("tell", "whisper", `"private"`)
	ada.do("tell", "shout", `"public"`)
	ada.sees("named echo ", `"private"`, `"public"`)
	byID.sees("named echo ", `"public"`)
	byCode.sees("named echo ", `"public"`)
	byID.cannotMove()

	third := d.connect(t, s.addr)
	third.start("join", "watch", match, code).failsWith("PERMISSION_DENIED", "match.no_spectators")

	link.offline(byCode, func() { advance(byID) })
	advance(byID, byCode)
	byCode.sees("sessionLost")
	link.offline(byCode, func() { s.endSession(byCode) })
	byCode.sees("sessionLost", "")
	advance(byID, byCode)

	byID.do("leave", "match")
	third.gets(match, "join", "watch", match, code)
	advance(third, byCode)

	ada.do("tell", "end", "null")
	for _, p := range []*player{third, byCode} {
		p.sees("ended match ", "match.finished over")
	}
	for _, p := range []*player{byID, byCode, third} {
		if events := strings.Join(p.events(""), "; "); strings.Contains(events, "secret") {
			t.Errorf("a spectator got a private part: %s", events)
		}
	}
	ada.sees("presence match ")
}

// cannotMove checks that the SDK itself rejects a spectator's moves.
func (p *player) cannotMove() {
	p.t.Helper()
	rejects := func(want, do string, args ...string) {
		p.t.Helper()
		if f := p.start(do, args...).fails("FAILED_PRECONDITION", false); f.Message != want {
			p.t.Errorf("%s: got %q, want %q", do, f.Message, want)
		}
	}
	const cannotSend = "a spectator cannot send"
	rejects("a spectator cannot make calls", "ask", "add", "null")
	if p.d.name != godot.name {
		rejects(cannotSend, "tell", "add", "null")
		rejects(cannotSend, "send", "match", "1", "x")
		return
	}
	// GDScript has no exceptions, so the client reports these errors.
	p.gets("false", "tell", "add", "null")
	p.gets("false", "send", "match", "1", "x")
	p.sees("error ", cannotSend, cannotSend)
}

func watchRefusals(t *testing.T, d *driver, s *server) {
	device := login{provider: "device", secret: unique()}
	ada, p := d.logIn(t, device, s.addr), d.connect(t, s.addr)
	code := unique()
	p.start("join", "watchCode", "open", code).failsWith("NOT_FOUND", "match.unknown_code")
	p.start("join", "watchCode", "open", "").fails("INVALID_ARGUMENT", false)

	match := ada.do("join", "play", "open", code)
	p.start("join", "watch", match, "").failsWith("NOT_FOUND", "match.unknown_code")
	p.start("join", "watch", match, unique()).failsWith("NOT_FOUND", "match.unknown_code")
	otherTab := d.logIn(t, device, s.addr)
	otherTab.start("join", "watch", match, code).failsWith("FAILED_PRECONDITION", "match.has_seat")

	closed := ada.do("join", "play", "closed", "")
	p.start("join", "watch", closed, "").failsWith("PERMISSION_DENIED", "match.no_spectators")
	relayed := ada.do("join", "match", "", "")
	p.start("join", "watch", relayed, "").fails("INVALID_ARGUMENT", false)
}

// watchThenPlay checks that play does not return the spectator's match, on which no move would work.
func watchThenPlay(t *testing.T, d *driver, s *server) {
	ada, bo := d.connect(t, s.addr), d.connect(t, s.addr)
	match := ada.do("join", "play", "open", "")
	bo.gets(match, "join", "watch", match, "NEEDLESS")
	bo.gets("", "code")
	bo.hasState(`{"joins":1,"units":0}`)
	bo.gets(match, "join", "play", "open", "")
	bo.gets("false", "spectating")
	bo.sees("match close", "")
	bo.do("ask", "add", "null")
	bo.hasState(`{"joins":2,"units":1,"hand":"secret"}`)
	ada.hasMembers("match", ada, bo)

	bo.do("leave", "match")
	bo.gets(match, "join", "watch", match, "")
	bo.hasState(`{"joins":2,"units":1}`)
	ada.hasMembers("match", ada)
}

// restartAs ends a player's run of the game, and returns the next one, which has the same session.
func (p *player) restartAs(l login, link *relay, s *server) *player {
	p.t.Helper()
	if p.d.scheme == "tcp://" { // C#; the others crash
		p.do("suspend")
	}
	link.stop()
	next := p.d.logIn(p.t, l, s.addr)
	next.gets(p.do("session"), "session")
	return next
}

// watchOwnSeat checks that a refused watch does not cost the seat that the session has kept.
func watchOwnSeat(t *testing.T, d *driver, s *server) {
	link, l := newRelay(t, s.addr), login{provider: "device", secret: unique(), store: unique()}
	old, code := d.logIn(t, l, link.addr), unique()
	match := old.do("join", "play", "open", code)
	p := old.restartAs(l, link, s)
	p.start("join", "watch", match, code).failsWith("FAILED_PRECONDITION", "match.has_seat")
	p.gets(match, "join", "play", "open", code)
	p.hasState(`{"joins":1,"units":0,"hand":"secret"}`)
}

// watchAfterRestart checks that a watched match is not among the restored ones, which a game joins.
func watchAfterRestart(t *testing.T, d *driver, s *server) {
	link, l := newRelay(t, s.addr), login{provider: "device", secret: unique(), store: unique()}
	ada, old := d.connect(t, s.addr), d.logIn(t, l, link.addr)
	code := unique()
	match := ada.do("join", "play", "open", code)
	old.gets(match, "join", "watchCode", "open", code)
	p := old.restartAs(l, link, s)
	if d.isForGames() {
		p.gets(" ", "restored")
	}
	p.gets(match, "join", "watchCode", "open", code)
	ada.do("ask", "add", "null")
	p.hasState(`{"joins":1,"units":1}`)
}

func TestPlaySelectsByOptions(t *testing.T) {
	s := serveWatched(t)
	each(t, sdks, func(t *testing.T, d *driver) {
		ada, bo, cy := d.connect(t, s.addr), d.connect(t, s.addr), d.connect(t, s.addr)
		duel, race := "duel-"+d.name, "race-"+d.name
		match := ada.do("join", "playMode", "modes", duel)
		if bo.do("join", "playMode", "modes", race) == match {
			t.Error("two modes share a match")
		}
		f := cy.start("join", "play", "modes", "").fails("INVALID_ARGUMENT", false)
		if !strings.Contains(f.Message, "mode") {
			t.Errorf("the error does not name the missing option: %+v", f)
		}
		cy.gets(match, "join", "playMode", "modes", duel)
	})
}

// TestSpectatorsMove has a spectator of each SDK follow a match to its node, and then kills that node.
func TestSpectatorsMove(t *testing.T) {
	t.Parallel()
	c := startDirect(t)
	drivers := c.startDrivers(t, sdks)
	other, host := c.oldAndNew(t)
	ada, code := c.connect(t, drivers[0], host, false), unique()
	ada.do("join", "play", "durable", code)
	var spectators []*mover
	for _, d := range drivers {
		p := c.connect(t, d, other, false)
		p.do("join", "watchCode", "durable", code)
		spectators = append(spectators, p)
	}
	advanceTo := func(count int) {
		t.Helper()
		ada.gets(counted(count), "ask", "add", "null")
		for _, p := range spectators {
			p.hasState(`{"count":%d}`, count)
			p.sees("match close")
		}
		ada.hasMembers("match", ada.player)
	}
	for _, p := range spectators {
		p.await(p.left.Load, func() string { return p.d.name + " has not moved" })
	}
	advanceTo(1)
	host.Kill()
	advanceTo(2)
}
