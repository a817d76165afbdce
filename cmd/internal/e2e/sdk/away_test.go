package sdk_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/thronggrid/throng/bench/needs"
	"github.com/thronggrid/throng/bench/process/program"
)

func TestAbsences(t *testing.T) { testAbsences(t, sdks) }

func testAbsences(t *testing.T, with []sdk) {
	runScenarios(t, with, []scenario{
		{"restart", sdks, restart},
		{"restart without the session", sdks, restartWithoutSession},
		{"repeated request", sdks, repeatedRequest},
		{"seats", sdks, absentSeats},
		{"endings", sdks, endings},
		{"silent match", sdks, silentMatch},
	})
}

func (p *player) newDuel(module string) string {
	return strings.Trim(p.do("call", "duel", `"`+module+`"`, ""), `"`)
}

func (p *player) hasSeats(match, want string) {
	p.t.Helper()
	p.until(want, "call", "seats", `"`+match+`"`, "")
}

// playsWith waits until the player's data reaches another one.
func (p *player) playsWith(other *player, kind string) {
	p.t.Helper()
	text := unique()
	p.await(func() bool {
		p.start("send", kind, "1", text).wait()
		return slices.Contains(other.events(kind+" data 1 "), text)
	}, func() string { return "no data in the " + kind })
}

func (r *relay) stop() {
	r.down.Store(true)
	r.cut()
}

func restart(t *testing.T, d *driver, s *server) {
	r, l := newRelay(t, s.addr), login{provider: "device", secret: unique(), store: unique()}
	old, other := d.logIn(t, l, r.addr), d.connect(t, s.addr)
	match, party := old.do("join", "match", old.newDuel("aware"), ""), old.do("join", "party", "", "open")
	other.do("join", "match", match, "")
	other.do("join", "party", party, "")
	old.hasSeats(match, "2")  // with the id that the SDK shows
	if d.scheme == "tcp://" { // C#; the others crash
		old.do("suspend")
	}
	r.stop()
	other.sees("presence match ", "away "+old.user)
	other.sees("presence party ", "away "+old.user)
	other.until("true", "leading")
	d.connect(t, s.addr).start("join", "match", match, "").fails("PERMISSION_DENIED", false) // the handler decides

	p := d.logIn(t, l, s.addr)
	p.gets(old.do("session"), "session")
	if d.isForGames() {
		p.gets(match+" "+party, "restored")
	}
	other.sees("presence party ", "away "+p.user, "back "+p.user)
	if d.isForGames() {
		p.hasSeats(match, "2") // a round trip through the match, which would have seen the player by now
		if backs := other.events("match data 9 back "); len(backs) > 0 {
			t.Errorf("the player is back before the game has joined again: %v", backs)
		}
	}
	p.do("join", "match", match, "")
	p.do("join", "party", party, "")
	p.until("true", "leading")
	p.sees("match data 9 back ", p.user)
	p.playsWith(other, "match")
	for _, prefix := range []string{"presence match ", "presence party ", "match data 9 "} {
		other.sees(prefix, "away "+p.user, "back "+p.user)
	}
	p.hasSeats(match, "2")
}

func restartWithoutSession(t *testing.T, d *driver, s *server) {
	r, l := newRelay(t, s.addr), login{provider: "device", secret: unique()}
	old, other := d.logIn(t, l, r.addr), d.connect(t, s.addr)
	match, party := old.do("join", "match", old.newDuel("aware"), ""), old.do("join", "party", "", "")
	other.do("join", "match", match, "")
	joining := other.start("join", "party", party, "")
	old.sees("request ", other.do("session"))
	old.do("accept", other.do("session"))
	joining.value()
	r.offline(old, func() {
		other.sees("presence party ", "away "+old.user)
		other.sees("match data 9 ", "away "+old.user)
		p := d.logIn(t, l, s.addr)
		for kind, id := range map[string]string{"match": match, "party": party} {
			p.do("join", kind, id, "")
			other.hasMembers(kind, other, p)
		}
		p.until("true", "leading")
	})
	old.sees("ended match ", "session.replaced ")
	old.sees("ended party ", "session.replaced ")
}

func repeatedRequest(t *testing.T, d *driver, s *server) {
	leader, p := d.connect(t, s.addr), d.connect(t, s.addr)
	party := leader.do("join", "party", "", "")
	leader.await(func() bool {
		p.do("cancelJoin", "party", party, "100", "")
		return len(leader.events("request ")) >= 3
	}, func() string { return "the leader was not asked again" })
}

// absentSeats uses a handler that was written for Nakama.
func absentSeats(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	p, other, stranger := d.connect(t, r.addr), d.connect(t, s.addr), d.connect(t, s.addr)
	match := p.do("join", "match", p.newDuel("plain"), "")
	other.do("join", "match", match, "")
	r.offline(p, func() {
		stranger.await(func() bool { return stranger.start("join", "match", match, "").wait().Error == nil },
			func() string { return "no seat" })
		stranger.do("leave", "match")
		other.hasSeats(match, "1")
	})
	p.playsWith(other, "match") // the seat was free again
	other.hasSeats(match, "2")
}

func endings(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	other := d.connect(t, s.addr)
	for _, state := range []string{"online", "offline", "expired"} {
		for op, want := range map[string]string{"2": "match.finished ", "3": "match.failed ", "4": "match.kicked "} {
			p := d.connect(t, r.addr)
			session, match := p.do("session"), other.do("join", "match", other.newDuel("aware"), "")
			p.do("join", "match", match, "")
			other.hasSeats(match, "2")
			end := func() { other.do("send", "match", op, session) }
			if op == "2" {
				want += session
			}
			if state == "online" {
				end()
			} else {
				r.offline(p, func() {
					other.sees("match data 9 away "+p.user, "")
					ended := len(other.events("ended "))
					if state == "expired" && op != "4" {
						s.endSession(p)
						other.hasSeats(match, "1")
					}
					if end(); op != "4" {
						other.await(func() bool { return len(other.events("ended ")) > ended },
							func() string { return "no end" })
					} else if other.hasSeats(match, "1"); state == "expired" {
						s.endSession(p)
					}
				})
			}
			if p.sees("ended match ", want); op == "2" {
				if e := p.start("join", "match", match, "").fails("NOT_FOUND", false); e.Reason != "match.finished" {
					t.Errorf("joining the finished match gave %+v", e)
				}
			}
			p.do("close")
			other.do("leave", "match")
		}
	}
	p := d.connect(t, r.addr)
	p.do("join", "party", other.do("join", "party", "", "open"), "")
	r.offline(p, func() {
		other.do("decline", p.do("session"))
		other.hasMembers("party", other)
	})
	p.sees("ended party ", "party.removed ")
	p.do("join", "party", "", "")
	r.offline(p, func() { s.endSession(p) })
	p.sees("ended party ", "party.removed ", "session.expired ")
}

// silentMatch checks both ends of a connection on which nothing arrives, not even its end.
func silentMatch(t *testing.T, d *driver, s *server) {
	r := newRelay(t, s.addr)
	p, other := d.logIn(t, login{patience: 10 * time.Second}, r.addr), d.connect(t, s.addr)
	other.do("join", "match", p.do("join", "match", "", ""), "")
	time.Sleep(time.Second) // for the ping that announces the match
	r.down.Store(true)
	r.eachPair(func(p *pair) { p.dead.Store(true) })
	began := time.Now()
	notices := func(who *player, event string) {
		who.await(func() bool { return len(who.events(event)) > 0 }, func() string { return "no " + event })
		t.Logf("%s after %.1f s", event, time.Since(began).Seconds())
	}
	notices(p, "state reconnecting")
	notices(other, "presence match away")
}

// TestPausedGame stops a game's process in the middle of a match, as a phone or a debugger does.
func TestPausedGame(t *testing.T) {
	runScenarios(t, gameSDKs, []scenario{{"stale data", gameSDKs, func(t *testing.T, d *driver, s *server) {
		p := d.logIn(t, login{patience: 10 * time.Second}, s.addr)
		p.do("join", "match", p.newDuel("plain"), "")
		ticksAfter := func(at time.Time) (n int) {
			for _, sent := range p.events("match data 5 ") {
				if number(sent) > at.UnixMilli() {
					n++
				}
			}
			return n
		}
		awaitTicks := func() {
			at := time.Now()
			p.await(func() bool { p.do("send", "match", "5", ""); return ticksAfter(at) > 15 },
				func() string { return "no ticks" })
		}
		awaitTicks()
		program.Must(t, run("", "sh", "-c", fmt.Sprint("kill -STOP ", d.process.Pid)))
		from := time.Now().Add(time.Second)
		time.Sleep(7 * time.Second)
		to := time.Now().Add(-time.Second)
		program.Must(t, run("", "sh", "-c", fmt.Sprint("kill -CONT ", d.process.Pid)))
		awaitTicks()
		p.do("leave", "match")
		if stale := ticksAfter(from) - ticksAfter(to); stale > 0 {
			t.Errorf("the game got %d messages from the pause", stale)
		}
	}}})
}

// TestReloadInChromium plays in several tabs; see netio/typescript/test/reload.js.
func TestReloadInChromium(t *testing.T) {
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROME_BIN"), "chromium"))
	needs.Met(t, err)
	sdks[1].ready(t)
	addr := program.Serve(t, t.TempDir(), "--script-dir", modules, "--log-level", "error")
	out, err := command(typeScriptDir, "node", "test/reload.js", addr, chromium).CombinedOutput()
	t.Logf("\n%s", out)
	program.Must(t, err)
}
